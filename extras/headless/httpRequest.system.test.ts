import { getEventListeners, once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { setImmediate } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { httpRequest } from "./serverFetch";

async function ask(respond: RequestListener, init?: RequestInit): Promise<Response> {
  const server = createServer(respond).listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  return httpRequest(new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`), new Headers(), init);
}

test("a large body with multi-byte characters arrives whole in both directions", async () => {
  const body = "Grüße".repeat(50_000);
  const response = await ask((request, reply) => request.pipe(reply), { method: "POST", body });
  expect(await response.text()).toBe(body);
});

test("a response with status 204 has no body", async () => {
  expect((await ask((_, reply) => reply.writeHead(204).end())).body).toBeNull();
});

test.each<[string, RequestListener]>([
  ["a closed connection", (_, reply) => reply.destroy()],
  ["an invalid status", (_, reply) => reply.writeHead(999).write("x")],
])("%s rejects the request with its cause", async (_, respond) => {
  await expect(ask(respond)).rejects.toThrow(/^fetch failed: \w/);
});

test("a body that is cut off is an error", async () => {
  const response = await ask((_, reply) => reply.write("half", () => reply.destroy()));
  await expect(response.text()).rejects.toThrow();
});

test("an AbortSignal cancels a request while it waits for the headers, and while it waits for the body", async () => {
  await expect(ask(() => undefined, { signal: AbortSignal.timeout(20) })).rejects.toMatchObject({
    name: "TimeoutError",
  });
  const stop = new AbortController();
  const response = await ask((_, reply) => reply.write("open"), { signal: stop.signal });
  stop.abort();
  await expect(response.text()).rejects.toThrow();
});

test("aborting a complete but unread response, such as a proxy's page, causes no uncaught error", async () => {
  const stop = new AbortController();
  const response = await ask((_, reply) => reply.end("<html>"), { signal: stop.signal });
  stop.abort();
  await setImmediate();
  await expect(response.text()).rejects.toBe(stop.signal.reason);
});

test("a finished request leaves no listener on its signal", async () => {
  const { signal } = new AbortController();
  await (await ask((_, reply) => reply.end("done"), { signal })).text();
  await expect.poll(() => getEventListeners(signal, "abort")).toEqual([]);
});

test("a body is readable if a proxy compresses it unasked", async () => {
  const response = await ask((_, reply) => reply.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync("text")));
  expect(await response.text()).toBe("text");
});
