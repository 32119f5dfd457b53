/** Connections that come all at once: one address waits for itself, and nobody else does. */
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { closeServer } from "@/lib/network/testing/loopback";
import { boundSockets, NEW_AT_ONCE } from "./sockets";

const HOST = "127.0.0.1";
const NEIGHBOUR = "127.0.0.2";
const GET = "GET / HTTP/1.1\r\nhost: table.example\r\nconnection: close\r\n\r\n";

/** Of whom a request was heard, in that order. */
let heard: string[];
let server: ReturnType<typeof createServer>;
let sockets: Socket[];
beforeEach(() => open());
afterEach(() => close());

/** @param newMs how long a connection counts as new */
async function open(newMs?: number): Promise<void> {
  heard = [];
  sockets = [];
  server = createServer(({ socket }, response) => {
    heard.push(socket.remoteAddress ?? "");
    response.end();
  });
  boundSockets(server, undefined, newMs);
  server.listen(0, HOST);
  await once(server, "listening");
}

async function close(): Promise<void> {
  for (const socket of sockets) socket.destroy();
  await closeServer(server);
}

async function ask(localAddress: string): Promise<void> {
  const { port } = server.address() as AddressInfo;
  const socket = connect({ port, host: HOST, localAddress }).on("error", () => undefined);
  sockets.push(socket);
  await once(socket, "connect");
  socket.write(GET);
}

test("concurrent new connections are limited per address, and another address does not wait", async () => {
  await close();
  // Nobody gets old, however long the connections take.
  await open(600_000);
  await Promise.all(Array.from({ length: 2 * NEW_AT_ONCE }, () => ask(HOST)));
  await expect.poll(() => heard.length).toBeGreaterThanOrEqual(NEW_AT_ONCE);
  // Whoever else could be read would be, before its response has come.
  await ask(NEIGHBOUR);
  await expect.poll(() => heard.includes(NEIGHBOUR)).toBe(true);
  expect(heard).toHaveLength(NEW_AT_ONCE + 1);
});

test("new connections over the per-address limit are all served eventually", async () => {
  const many = 2 * NEW_AT_ONCE;
  await Promise.all(Array.from({ length: many }, () => ask(HOST)));
  await expect.poll(() => heard.length).toBe(many);
});

test("waiting connections are read one by one, not in a burst", async () => {
  await close();
  const apartMs = 10_000;
  await open(NEW_AT_ONCE * apartMs);
  vi.useFakeTimers({ toFake: ["setTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  /** Waits for a neighbour's request, before which all other readable connections are read. */
  const heardOfHost = async (): Promise<number> => {
    const before = heard.lastIndexOf(NEIGHBOUR);
    await ask(NEIGHBOUR);
    while (heard.lastIndexOf(NEIGHBOUR) === before) await once(server, "request");
    return heard.filter((address) => address === HOST).length;
  };
  await Promise.all(Array.from({ length: 2 * NEW_AT_ONCE }, () => ask(HOST)));
  expect(await heardOfHost()).toBe(NEW_AT_ONCE);
  vi.advanceTimersByTime(NEW_AT_ONCE * apartMs);
  expect(await heardOfHost()).toBe(NEW_AT_ONCE + 1);
  vi.advanceTimersByTime(2 * apartMs);
  expect(await heardOfHost()).toBe(NEW_AT_ONCE + 3);
});

test("connections that were reset while waiting do not block a later connection", async () => {
  await Promise.all(Array.from({ length: NEW_AT_ONCE }, () => ask(HOST)));
  await Promise.all(Array.from({ length: 3 * NEW_AT_ONCE }, () => ask(HOST)));
  for (const socket of sockets.slice(NEW_AT_ONCE)) socket.resetAndDestroy();
  await ask(HOST);
  // Read one after the other in the places of the first, they would be over at once.
  await expect.poll(() => heard.length).toBeGreaterThan(NEW_AT_ONCE);
});
