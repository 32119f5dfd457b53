/** The API without Next: the same paths lead to the same routes, and streams go at their reader's pace. */
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import { sleep } from "@/lib/base/sleep";
import type { Endpoint } from "@/lib/network/server/costs";
import { createRoutes, type Methods } from "@/lib/network/server/routes";
import { startServer } from "@/lib/network/server/testing/serverFixtures";
import { closeServer, listenLocally } from "@/lib/network/testing/loopback";
import { answerApi } from "./api";

let asked: string[];
let answer: () => Response;
const server = createServer((request, response) => void answerApi(routes, request, response));
const routes = new Proxy({} as Readonly<Record<Endpoint, Methods>>, {
  get: (_, endpoint) => {
    const handler = async ({ method }: Request, { params }: { params: Promise<{ code?: string } | undefined> }) => {
      asked.push(`${method} ${String(endpoint)} ${(await params)?.code}`);
      return answer();
    };
    return { GET: handler, POST: handler, PATCH: createRoutes(() => startServer().hub).health.PATCH };
  },
});
const url = (path: string): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;

beforeEach(async () => {
  [asked, answer] = [[], () => new Response("{}")];
  await listenLocally(server);
});
afterEach(() => closeServer(server));

test.each([
  ["/api/rooms", "rooms ", "rooms"],
  ["/api/rooms/AB%43D2345", "room ABCD2345", "rooms/[code]"],
  ["/api/rooms/ABCD2345/join?x", "join ABCD2345", "rooms/[code]/join"],
  ["/api/rooms/ABCD2345/signal", "signal ABCD2345", "rooms/[code]/signal"],
  ["/api/rooms/ABCD2345/else", "nowhere ABCD2345", "[...path]"],
  ["/api/events?stream=1", "events ", "events"],
  ["/api/health", "health ", "health"],
  ["/api/alive", "alive ", "alive"],
  ["/api/moments", "moments ", "moments"],
  ["/api/moments/abc", "moment abc", "moments/[code]"],
  ["/api/remotes/abc", "remote abc", "remotes/[code]"],
  ["/api/else", "nowhere ", "[...path]"],
])("%s reaches its API handler, and also has a Next.js route file", async (path, route, folder) => {
  const response = await fetch(url(path));
  expect([await response.text(), ...asked]).toEqual(["{}", `GET ${route}`]);
  expect(response.headers.get("content-security-policy")).toContain("sandbox");
  expect(existsSync(`app/api/${folder}/route.ts`)).toBe(true);
});

test("HEAD is GET without a body, and an unsupported method gets 405", async () => {
  expect(await (await fetch(url("/api/health"), { method: "HEAD" })).text()).toBe("");
  const refused = await fetch(url("/api/health"), { method: "PROPFIND" });
  expect([refused.status, refused.headers.get("allow")]).toEqual([405, "GET, HEAD, OPTIONS"]);
  expect(asked).toEqual(["HEAD health "]);
});

test("a response stream obeys backpressure, and is cancelled when the client disconnects", async () => {
  let made = 0;
  let end = (): void => {};
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  const pull = (controller: ReadableStreamDefaultController<Uint8Array>) => {
    made += 1;
    controller.enqueue(new Uint8Array(64 * 1_024));
  };
  answer = () => new Response(new ReadableStream({ pull, cancel: end }));
  const response = await fetch(url("/api/events"));
  const reader = response.body?.getReader();
  await reader?.read();
  // Until the buffers between the two are full.
  for (let before = -1; before < made; await sleep(100)) before = made;
  expect(made).toBeLessThan(1_000);
  await reader?.cancel();
  await ended;
});
