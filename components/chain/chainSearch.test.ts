import { describe, expect, test } from "vitest";
import { collected } from "@/lib/base/testing/collected";
import { sealingAt } from "@/lib/page/selectors/envelopeText";
import { heightIn } from "@/lib/page/selectors/finds";
import { ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { hexId, sampleHeader, seededDraw } from "@/lib/protocol/chain/testing/samples";
import { TABLE } from "@/lib/trace/testing/fixtures";
import { createChainTexts } from "./chainTexts";
import { searchChain } from "./useChainSearch";

const TIP = 100;
const txOf = (height: number) => `${"beef"}${height.toString(16).padStart(60, "0")}` as TxId;
const payloadOf = (height: number) => (height === 7 ? "pay Ada 5 for the lemons" : `load ${height}`);

/** One transaction per block. The body of block 3 has been pruned. */
const blockAt = (height: number): StoredBlock => ({
  header: { ...sampleHeader(seededDraw(height)), height },
  blockId: hexId(height) as StoredBlock["blockId"],
  txIds: [txOf(height)],
  body:
    height === 3
      ? null
      : [{ version: 1, namespace: 0, salt: new Uint8Array(0), payload: new TextEncoder().encode(payloadOf(height)) }],
  certificate: null,
  certified: false,
});

function chainOf(texts = createChainTexts()) {
  const asked: number[] = [];
  const source = {
    tip: TIP,
    texts,
    sealingAt: () => ({}),
    opened: async ({ body }: StoredBlock) => ({ body, isSettled: true }),
    async blocks(from: number, count: number) {
      const heights = Array.from({ length: count }, (_, i) => from + i);
      asked.push(...heights);
      return heights.map(blockAt);
    },
    async status(id: TxId) {
      const height = Number.parseInt(id.slice(4), 16);
      return id === txOf(height) ? ({ type: "final", height, index: height } as const) : ({ type: "unknown" } as const);
    },
  };
  return { asked, source };
}

test("chain search skips the ciphertext of a sealed transaction, and labels a match by ID as “sealed transaction”", async () => {
  const body = [{ version: 1, namespace: 0, salt: new Uint8Array(0), payload: ENVELOPE_TAG }];
  const blocks = async () => [{ ...blockAt(1), body }];
  async function linesFor(text: string, sealedMax: number, sealedFrom = 1) {
    const view = { table: { ...TABLE, params: { ...TABLE.params, sealedMax } }, sealedFrom };
    const source = { ...chainOf().source, tip: 1, blocks, sealingAt: (height: number) => sealingAt(view, height) };
    const lines: (string | null)[] = [];
    for await (const found of searchChain(text, source, () => true))
      if (found.type === "transaction") lines.push(found.line);
    return lines;
  }
  expect(await linesFor("ff7274", 0)).toHaveLength(1);
  expect(await linesFor("ff7274", 256)).toEqual([]);
  expect(await linesFor("beef", 256)).toEqual(["sealed transaction"]);
  // P40: the same bytes are an ordinary payload in a block from before sealing was turned on.
  expect(await linesFor("ff7274", 256, 2)).toEqual(await linesFor("ff7274", 0));
});

async function search(text: string) {
  const { asked, source } = chainOf();
  const found = await collected(searchChain(text, source, () => true));
  return { found, asked };
}

const transaction = (height: number, line: string | null) => ({ type: "transaction", id: txOf(height), height, line });

describe("chain search", () => {
  test.each<[string, string, readonly object[]]>([
    ["finds a transaction by a word of its payload, ignoring case", "LEMONS", [transaction(7, payloadOf(7))]],
    ["finds a transaction by an exact phrase", " for the lemons ", [transaction(7, payloadOf(7))]],
    ["finds a block by a prefix of its ID", hexId(9).slice(0, 12), [{ type: "block", height: 9 }]],
    ["finds a block by its ID in upper case with 0x", `0x${hexId(9).toUpperCase()}`, [{ type: "block", height: 9 }]],
    ["finds a transaction by a prefix of its ID", txOf(3), [transaction(3, null)]],
    ["finds nothing for a word that no payload has", "limes", []],
    ["finds nothing for a single letter, although every payload contains it", "a", []],
  ])("%s", async (_what, text, wanted) => {
    expect((await search(text)).found).toEqual(wanted);
  });

  test("fetches no block when the query is a full transaction ID", async () => {
    expect(await search(txOf(12))).toEqual({ found: [transaction(12, null)], asked: [] });
  });

  test("starts at the newest block, and stops when the caller needs no more results", async () => {
    const { asked, source } = chainOf();
    const results = searchChain("load", source, () => true);
    const heights: unknown[] = [];
    for (let i = 0; i < 3; i++) {
      const { value } = await results.next();
      heights.push(value?.type === "transaction" && value.height);
    }
    expect(heights).toEqual([TIP, TIP - 1, TIP - 2]);
    expect(Math.min(...asked), "what is asked for ahead").toBeGreaterThan(1);

    const closed = chainOf();
    const looked: number[] = [];
    const isWanted = (height: number) => looked.push(height) < 5;
    expect(await searchChain("limes", closed.source, isWanted).next()).toMatchObject({ done: true });
    expect(looked).toHaveLength(5);
  });

  test("reads only newer blocks if the older blocks were already searched", async () => {
    const { asked, source } = chainOf();
    expect(await searchChain("limes", source, () => true, TIP - 30).next()).toMatchObject({ done: true });
    expect(asked.toSorted((a, b) => a - b)).toEqual(Array.from({ length: 30 }, (_, i) => TIP - 29 + i));
  });

  test("answers a second query from its cache, and fetches only the matching block", async () => {
    const { asked, source } = chainOf();
    for await (const _ of searchChain("limes", source, () => true));
    expect(asked).toHaveLength(TIP);
    const found = await collected(searchChain("lemons", source, () => true));
    expect(found).toEqual([transaction(7, payloadOf(7))]);
    expect(asked.slice(TIP), "only the one that is shown").toEqual([7]);
  });

  test.each([
    ["12", 12],
    ["#12", 12],
    ["Block #12", 12],
    [" 1 2", null],
    ["0", null],
    ["101", null],
    ["a", null],
  ])("treats a query as a block height only if that block exists: %j gives %s", (text, height) =>
    expect(heightIn(text, TIP)).toBe(height),
  );
});

test("chain search finds a sealed transaction's text once it has opened, also after an earlier search", async () => {
  const sealed = { version: 1, namespace: 0, salt: new Uint8Array(0), payload: ENVELOPE_TAG };
  let payload = ENVELOPE_TAG;
  const source = {
    ...chainOf().source,
    tip: 1,
    sealingAt: () => ({ sealedMax: 8 }),
    blocks: async () => [{ ...blockAt(1), body: [sealed] }],
    opened: async () => ({ body: [{ ...sealed, payload }], isSettled: payload !== ENVELOPE_TAG }),
  };
  expect(await collected(searchChain("lemons", source, () => true))).toEqual([]);
  payload = new TextEncoder().encode("five lemons");
  expect(await collected(searchChain("lemons", source, () => true))).toMatchObject([{ line: "five lemons" }]);
});
