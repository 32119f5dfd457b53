import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { type LogPart, validateLogPart } from "@/lib/protocol/chain/logPart";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import type { Outline } from "@/lib/protocol/wire/message";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { EMPTY_LOG, growLog } from "@/lib/validator/machine/state/log";
import { chainOf, idIn, nextBlock, rangeBlock, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  effectsOf,
  emptyDisk,
  notesOf,
  sentTo,
  type TestNode,
} from "@/lib/validator/machine/testing/testNode";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { runAsync } from "@/lib/validator/storage/procedure";
import type { Store } from "@/lib/validator/storage/store";
import { writeTo } from "@/lib/validator/storage/tables";
import type { MessageVerifier } from "./messageVerifier";
import { outlineFor } from "./respond";

const { table, node: anyNode } = createTestNode();
const ids = ["a", "b", "c", "d"].map((text) => idIn(table, txOf(text)));

/** A log of four transactions, from blocks 7 and 2 000, and block 2 500 after it. */
const skipped: LogPart = {
  filled: [
    { height: 7, count: 1 },
    { height: 2_000, count: 3 },
  ],
  ids,
};
const before = { tip: { ...genesisTip(table), height: 2_499 }, log: growLog(EMPTY_LOG, ids).log };
const last = nextBlock(table, before, [txOf("e")]);
const OUTLINE: Outline = { type: "outline", from: 1, skipped, last: rangeBlock(last) };

/** Hears from two neighbours of a chain of ten thousand blocks; the second is asked for its outline. */
function farBehind(): { node: TestNode; asked: unknown } {
  const node = createTestNode();
  node.link(2);
  node.link(3);
  const newest = nextBlock(table, { tip: { ...last.tip, height: 9_999 }, log: last.grown.log }, []);
  node.hear(2, { type: "certificate", certificate: newest.certificate });
  const heard = node.dispatch({ type: "ahead", peer: peerOf(3), height: 10_000 });
  return { node, asked: sentTo(heard, 3)[0] };
}

const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];

describe("P22: a validator that lacks thousands of blocks", () => {
  test("requests only the transaction IDs (an outline) of all but the newest 256 blocks", () => {
    expect(farBehind().asked).toEqual({ type: "wantRange", from: 1, count: 9_744 });
  });

  test("advances its tip from an outline of transaction IDs, marks the blocks for backfill, and requests the next heights", () => {
    const { node } = farBehind();
    const [own] = ["b"].map((text) => txOf(text));
    all(node, node.dispatch({ type: "submit", request: 1, txs: [present(own, "an own transaction")] }));
    expect(node.node.pool.laneOf.size).toBe(1);
    const effects = all(node, node.hear(3, OUTLINE));
    const { tables, node: state } = node;
    expect([state.core.tip.height, state.log.range.size, tables.voteFloor]).toEqual([2_500, 5, 2_501]);
    expect([tables.missing, tables.ids]).toEqual([{ from: 1, until: 2_500 }, [...ids, ...last.txIds]]);
    expect(tables.places.get(ids[3] as (typeof ids)[0])).toEqual({ height: 2_000, index: 3 });
    expect(state.pool.laneOf.size).toBe(0);
    expect(notesOf(effects, "final")).toMatchObject([{ tip: { height: 2_500 }, synced: true, skipped }]);
    expect(sentTo(effects, 3)).toContainEqual({ type: "wantRange", from: 2_501, count: 7_244 });
  });

  test("accepts full blocks from a peer that serves no outline of transaction IDs, and then requests 256 blocks at a time", () => {
    const { node } = farBehind();
    const chain = chainOf(table, [["a"], ["b"]]);
    const response = { type: "range", from: 1, blocks: chain.map(rangeBlock), prunedBelow: 0 } as const;
    const effects = all(node, node.hear(3, response));
    expect(node.node.core.tip.height).toBe(2);
    expect(sentTo(effects, 3)).toContainEqual({ type: "wantRange", from: 3, count: 256 });
  });

  test("requests an outline of transaction IDs even for a gap of 1,000 blocks if no peer has the next full block", () => {
    const node = createTestNode();
    node.link(2);
    const near = nextBlock(table, { ...before, tip: { ...before.tip, height: 999 } }, [txOf("e")]);
    const asked = node.hear(2, { type: "certificate", certificate: near.certificate });
    expect(sentTo(asked, 2)).toContainEqual({ type: "wantRange", from: 1, count: 256 });
    const again = node.hear(2, { type: "range", from: 1, blocks: [], prunedBelow: 0 });
    expect(sentTo(again, 2)).toEqual([{ type: "wantRange", from: 1, count: 1_000 }]);
    const filled = [{ height: 7, count: 4 }];
    all(node, node.hear(2, { type: "outline", from: 1, skipped: { filled, ids }, last: rangeBlock(near) }));
    expect([node.node.core.tip.height, node.tables.missing]).toEqual([1_000, { from: 1, until: 1_000 }]);
  });

  test.each<readonly [string, Partial<Outline>, string]>([
    ["reordered IDs", { skipped: { ...skipped, ids: [...ids.slice(1), ids[0] as (typeof ids)[0]] } }, "bad-log"],
    ["IDs that belong to no block", { skipped: { ...skipped, filled: [{ height: 7, count: 1 }] } }, "bad-log"],
    ["blocks out of order", { skipped: { ...skipped, filled: skipped.filled.toReversed() } }, "bad-log"],
    [
      "a transaction twice",
      { skipped: { ...skipped, ids: ids.with(3, ids[0] as (typeof ids)[0]) } },
      "duplicate-transaction",
    ],
    ["no certificate", { last: { ...rangeBlock(last), certificate: null } }, "bad-certificate"],
    ["a wrong body in its last block", { last: { ...rangeBlock(last), body: [txOf("f")] } }, "bad-log"],
  ])("blames a peer whose outline of transaction IDs has %s, and stores none of it", (_, change, code) => {
    const { node } = farBehind();
    const effects = all(node, node.hear(3, { ...OUTLINE, ...change }));
    expect(effectsOf(effects, "blame").map(({ peer, rejection }) => [peer, rejection.code])).toEqual([
      [peerOf(3), code],
    ]);
    expect([node.node.core.tip.height, node.tables.ids]).toEqual([0, []]);
  });
});

describe("P22: an outline (the transaction IDs of many blocks) that a node serves", () => {
  const CHAIN = chainOf(table, [["a"], ["b", "c"], [], ["d"], ["e"], [], []]);
  const at = (height: number): TestBlock => CHAIN[height - 1] as TestBlock;
  /** Only certificates that were checked before count. */
  const NOBODY = { verifyAll: async () => false } as unknown as MessageVerifier;
  const serve = (from: number, count: number, uncertified: readonly number[] = [], wrap = (store: Store) => store) => {
    const tables = emptyDisk("observer");
    const blocks = CHAIN.map(({ grown: _, tip: __, ...block }) => {
      const isBare = uncertified.includes(block.header.height);
      return { ...block, certified: !isBare, certificate: isBare ? null : block.certificate };
    });
    writeTo(tables, { final: { blocks, tiles: [] } });
    return runAsync(outlineFor(wrap(createMemoryStore(tables)), NOBODY, anyNode, from, count));
  };

  test("starts at the requested height, and includes its last block in full", async () => {
    const filled = [
      { height: 1, count: 1 },
      { height: 2, count: 2 },
    ];
    expect(await serve(1, 4)).toEqual({
      type: "outline",
      from: 1,
      last: rangeBlock(at(4)),
      skipped: { filled, ids: [...at(1).txIds, ...at(2).txIds] },
    });
    expect(await serve(5, 1_000)).toMatchObject({ from: 5, last: rangeBlock(at(7)), skipped: { ids: at(5).txIds } });
  });

  test("ends at the last block that has a certificate", async () => {
    expect(await serve(1, 1_000, [6, 7])).toMatchObject({ last: rangeBlock(at(5)) });
    expect(await serve(6, 1_000, [6, 7])).toBeNull();
  });

  test("is well-formed even if a peer had reported wrong heights for the stored transactions", async () => {
    const disorder = [7, 2, 3, 1].map((height) => ({ height, count: 1 }));
    const outline = await serve(2, 4, [], (store) => ({
      ...store,
      log: async (from, until) => ({ ...(await store.log(from, until)), filled: disorder.slice(0, until - from) }),
    }));
    expect(outline?.skipped).toEqual({ filled: [{ height: 4, count: 3 }], ids: [...at(2).txIds, ...at(4).txIds] });
    expect(outline && validateLogPart(outline.skipped, 2, outline.last.header.height)).toBeUndefined();
  });

  test("is null if the requested height is above the node's tip", async () => {
    expect(await serve(8, 1_000)).toBeNull();
    expect(await serve(20, 1_000)).toBeNull();
  });
});
