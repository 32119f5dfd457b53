/** Requests through a reverse proxy, played by servers on this machine. */
import { once } from "node:events";
import { createServer, type OutgoingHttpHeaders, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, expect, test } from "vitest";
import { createServerFetch } from "./serverFetch";

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

/** A server that answers with HTML, and lists its requests. */
async function serve(status: number, headersFor: (path: string) => OutgoingHttpHeaders = () => ({})) {
  const asked: string[] = [];
  const server = createServer(async (request, response) => {
    asked.push(`${request.method} ${request.url} ${await text(request)} ${request.headers.authorization}`);
    response.writeHead(status, { "content-type": "text/html", ...headersFor(request.url ?? "") }).end("<html></html>");
  });
  servers.push(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}

const POST = { method: "POST", body: "hello" };

test.each([
  [301, 1],
  [302, 2],
  [307, 2],
  [308, 1],
])(
  "a POST is repeated as a POST after a %i redirect, and the credentials are not sent to the other origin",
  async (status, redirected) => {
    const target = await serve(200);
    const { origin, asked } = await serve(status, (path) => ({ location: `${target.origin}${path}` }));
    const fetch = createServerFetch({ origin, authorization: "Basic x" });
    for (const _ of [1, 2]) expect((await fetch(`${origin}/api/a?b`, POST)).status).toBe(200);
    expect(asked).toEqual(Array(redirected).fill("POST /api/a?b hello Basic x"));
    expect(target.asked).toEqual(Array(2).fill("POST /api/a?b hello undefined"));
  },
);

test.each<readonly [number, (path: string) => OutgoingHttpHeaders, string]>([
  [401, () => ({}), "put the proxy's credentials in the URL"],
  [302, () => ({ location: "/login" }), "/login; use the server's own URL"],
  [308, (path) => ({ location: path }), "with a redirect to"],
])(
  "a proxy that refuses requests with status %i is reported once, with an explanation",
  async (status, headersFor, words) => {
    const { origin } = await serve(status, headersFor);
    const refusals: string[] = [];
    const fetch = createServerFetch({ origin, onRefused: (detail) => refusals.push(detail) });
    for (const _ of [1, 2]) expect(await (await fetch(`${origin}/api/a`)).json()).toMatchObject({ retryable: true });
    expect(refusals).toEqual([expect.stringContaining(words)]);
  },
);

test.each([
  ["Retry-After: 7, no request is sent for 7 seconds", 429, { "retry-after": "7" }, "rate-limited", 7_000],
  [
    "a Retry-After date, no request is sent until that date",
    503,
    { date: "Mon, 01 Jan 2024 00:00:00 GMT", "retry-after": "Mon, 01 Jan 2024 00:00:09 GMT" },
    "unreachable",
    9_000,
  ],
  [
    "a Retry-After of one day, requests pause for only 5 minutes",
    503,
    { "retry-after": "86400" },
    "unreachable",
    300_000,
  ],
  ["no Retry-After, the next request is sent at once", 502, {}, "unreachable", 0],
])("after a response with %s (status %i)", async (_, status, headers, code, retryAfterMs) => {
  const { origin, asked } = await serve(status, () => headers);
  let nowMs = 0;
  const fetch = createServerFetch({ origin }, () => nowMs);
  const problem = { code, retryable: true, retryAfterMs, detail: expect.stringContaining(`got status ${status}`) };
  expect(await (await fetch(`${origin}/api/a`, POST)).json()).toMatchObject(problem);
  await fetch(`${origin}/api/events`);
  nowMs = retryAfterMs;
  await fetch(`${origin}/api/events`);
  expect(asked).toHaveLength(retryAfterMs === 0 ? 3 : 2);
});
