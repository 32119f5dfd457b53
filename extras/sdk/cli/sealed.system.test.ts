/** Sealed transactions through the real gateway and validators, and the lines that `follow` prints for them. */
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import type { Client } from "@/extras/sdk/api";
import { createClient } from "@/extras/sdk/client";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { Block } from "@/lib/client/values";
import { ANSWER_TAG, ANSWERS_NAMESPACE, ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { AWAY_MS, UNBOUNDED_LOG_SIZE } from "@/lib/protocol/chain/params";
import { blockLines } from "./blockLines";
import { createOpenedPlaces, submitAllSealed } from "./sealed";

let gateway: TestGateway;
let client: Client;
beforeAll(async () => {
  gateway = await startTestGateway(
    {},
    { dedupWindow: 65_536, maxLogSize: UNBOUNDED_LOG_SIZE, awayMs: AWAY_MS, sealedMax: 256 },
  );
  vi.stubGlobal("fetch", (url: string, { body, headers }: RequestInit) =>
    gateway.ask(url.replace("http://127.0.0.1:1/api/v1", ""), body ?? undefined, headers as Record<string, string>),
  );
  const table = gateway.table.archive?.config.networkId ?? "";
  // The validators of this network have a clock of their own.
  client = createClient({ url: "http://127.0.0.1:1", table, headAgeMaxMs: Number.POSITIVE_INFINITY });
});
afterAll(() => gateway.close());

/** Reads up to the current head. The table also makes empty blocks, so a slow test needs more than one list. */
async function whole(read: (range: { from: number; count: number }) => Promise<readonly Block[]>): Promise<Block[]> {
  const { height } = (await client.getHead()).header;
  const blocks: Block[] = [];
  while (blocks.length < height) blocks.push(...(await read({ from: blocks.length + 1, count: 256 })));
  return blocks;
}

test("follow prints sealed transactions decrypted and in order, marks an undecryptable one as void, and hides key shares", async () => {
  const garbled = await client.submit(Uint8Array.of(...ENVELOPE_TAG, 1));
  const results = await submitAllSealed(client, ["a", "x".repeat(300_000), "b"]);
  expect(results).toMatchObject([{ duplicate: false }, { code: "oversize" }, { duplicate: false }]);
  const openedPlaceOf = createOpenedPlaces(client, 0);
  const places = [];
  for (const result of results) if ("id" in result) places.push(await openedPlaceOf(result));
  expect(await openedPlaceOf(garbled)).toMatchObject({ code: "void" });

  // If the two lines are in different blocks, the answers to the first line may lie between them.
  const log = (await whole((range) => client.getBlocks(range))).flatMap(({ header, txIds }) =>
    txIds.map((id) => ({ id, height: header.height })),
  );
  const sent = results.flatMap((result) => ("id" in result ? result.id : []));
  expect(places).toEqual(log.map((entry, index) => ({ ...entry, index })).filter(({ id }) => sent.includes(id)));

  const blocks = await whole((range) => client.getBlocks({ ...range, opened: true }));
  const columns = blocks.flatMap((block) => blockLines(block, false, true)).map((line) => line.split("\t").slice(3));
  expect(columns).toEqual([["", "void: malformed"], ["a"], ["b"]]);
  expect(blocks.flatMap((block) => blockLines(block, true, true)).map((line) => JSON.parse(line))).toMatchObject([
    { id: garbled.id, text: null, payload: "", void: "malformed" },
    { text: "a", sealed: true },
    { text: "b", sealed: true },
  ]);
});

test("submit waits for decryption once per block, not once per sealed transaction", async () => {
  const lines = Array.from({ length: 8 }, (_, at) => ({ payload: `line ${at}`, namespace: 5 }));
  const waitForOpening = vi.fn(client.waitForOpening);
  const openedPlaceOf = createOpenedPlaces({ ...client, waitForOpening }, 5);
  const heights = new Set<number>();
  for (const result of await submitAllSealed(client, lines)) {
    if (!("id" in result)) expect.unreachable(result.detail);
    const place = await openedPlaceOf(result);
    const { height, index } = await client.getReceipt(result);
    expect(place).toEqual({ id: result.id, height, index });
    heights.add(height);
  }
  expect(heights.size).toBeLessThan(lines.length);
  expect(waitForOpening).toHaveBeenCalledTimes(heights.size);
});

test.each([
  ["a payload tagged as a decryption share", [...ANSWER_TAG, 1]],
  ["an ordinary payload", [1]],
])("the SDK and the gateway refuse %s in the namespace that is reserved for decryption shares", async (_, bytes) => {
  const refusal = { code: "malformed", detail: expect.stringContaining("reserved"), retryable: false };
  const payload = Uint8Array.from(bytes);
  await expect(client.submit(payload, ANSWERS_NAMESPACE)).rejects.toMatchObject(refusal);
  const transactions = [ANSWERS_NAMESPACE, 7].map((namespace) => ({ payload: toHex(payload), namespace }));
  const { results } = await gateway.emit<{ results: object[] }>("/transactions/batch", { transactions });
  expect(results).toMatchObject([refusal, { id: expect.any(String) }]);
});

test("the gateway refuses sealed transactions beyond a namespace's quota, and the SDK resends them in order", async () => {
  const flood = (mark: number) =>
    Array.from({ length: 600 }, (_, i) => Uint8Array.of(...ENVELOPE_TAG, mark, i >> 8, i));
  const transactions = flood(0).map((payload) => ({ payload: toHex(payload), namespace: 8 }));
  const { results } = await gateway.emit<{ results: object[] }>("/transactions/batch", { transactions });
  expect(results.filter((result) => "id" in result)).toHaveLength(256);
  expect(results[256]).toMatchObject({ code: "pool-full", retryable: true, retryAfterMs: 100 });

  const outcomes = await client.submitBatch(flood(1).map((payload) => ({ payload, namespace: 9 })));
  const ids = outcomes.flatMap((outcome) => ("id" in outcome ? outcome.id : []));
  expect(ids).toHaveLength(600);
  await gateway.archived(present(ids.at(-1), "an ID"));
  const blocks = await whole((range) => client.getNamespaceBlocks({ ...range, namespace: 9 }));
  expect(blocks.flatMap(({ voided = [] }) => voided.map(({ id }) => id))).toEqual(ids);
});

test("the gateway refuses sealed transactions beyond a client's quota, counted across all namespaces", async () => {
  const payload = toHex(Uint8Array.of(...ENVELOPE_TAG, 0));
  const transactions = Array.from({ length: 600 }, (_, i) => ({ payload, namespace: 100 + i }));
  const { results } = await gateway.emit<{ results: object[] }>("/transactions/batch", { transactions });
  expect(results.filter((result) => "id" in result)).toHaveLength(384);
  expect(results[384]).toMatchObject({ code: "pool-full", detail: expect.stringContaining("384 of this client") });
});
