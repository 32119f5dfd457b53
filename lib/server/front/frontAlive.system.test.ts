/** Browsers that say that they are there: the front answers them itself, and they need not wait for others. */

import { createServer, type Server } from "node:http";
import { afterEach, beforeEach, expect, test } from "vitest";
import { closeServer, listenLocally } from "@/lib/network/testing/loopback";
import { API_BUCKET } from "@/lib/server/costs";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { createRoutes } from "@/lib/server/routes";
import { startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { serveApi } from "./api";
import { allowOtherSites } from "./cors";
import { createFront } from "./front";

const WAITING = 20;
const SESSION = "ab".repeat(32);
const ROOM = { room: "ZZZZZZZZ", sessions: [SESSION] };
const ALIVE = JSON.stringify({ stream: streamId(1), rooms: [ROOM] });

/** Headers that are about the connection, or the time. */
const FRAMING = ["date", "connection", "keep-alive", "transfer-encoding", "content-length"];

let passed: string[];
let table: ReturnType<typeof startServer>;
let origin: string;
let server: Server;

beforeEach(async () => {
  server = createServer(FRONT_OPTIONS);
  [passed, table] = [[], startServer()];
  const receive = createFront(server, { hub: table.hub, trustsProxy: true })(async ({ url = "" }) => {
    // No response, and so it holds its place.
    passed.push(url);
  });
  server.on("request", (request, response) => void receive(request, response));
  origin = `http://127.0.0.1:${await listenLocally(server)}`;
});
afterEach(() => closeServer(server));

const say = (body: BodyInit, headers: Record<string, string> = {}) =>
  fetch(`${origin}/api/alive`, { method: "POST", body, headers });

test("a tab's heartbeat request (/api/alive) bypasses the request queue", async () => {
  const others = Array.from({ length: WAITING }, (_, at) => fetch(`${origin}/api/health?${at}`).catch(() => undefined));
  await expect.poll(() => passed.length).toBeGreaterThan(0);
  expect(await (await say(ALIVE)).json()).toEqual({ unknown: [SESSION] });
  expect(passed.length).toBeLessThan(WAITING);
  server.closeAllConnections();
  await Promise.all(others);
});

test.each([
  ["a valid request", ALIVE, {}],
  ["a page of this server", ALIVE, { origin: "http://table.example", "x-forwarded-host": "table.example" }],
  ["a page of another site", ALIVE, { origin: "http://evil.example" }],
  ["Sec-Fetch-Site: cross-site", ALIVE, { "sec-fetch-site": "cross-site" }],
  ["invalid JSON", "{", {}],
  ["an empty body", "", {}],
  ["truncated UTF-8", new Uint8Array([0x22, 0xe2, 0x82]), {}],
  ["an invalid room code", ALIVE.replace("ZZZZZZZZ", "Z"), {}],
  ["an empty list of rooms", JSON.stringify({ stream: streamId(1), rooms: [] }), {}],
])("the fast path for /api/alive responds like the regular route to %s", async (_what, body, headers) => {
  const routes = createRoutes(() => table.hub);
  const direct = createServer((request, response) => {
    // The front does this before it chooses a path.
    allowOtherSites(request, response);
    request.once("readable", () => void serveApi(routes, request, response));
  });
  const port = await listenLocally(direct);
  const read = async (response: Response) => {
    const told = Array.from(response.headers).filter(([name]) => !FRAMING.includes(name));
    return { status: response.status, told, text: (await response.text()).replaceAll(String(port), "PORT") };
  };
  const init = { method: "POST", body, headers: { ...headers, "x-forwarded-for": "127.0.0.1" } };
  const behind = await read(await fetch(`http://127.0.0.1:${port}/api/alive`, init));
  const front = await read(await say(body, headers));
  expect({ ...front, text: front.text.replaceAll(new URL(origin).port, "PORT") }).toEqual(behind);
  expect(passed).toEqual([]);
  direct.closeAllConnections();
  direct.close();
});

test("a tab's heartbeat request (/api/alive) costs rate-limit tokens for each room that it lists", async () => {
  const rooms = Array.from({ length: 64 }, () => ROOM);
  const body = JSON.stringify({ stream: streamId(1), rooms });
  const asked = Math.ceil(API_BUCKET.burst / rooms.length);
  for (let at = 0; at < asked; at++) expect((await say(body)).status).toBe(200);
  expect((await say(ALIVE)).status).toBe(429);
});
