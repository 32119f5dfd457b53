/** The client behind a reverse proxy, over real sockets, since redirects and encodings are the work of `fetch`. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import type { RoundtableError } from "@/lib/client/error";
import type { Block } from "@/lib/client/values";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import type { ClientOptions } from "./api";
import { createClient } from "./client";
import { exchange, jsonOf } from "./http";
import { waitAfter } from "./retry";
import { createTestGateway } from "./testing/gateway";

const chain = await growingChain();
for (const payload of ["a", "b", "c"]) await chain.add([txOf(payload)]);
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

type Rule = (request: IncomingMessage, response: ServerResponse) => unknown;

/** A gateway below `/prefix` that compresses its responses. A rule that returns a truthy value has answered. */
async function serve(rule: Rule = () => false) {
  const gateway = createTestGateway(chain);
  const seen: IncomingMessage[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    seen.push(request);
    if (rule(request, response)) return;
    const path = /^\/prefix(\/.*)/.exec(request.url ?? "")?.[1];
    if (path === undefined || (request.method === "GET" && /transactions(\/batch)?$/.test(path)))
      return void page(response, 404);
    const reply = await gateway.fetch(`http://x${path}`, { method: request.method ?? "GET", body });
    response.writeHead(reply.status, { "content-encoding": "gzip" }).end(gzipSync(await reply.text()));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void [server.close(), server.closeAllConnections()]);
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { origin, url: `${origin}/prefix`, gateway, seen };
}

const page = (response: ServerResponse, status: number, headers = {}) =>
  response.writeHead(status, { "content-type": "text/html", ...headers }).end(`<html>${status}</html>`);
const open = (url: string, options: Partial<ClientOptions> = {}) =>
  createClient({ url, table: "7QK4MZ2X", timeoutMs: 30_000, ...options });
const failure = (call: Promise<unknown>) =>
  call.then(
    () => expect.unreachable(),
    (error: RoundtableError) => error,
  );

test.each([301, 302, 303, 307, 308])(
  "after a %i redirect within one origin, the client repeats the POST with its API key",
  async (status) => {
    const { origin, gateway } = await serve(({ url = "", headers }, response) => {
      if (url.startsWith("/old")) return page(response, status, { location: url.replace("/old", "/prefix") });
      return headers.authorization !== "Bearer k" && page(response, 401);
    });
    const client = open(`${origin}/old`, { key: "k" });
    await client.submit("one");
    await client.submitBatch(["two", "three"]);
    expect(gateway.pool).toHaveLength(3);
  },
);

test.each([301, 308])(
  "after a %i redirect to another origin, the client sends the POST without credentials, and a 401 error names the target",
  async (status) => {
    let isGuarded = false;
    const target = await serve((_, response) => isGuarded && page(response, 401));
    const { url } = await serve((request, response) =>
      page(response, status, { location: target.origin + request.url }),
    );
    await open(url, { key: "k" }).submit("one");
    expect(target.gateway.pool).toHaveLength(1);
    isGuarded = true;
    for (const address of [url, url.replace("//", "//ada:lemons@")])
      expect((await failure(open(address, { key: "k" }).submit("two"))).message).toContain(
        `redirects to ${target.url}`,
      );
    expect(target.seen.flatMap(({ headers }) => headers.authorization ?? headers["x-api-key"] ?? [])).toEqual([]);
  },
);

test.each([
  ["follows", "http://table.example", "https://table.example", ["Bearer k", "Bearer k"]],
  ["does not follow", "https://table.example", "http://table.example", ["Bearer k"]],
])("the API key %s a redirect from %s to %s", async (_, from, to, sent) => {
  const keys: unknown[] = [];
  vi.stubGlobal("fetch", async (_: string, { headers }: { headers: Record<string, string> }) => {
    keys.push(headers.authorization);
    const redirected = { redirected: { value: true }, url: { value: `${to}/api/v1/x` } };
    return Object.defineProperties(new Response("", { status: 401 }), redirected);
  });
  const credentials = { authorization: "Bearer k" };
  await failure(exchange({ address: `${from}/api/v1/x`, credentials, accept: "", signal: AbortSignal.timeout(9_000) }));
  expect(keys).toEqual(sent);
});

test("a password in the URL is sent together with the API key, and appears in no error message", async () => {
  const basic = `Basic ${Buffer.from("ada:l@mons é").toString("base64")}`;
  const { url, seen } = await serve(({ headers }, response) => headers.authorization !== basic && page(response, 401));
  await open(`${url.replace("//", "//ada:l%40mons%20é@")}/r/7QK4MZ2X`, { key: "k" }).submit("one");
  expect(seen.at(-1)?.headers["x-api-key"]).toBe("k");
  const refused = [
    () => open(url.replace("//", "//ada:secret@")).getHead(),
    () => open("htp://ada:secret@table.example"),
    () => open(url, { table: "http://ada:secret@table.example/r/short" }),
    () => open(url, { key: "secret\nkey" }),
  ].map((call) => failure((async () => call())()));
  const errors = await Promise.all(refused);
  expect(errors.map(({ code }) => code)).toEqual(["unauthorized", "malformed", "malformed", "malformed"]);
  expect(errors.map(({ message }) => message).join()).not.toContain("secret");
});

test.each([408, 429, 500, 502, 503, 504])(
  "the client retries a request after a proxy's error page with status %i",
  async (status) => {
    const failing = new Set(["GET", "POST"]);
    const { url, gateway } = await serve(
      ({ method = "" }, response) => failing.delete(method) && page(response, status),
    );
    await open(url).submit("one");
    expect([failing.size, gateway.pool.length]).toEqual([0, 1]);
  },
);

test.each([
  [{ "retry-after": "120" }, 120_000],
  [{ "retry-after": "Wed, 21 Oct 2015 07:30:00 GMT", date: "Wed, 21 Oct 2015 07:28:00 GMT" }, 120_000],
  [{ "retry-after": "99999999999999" }, 3_600_000],
])(
  "a 429 with the headers %j sets a retry delay of %i ms, and a call with a shorter timeout fails at once",
  async (headers, waitMs) => {
    const { url, seen } = await serve((_, response) => page(response, 429, headers));
    const error = await failure(open(url).getHead());
    expect([error.code, error.retryable, waitAfter(error, 0), seen.length]).toEqual(["rate-limited", true, waitMs, 1]);
  },
);

test("requests ask caches for a fresh response", async () => {
  const { url, seen } = await serve();
  await open(url).getHead();
  expect(seen.map(({ headers }) => headers["cache-control"])).toEqual(["no-cache", "no-cache"]);
});

test("the client refuses a response that decompresses to more than the size limit", async () => {
  const bomb = gzipSync(Buffer.alloc(33 * 1024 * 1024, " "));
  const { url } = await serve((_, response) => response.writeHead(200, { "content-encoding": "gzip" }).end(bomb));
  expect((await failure(open(url).getHead())).message).toMatch(/^not-proven: the response from \S+ exceeds the limit/);
});

/** Resolves to the heights that a watch delivers, up to the last of the chain. */
const watchedAt = (url: string): Promise<readonly number[]> =>
  new Promise((done) => {
    const heights: number[] = [];
    const stop = open(url).watchBlocks({
      onBlock({ header }) {
        if (heights.push(header.height) < 3) return;
        stop();
        done(heights);
      },
    });
  });

test.each<readonly [string, (response: ServerResponse) => unknown]>([
  ["answers every stream with 429", (response) => page(response, 429)],
  ["answers every stream with 403", (response) => page(response, 403)],
  ["answers every stream with 404", (response) => page(response, 404)],
  ["answers every stream with an HTML page", (response) => page(response, 200)],
  [
    "cuts every stream within the first event",
    (response) => response.write("id: 1\ndata: {", () => response.destroy()) || true,
  ],
])("watchBlocks still delivers blocks behind a proxy that %s", async (_what, spoil) => {
  const { url } = await serve((request, response) => request.url?.includes("stream") && spoil(response));
  expect(await watchedAt(url)).toEqual([1, 2, 3]);
});

test("watchBlocks fails with unauthorized if a proxy answers both streaming and polling with 403", async () => {
  const { url } = await serve((request, response) => request.url?.includes("blocks") && page(response, 403));
  const errors: unknown[] = [];
  const stop = open(url).watchBlocks({
    onBlock: () => expect.unreachable(),
    onError(error) {
      errors.push(error);
      if (!error.retryable) stop();
    },
  });
  await vi.waitUntil(() => errors.length === 2, { timeout: 20_000 });
  expect(errors).toMatchObject([{ retryable: true }, { code: "unauthorized", retryable: false }]);
});

test("behind a tunnel that buffers streams, watchBlocks switches to polling without an error", async () => {
  const gateway = createTestGateway(chain);
  gateway.head = 1;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  let streams = 0;
  vi.stubGlobal("fetch", (url: string, init: RequestInit) => {
    if (!url.includes("stream")) return gateway.fetch(url, init);
    streams++;
    return new Promise(() => {});
  });
  const [heights, onError] = [[] as number[], vi.fn()];
  const onBlock = ({ header }: Block) => void heights.push(header.height);
  onTestFinished(open("http://127.0.0.1:1").watchBlocks({ from: 2, onBlock, onError }));
  await vi.waitUntil(() => streams === 1, { interval: 1, timeout: 20_000 });
  // The first probe finds no block, which proves nothing.
  await vi.advanceTimersByTimeAsync(3_000);
  for (const head of [2, 3]) {
    gateway.head = head;
    await vi.waitUntil(() => heights.at(-1) === head, { interval: 20, timeout: 20_000 });
  }
  expect([heights, streams, onError.mock.calls]).toEqual([[2, 3], 1, []]);
});

test("a response with too many values is not parsed", async () => {
  await expect(jsonOf(new Response(`[${"0,".repeat(2_000_000)}0]`), "the gateway")).rejects.toMatchObject({
    code: "not-proven",
    detail: expect.stringContaining("too many JSON values, want at most 2000000"),
  });
});
