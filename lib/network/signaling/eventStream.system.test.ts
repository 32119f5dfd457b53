/** The client of the event stream against a real HTTP server. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createFetchStream } from "@/lib/network/signaling/eventStream";
import { HELD_BACK_MS } from "@/lib/network/signaling/polls";
import type { FromStream } from "@/lib/network/signaling/signalingPort";
import type { StreamPort } from "@/lib/network/signaling/signalingStream";

const SESSION = "5".repeat(64) as Parameters<ReturnType<typeof createFetchStream>>[0]["session"];
const KEEP_ALIVE_MS = 15_000;
const SILENT_MS = 45_000;

/** Long pauses are the test's to end; short ones pass. */
const pauses = new Map<number, () => void>();
const requests: IncomingMessage[] = [];
let answer = (_request: IncomingMessage, response: ServerResponse): void => void response.end();
const server = createServer((request, response) => {
  requests.push(request);
  answer(request, response);
});
let port: StreamPort;
let told: FromStream[];

beforeEach(async () => {
  pauses.clear();
  requests.length = 0;
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
});
afterEach(async () => {
  port.close();
  server.closeAllConnections();
  server.close();
  await once(server, "close");
});

function open(): void {
  told = [];
  const openStream = createFetchStream({
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    fetch,
    random: () => 0,
    after(delayMs, run) {
      if (delayMs >= KEEP_ALIVE_MS || delayMs === HELD_BACK_MS) {
        pauses.set(delayMs, run);
        return () => pauses.delete(delayMs);
      }
      const timer = setTimeout(run, delayMs / 100);
      return () => clearTimeout(timer);
    },
  });
  port = openStream({ session: SESSION, room: "ABCD2345" }, (message) => told.push(message));
}

const queryOf = (request: IncomingMessage | undefined, name: string) =>
  new URLSearchParams(request?.url?.split("?")[1]).get(name);

const streamed = (response: ServerResponse, text: string): void => {
  response.writeHead(200, { "content-type": "text/event-stream" });
  response.write(text);
};

test("the event stream client reports its stream ID first, and then the server's events", async () => {
  answer = (_request, response) => streamed(response, 'id: b:1\ndata: {"type":"hello"}\n\n');
  open();
  expect(told).toEqual([]);
  await expect.poll(() => told).toHaveLength(2);
  expect(told[0]).toMatchObject({ type: "stream", stream: expect.stringMatching(/^[0-9a-f]{32}$/) });
  expect(told[1]).toEqual({ type: "event", path: "server", event: { type: "hello" } });
  expect(requests[0]?.url).toBe(`/api/events?stream=${told[0]?.type === "stream" ? told[0].stream : ""}`);
});

test("the event stream client reconnects after a disconnect, and names its last event", async () => {
  answer = (_request, response) => {
    streamed(response, `id: b:${requests.length}\ndata: 1\n\n`);
    response.end();
  };
  open();
  await expect.poll(() => requests.length).toBeGreaterThan(2);
  expect(requests.slice(0, 3).map((request) => queryOf(request, "after"))).toEqual([null, "b:1", "b:2"]);
  expect(told.slice(1, 5).map(({ type }) => type)).toEqual(["event", "offline", "event", "offline"]);
});

test("the event stream client reconnects after status 503, and after invalid JSON", async () => {
  answer = (_request, response) => {
    if (requests.length === 1) response.writeHead(503).end();
    else streamed(response, requests.length === 2 ? "data: {\n\n" : "data: 1\n\n");
  };
  open();
  await expect.poll(() => told.at(-1)).toEqual({ type: "event", path: "server", event: 1 });
  expect(told.map(({ type }) => type)).toEqual(["stream", "offline", "offline", "event"]);
});

test("the event stream client reconnects if the server is silent for three ping intervals", async () => {
  answer = (_request, response) => streamed(response, "event: ping\ndata:\n\n");
  open();
  await expect.poll(() => requests).toHaveLength(1);
  await expect.poll(() => pauses.has(SILENT_MS)).toBe(true);
  pauses.get(SILENT_MS)?.();
  await expect.poll(() => requests).toHaveLength(2);
  expect(told.at(-1)).toEqual({ type: "offline" });
});

test.each<[string, (response: ServerResponse) => void, FromStream["type"][]]>([
  [
    "nothing if the server knows the session",
    (response) => void response.end('{"refused":[],"unknown":[]}'),
    ["stream"],
  ],
  [
    "an unknown session if the server has forgotten the session",
    (response) => void response.end(`{"refused":[],"unknown":["${SESSION}"]}`),
    ["stream", "unknown"],
  ],
  [
    "that it is offline if a proxy answers instead",
    (response) => void response.writeHead(502).end("<html>"),
    ["stream", "offline"],
  ],
])("after a keep-alive request, the event stream client reports %s", async (_what, reply, types) => {
  let bodies = 0;
  answer = (request, response) => {
    if (request.method === "GET") return streamed(response, "event: ping\ndata:\n\n");
    request.resume().on("end", () => {
      bodies++;
      reply(response);
    });
  };
  open();
  await expect.poll(() => requests).toHaveLength(1);
  pauses.get(KEEP_ALIVE_MS)?.();
  await expect.poll(() => [bodies, told.length]).toEqual([1, types.length]);
  expect([bodies, requests[1]?.url]).toEqual([1, "/api/alive"]);
  expect(told.map(({ type }) => type)).toEqual(types);
});

test("the event stream client reports nothing after it is closed", async () => {
  answer = (_request, response) => streamed(response, "data: 1\n\n");
  open();
  port.close();
  await expect.poll(() => pauses.size).toBe(0);
  expect(told).toEqual([]);
});

test("the client falls back to polling while the event stream is silent, and streams again if the server was only slow", async () => {
  const replies = ['id: b:1\ndata: {"type":"hello"}\n\n', "id: b:2\ndata: 2\n\n", "event: ping\ndata:\n\n"];
  answer = ({ url }, response) => {
    if (requests.length === 1) return;
    streamed(response, replies.shift() ?? "id: b:3\ndata: 3\n\n");
    if (url?.includes("poll")) response.end();
  };
  open();
  await expect.poll(() => requests).toHaveLength(1);
  pauses.get(HELD_BACK_MS)?.();
  await expect.poll(() => told).toHaveLength(4);
  expect(told.slice(1)).toMatchObject([{ event: { type: "hello" } }, { event: 2 }, { event: 3 }]);
  expect(requests.slice(1).map((request) => [queryOf(request, "poll"), queryOf(request, "after")])).toEqual([
    ["first", null],
    ["next", "b:1"],
    ["next", "b:2"],
    [null, "b:2"],
  ]);
});

test("a renewed stream resumes after its last event, and the session stays online", async () => {
  answer = (_request, response) => streamed(response, `id: b:${requests.length}\ndata: 1\n\n`);
  open();
  await expect.poll(() => told).toHaveLength(2);
  const abort = vi.spyOn(AbortController.prototype, "abort");
  port.post({ type: "renew", isCertain: false });
  expect(abort, "a stream that was just heard is kept").not.toHaveBeenCalled();
  abort.mockRestore();
  const laterMs = Date.now() + 3_000;
  const clock = vi.spyOn(Date, "now").mockReturnValue(laterMs);
  port.post({ type: "renew", isCertain: false });
  clock.mockRestore();
  await expect.poll(() => told.map(({ type }) => type)).toEqual(["stream", "event", "event"]);
  expect(requests.map((request) => queryOf(request, "after"))).toEqual([null, "b:1"]);
});
