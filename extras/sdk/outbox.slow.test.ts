/** The gateway gets transactions in the order of the calls, whatever has to be sent again. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { firstSet } from "@/lib/protocol/lightClient/sets";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { createClient } from "./client";
import { createOutbox } from "./outbox";
import { serverOf } from "./server";
import { codeOf } from "./testing/calls";
import { createTestGateway, type TestGateway } from "./testing/gateway";
import { problem, type TestResponse } from "./testing/responses";
import { createTransport } from "./transport";

const chain = await growingChain();
const FULL = { code: "pool-full", detail: "got much", retryable: true };

let gateway: TestGateway;
/** Stands before the gateway for each POST; null passes the request on. */
let front: (body: string, pass: (body: string) => Promise<Response>) => Response | Promise<Response> | null;
beforeEach(() => {
  gateway = createTestGateway(chain);
  vi.stubGlobal("fetch", async (url: string, init: RequestInit) => {
    const pass = (body: string) => gateway.fetch(url, { ...init, body });
    return (init.method === "POST" && front(String(init.body), pass)) || gateway.fetch(url, init);
  });
});
afterAll(() => vi.unstubAllGlobals());

const open = (timeoutMs = 30_000) => createClient({ url: "http://127.0.0.1:1", table: "7QK4MZ2X", timeoutMs });
const numbered = (count: number, chars = 0) => Array.from({ length: count }, (_, i) => `tx ${i}`.padEnd(chars, "."));
const pooled = () => gateway.pool.map(({ payload }) => new TextDecoder().decode(payload));

/** Passes on the first transactions of a batch, and has no room for the others. */
async function withRoom(room: number, body: string, pass: (body: string) => Promise<Response>): Promise<Response> {
  const { transactions } = JSON.parse(body);
  const { results } = await (await pass(JSON.stringify({ transactions: transactions.slice(0, room) }))).json();
  return Response.json({ results: transactions.map((_: TestResponse, i: number) => results[i] ?? FULL) });
}

test("concurrent submissions reach the mempool in call order, despite failed requests and partly refused batches", async () => {
  let requests = 0;
  front = (body, pass) => {
    requests++;
    if (requests === 1) return problem(503, "gateway-down", true);
    // Accepted, but the response is lost.
    if (requests === 2) return withRoom(3, body, pass).then(() => new Response("Bad Gateway", { status: 502 }));
    return requests === 3 ? withRoom(10, body, pass) : null;
  };
  const client = open();
  const texts = numbered(40);
  const first = texts.slice(0, 5).map((text) => client.submit(text));
  const middle = client.submitBatch(texts.slice(5, 30));
  const last = texts.slice(30).map((text) => client.submit(text));
  const results = [...(await Promise.all(first)), ...(await middle), ...(await Promise.all(last))];
  expect(pooled()).toEqual(texts);
  expect(new Set(results.map((result) => "id" in result && result.id)).size).toBe(40);
  expect(requests).toBe(4);
});

test("a new submission does not overtake an earlier one that is being retried", async () => {
  const client = open();
  let second: Promise<unknown> | undefined;
  front = () => {
    if (second !== undefined) return null;
    second = client.submit("second");
    return problem(503, "pool-full", true);
  };
  await client.submit("first");
  await second;
  expect(pooled()).toEqual(["first", "second"]);
});

test("an accepted submission does not wait with a later one of its request, for which the gateway had no room", async () => {
  const client = open(600_000);
  const sent = vi.fn(async (body: string, pass: (body: string) => Promise<Response>) => {
    const { results } = await (await withRoom(1, body, pass)).json();
    return Response.json({ results: [results[0], { ...FULL, retryAfterMs: 300_000 }] });
  });
  front = sent;
  const stop = new AbortController();
  const [first, second] = ["first", "second"].map((text) => client.submit(text, 0, undefined, stop));
  await first;
  await nextTurn();
  stop.abort();
  await expect(second).rejects.toMatchObject({ code: "aborted" });
  expect([pooled(), sent.mock.calls.length]).toEqual([["first"], 1]);
});

test("if a batch times out on a full mempool, the later transactions fail too, and do not overtake it", async () => {
  // It would take the second batch.
  front = (body, pass) => (JSON.parse(body).transactions.length < 900 ? null : withRoom(0, body, pass));
  const results = await open(50).submitBatch(numbered(1_200));
  expect(results).toEqual(Array.from({ length: 1_200 }, () => FULL));
  expect(pooled()).toEqual([]);
});

test.each<readonly [string, () => Response | Promise<Response>]>([
  ["answers 413", () => new Response("<html>Too large</html>", { status: 413 })],
  ["times out", () => new Response("<html>Timeout</html>", { status: 408 })],
  [
    "closes the connection",
    (): Response => {
      throw new TypeError("write EPIPE");
    },
  ],
])("the client shrinks its batches until they pass a proxy that %s on large requests", async (_what, refusal) => {
  front = (body) => (body.length > 64 * 1024 ? refusal() : null);
  const texts = numbered(100, 1_000);
  expect((await open().submitBatch(texts)).filter((result) => "id" in result)).toHaveLength(100);
  expect(pooled()).toEqual(texts);
});

test("a single transaction that is too large for the proxy is refused, and the rest of its batch is accepted", async () => {
  front = (body) => (body.length > 2_000 ? new Response("<html></html>", { status: 413 }) : null);
  const client = open();
  const results = await client.submitBatch(["a", "x".repeat(2_000), "b"]);
  expect(results.map((result) => ("id" in result ? "accepted" : result.code))).toEqual([
    "accepted",
    "body-too-large",
    "accepted",
  ]);
  expect(await codeOf(client.submit("x".repeat(2_000)))).toBe("body-too-large");
});

function outboxOf(sealedMax: number) {
  const options = { timeoutMs: 30_000, onRetry: undefined };
  const transport = createTransport({ ...options, server: serverOf("http://127.0.0.1:1"), table: "7QK4MZ2X" });
  const table = { ...chain.table, params: { ...chain.table.params, sealedMax } };
  return createOutbox({ ...options, transport, table, lineage: { sets: () => firstSet(table) } });
}

test("a request holds no more sealed transactions than a gateway accepts for one namespace", async () => {
  const sizes: number[] = [];
  front = (body) => {
    sizes.push(JSON.parse(body).transactions.length);
    return null;
  };
  const envelopes = [0, 1, 2, 3, 4].map((mark) => ({ ...txOf(""), payload: Uint8Array.of(...ENVELOPE_TAG, mark) }));
  const txs = envelopes.toSpliced(2, 0, txOf("unsealed"));
  await outboxOf(2).send(txs, false);
  expect([sizes, gateway.pool]).toEqual([[3, 2, 1], txs]);
});

test("submissions made in the same tick share one deadline, so the first does not time out before the second", async () => {
  let nowMs = Date.now();
  const clock = vi.spyOn(Date, "now").mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  front = (body, pass) => {
    front = () => null;
    nowMs += 26_000;
    return withRoom(0, body, pass);
  };
  const outbox = outboxOf(2);
  const first = outbox.send([txOf("first")], true);
  nowMs += 5_000;
  await Promise.all([first, outbox.send([txOf("second")], true)]);
  expect(pooled()).toEqual(["first", "second"]);
});
