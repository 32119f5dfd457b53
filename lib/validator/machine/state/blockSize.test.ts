import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { committerOf } from "@/lib/protocol/chain/delegation";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import { chainOf, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { adaptSize, BLOCK_TXS_MIN, bytesNow, firstSize, sizeAfter, txsInBlock } from "./blockSize";

const table = sampleTable(4, { roundMs: 1_000, maxBlockTxs: 10_000 });

test("P7: the smallest block has room for one large transaction from each sender", () => {
  const node = createTestNode();
  node.node.blocks.txsMax = BLOCK_TXS_MIN;
  const fitting = [0, 2, 3].map((seat) => {
    node.link(seat);
    node.settle(
      node.hear(seat, { type: "transactions", txs: [txOf(`of ${seat}`, seat === 3 ? 100 : 60_000)], after: ["none"] }),
    );
    return Math.floor(bytesNow(node.node) / 60_000);
  });
  expect(fitting).toEqual([1, 2, 2]);
});

describe("P7: the block size limit", () => {
  test("has more bytes at first if rounds are long, and keeps them once such a block has been in time", () => {
    const { node } = createTestNode({ params: { roundMs: 6_000, maxBlockTxs: 10_000, maxBlockBytes: 4_000_000 } });
    expect([node.blocks.txsMax, bytesNow(node)]).toEqual([1_024, 6 * 1_024 * 320]);
    expect(sizeAfter(node.table, node.blocks.txsMax, 3_000, 100)).toBe(3_600);
    node.blocks.txsMax = sizeAfter(node.table, node.blocks.txsMax, 1_024, 100);
    expect([node.blocks.txsMax, bytesNow(node)]).toEqual([1_229, 6 * 1_024 * 320]);
    node.blocks.txsMax = 800;
    expect(bytesNow(node)).toBe(800 * 320);
  });

  test("begins small, is at most what the genesis allows, and shrinks when a block has taken too long", () => {
    expect(firstSize(table)).toBe(1_024);
    expect([1, 8, 16, 64].map((n) => firstSize(sampleTable(n)))).toEqual([1_024, 512, 256, 256]);
    expect(firstSize(sampleTable(4, { maxBlockTxs: 10 }))).toBe(10);
    expect(sizeAfter(table, 10_000, 4_000, 400)).toBe(10_000);
    expect(txsInBlock(table, 10_000, 0)).toBe(10_000);
    expect(sizeAfter(table, 10_000, 4_000, 800)).toBe(2_000);
  });

  test("halves with each failed round, down to a minimum", () => {
    expect([0, 1, 2, 3, 99].map((round) => txsInBlock(table, 2_000, round))).toEqual([2_000, 1_000, 500, 256, 256]);
  });

  test("converges to the size that fits a block's time budget, and grows when the table gets faster", () => {
    const settled = (sizeMax: number, msPerTx: number): number => {
      let size = sizeMax;
      for (let height = 0; height < 50; height++)
        size = sizeAfter(table, size, txsInBlock(table, size, 0), 100 + size * msPerTx);
      return size;
    };
    const slow = settled(10_000, 1);
    expect(slow).toBeGreaterThan(280);
    expect(slow).toBeLessThan(400);
    expect(settled(slow, 0.01)).toBe(10_000);
  });

  test("leaves time in the round for a block that takes twice as long as earlier blocks", () => {
    const tookMs = (txs: number): number => 50 + 0.2 * txs;
    let [size, longestMs] = [firstSize(table), 0];
    for (let height = 0; height < 50; height++) {
      longestMs = Math.max(longestMs, tookMs(size));
      size = sizeAfter(table, size, size, tookMs(size));
    }
    expect(2 * longestMs).toBeLessThan(table.params.roundMs);
    expect(size).toBeGreaterThan(firstSize(table));
  });

  test("is not changed by small blocks, which say nothing about large ones", () => {
    expect(sizeAfter(table, 2_000, 1, 5_000)).toBe(2_000);
    expect(sizeAfter(table, 2_000, 1_999, 10)).toBe(2_000);
    expect(sizeAfter(table, 300, 300, 60_000)).toBe(BLOCK_TXS_MIN);
  });
});

describe("P7: over 200 heights, the adaptive block size limit", () => {
  const FAULTY = 3;
  const { header } = present(chainOf(table, [[]])[0], "a block");
  type Decide = (size: number, proposer: number, committer: number) => { txCount: number; tookMs: number };

  /**
   * Simulates 200 heights with a backlog of transactions, and returns the block size limit after each height. Every
   * validator leads some of the rounds.
   */
  function sizes(decide: Decide, isBacklogged = true): number[] {
    const { node } = createTestNode({ params: { roundMs: 1_000, maxBlockTxs: 10_000 } });
    Object.assign(node.blocks, { txsMax: 5_000, isBacklogged });
    return Array.from({ length: 200 }, (_, i) => {
      const [height, proposer] = [i + 1, (i + (i >> 2)) % 4];
      const { txCount, tookMs } = decide(node.blocks.txsMax, proposer, committerOf(node.table, height, 0));
      adaptSize(node, { ...header, height, proposer, txCount }, 0, node.core.current.enteredAtMs + tookMs);
      return node.blocks.txsMax;
    });
  }

  test.each<readonly [string, Decide]>([
    [
      "proposes small blocks late",
      (size, proposer) => (proposer === FAULTY ? { txCount: 257, tookMs: 990 } : { txCount: size, tookMs: 100 }),
    ],
    [
      "delays every round that it leads",
      (size, ...leaders) => ({ txCount: size, tookMs: leaders.includes(FAULTY) ? 15_000 : 100 }),
    ],
    [
      "makes the only large blocks",
      (_, proposer) => (proposer === FAULTY ? { txCount: 257, tookMs: 990 } : { txCount: 5, tookMs: 50 }),
    ],
  ])("drops by less than 20 percent if one faulty validator %s", (_what, decide) => {
    expect(Math.min(...sizes(decide))).toBeGreaterThan(4_000);
  });

  test("shrinks within a few blocks under overload, and then keeps each block under half a round", () => {
    const tookMs = (txs: number): number => 50 + 0.5 * txs;
    const later = sizes((size) => ({ txCount: size, tookMs: tookMs(size) })).slice(3);
    expect(tookMs(Math.max(...later))).toBeLessThan(500);
    expect(Math.min(...later)).toBeGreaterThan(500);
  });

  test("grows although network latency alone makes every block exceed its time budget", () => {
    expect(sizes((size) => ({ txCount: size, tookMs: 450 + 0.01 * size })).at(-1)).toBe(10_000);
  });

  test("still shrinks on a high-latency network if large blocks are slow", () => {
    const later = sizes((size) => ({ txCount: size, tookMs: 450 + 0.5 * size })).slice(50);
    expect(Math.min(...later)).toBeGreaterThan(2 * BLOCK_TXS_MIN);
    expect(Math.max(...later)).toBeLessThan(1_300);
  });

  test("keeps full blocks well within the round timeout although a faulty validator proposes small blocks late", () => {
    const tookMs = (txs: number): number => 50 + 0.5 * txs;
    const later = sizes((size, proposer) =>
      proposer === FAULTY ? { txCount: 1, tookMs: 990 } : { txCount: size, tookMs: tookMs(size) },
    ).slice(50);
    expect(tookMs(Math.max(...later))).toBeLessThan(600);
  });

  test("grows on a high-latency network although a faulty validator proposes empty blocks early", () => {
    const later = sizes((size, proposer) =>
      proposer === FAULTY ? { txCount: 0, tookMs: 0 } : { txCount: size, tookMs: 450 + 0.01 * size },
    ).slice(150);
    expect(Math.min(...later)).toBe(10_000);
  });

  test("ignores slow blocks if their rounds began by waiting for transactions", () => {
    expect(new Set(sizes(() => ({ txCount: 300, tookMs: 900 }), false))).toEqual(new Set([5_000]));
  });
});
