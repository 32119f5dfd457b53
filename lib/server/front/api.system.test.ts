/** The API without Next: responses get the headers that Next would add, and streams go at their reader's pace. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import { sleep } from "@/lib/base/sleep";
import { closeServer, listenLocally } from "@/lib/network/testing/loopback";
import { createRoutes, type Routes } from "@/lib/server/routes";
import { startServer } from "@/lib/server/testing/serverFixtures";
import { serveApi } from "./api";

let routes: Routes;
const server = createServer((request, response) => void serveApi(routes, request, response));
const url = (path: string): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;

beforeEach(async () => {
  const { hub } = startServer();
  routes = createRoutes(() => hub);
  await listenLocally(server);
});
afterEach(() => closeServer(server));

test("HEAD is GET without a body, and an unsupported method gets 405", async () => {
  const head = await fetch(url("/api/health"), { method: "HEAD" });
  expect([head.status, await head.text()]).toEqual([200, ""]);
  expect(head.headers.get("content-security-policy")).toContain("sandbox");
  const refused = await fetch(url("/api/health"), { method: "PROPFIND" });
  expect([refused.status, refused.headers.get("allow")]).toEqual([405, "GET, HEAD, OPTIONS"]);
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
  routes = async () => new Response(new ReadableStream({ pull, cancel: end }));
  const response = await fetch(url("/api/events"));
  const reader = response.body?.getReader();
  await reader?.read();
  // Until the buffers between the two are full.
  for (let before = -1; before < made; await sleep(100)) before = made;
  expect(made).toBeLessThan(1_000);
  await reader?.cancel();
  await ended;
});
