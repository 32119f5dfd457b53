import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { genesisTip } from "@/lib/protocol/chain/validity";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import { finalized } from "@/lib/protocol/consensus/testing/testMessages";
import { RANGE_BYTES } from "@/lib/protocol/wire/limits";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { chainOf, nextBlock, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { runAsync } from "@/lib/validator/storage/procedure";
import { StorageError, type Store } from "@/lib/validator/storage/store";
import type { MessageVerifier } from "./messageVerifier";
import { rangeOf, rangeFor as rangeProcedure } from "./serve";

const rangeFor = (...args: Parameters<typeof rangeProcedure>) => runAsync(rangeProcedure(...args));

const { table, node } = createTestNode();
const CHAIN = chainOf(table, [["a"], ["b"], ["c"], ["d"]]);
const stored = (change: (block: TestBlock, height: number) => Partial<FinalBlock> = () => ({})): FinalBlock[] =>
  CHAIN.map((block, i) => ({ ...block, ...change(block, i + 1) }));
const heights = ({
  blocks,
}: {
  readonly blocks: readonly { readonly header: { readonly height: number } }[];
}): number[] => blocks.map(({ header }) => header.height);

describe("P22: a response to a request for blocks", () => {
  test("contains each block's body and certificate", () => {
    const range = rangeOf(1, stored());
    expect(heights(range)).toEqual([1, 2, 3, 4]);
    expect(range).toMatchObject({
      from: 1,
      prunedBelow: 0,
      blocks: [{ body: [txOf("a")], certificate: { height: 1 } }, {}, {}, {}],
    });
  });

  test("ends at the last block whose certificate this node has verified", () => {
    expect(
      heights(
        rangeOf(
          1,
          stored((_, height) => ({ certified: height === 2 })),
        ),
      ),
    ).toEqual([1, 2]);
    expect(
      heights(
        rangeOf(
          1,
          stored(() => ({ certified: false })),
        ),
      ),
    ).toEqual([]);
  });

  test("ends before the first pruned body, and reports the height below which bodies are pruned", () => {
    expect(
      heights(
        rangeOf(
          1,
          stored((_, height) => ({ ...(height === 3 && { body: null }) })),
        ),
      ),
    ).toEqual([1, 2]);
    expect(
      rangeOf(
        1,
        stored((_, height) => ({ ...(height < 3 && { body: null }) })),
      ),
    ).toMatchObject({ blocks: [], prunedBelow: 3 });
    expect(
      rangeOf(
        1,
        stored(() => ({ body: null })),
      ),
    ).toMatchObject({ blocks: [], prunedBelow: 5 });
  });

  test("is empty if the node has none of the blocks", () => {
    expect(rangeOf(9, [])).toEqual({ type: "range", from: 9, blocks: [], prunedBelow: 0 });
  });
});

describe("P22: a node that serves blocks from its store", () => {
  /** Holds every signature good but those of `liars`, and counts what it was asked. */
  function verifierWithout(...liars: readonly number[]) {
    const keys = liars.map((seat): string | undefined => table.genesis.validators[seat]?.signingKey);
    const asked: SignatureCheck[] = [];
    const messageVerifier: MessageVerifier = {
      async verifyAll(checks) {
        asked.push(...checks);
        return checks.every(({ key }) => !keys.includes(toHex(key)));
      },
      verifyVrf: () => null,
      check: async () => null,
    };
    return { messageVerifier, asked };
  }
  const onUnreadable = (height: number): void => {
    throw new Error(`every record can be read, also that of ${height}`);
  };
  /** As a seat that synced has it: the certificates beside are there and were never checked, but for the last. */
  const synced = () => {
    const { tables } = createTestNode({ chain: CHAIN.map((block, i) => ({ ...block, certified: i === 3 })) });
    return createMemoryStore(tables);
  };

  test("first verifies the last block's certificate if that was stored unverified", async () => {
    const { messageVerifier, asked } = verifierWithout();
    expect(heights(await rangeFor(synced(), messageVerifier, node, 1, 3, onUnreadable))).toEqual([1, 2, 3]);
    expect(asked).toHaveLength(3);
  });

  test("verifies no signature if the last block's certificate was verified before", async () => {
    const { messageVerifier, asked } = verifierWithout();
    expect(heights(await rangeFor(synced(), messageVerifier, node, 2, 99, onUnreadable))).toEqual([2, 3, 4]);
    expect(asked).toEqual([]);
  });

  test("sends no blocks if their certificates have invalid signatures", async () => {
    expect(heights(await rangeFor(synced(), verifierWithout(0).messageVerifier, node, 1, 3, onUnreadable))).toEqual([]);
  });

  test("skips a certificate that is below quorum or for another block, without verifying its signatures", async () => {
    const { messageVerifier, asked } = verifierWithout();
    const bad = [
      finalized(present(CHAIN[0], "a block").blockId, [0, 1], { round: 0 }),
      finalized(present(CHAIN[2], "a block").blockId, [0, 1, 2], { round: 0 }),
    ];
    const { tables } = createTestNode({
      chain: CHAIN.map((block, i) => ({ ...block, certified: false, certificate: bad[i] ?? block.certificate })),
    });
    expect(heights(await rangeFor(createMemoryStore(tables), messageVerifier, node, 1, 2, onUnreadable))).toEqual([]);
    expect(asked).toEqual([]);
  });

  test.each([
    ["P23: sends the blocks that it has if a peer requests 2^32 - 1 blocks", 1, 2 ** 32 - 1, [1, 2, 3, 4]],
    ["sends no blocks for a height above its tip", 5, 9, []],
    ["sends no blocks for the largest possible height", Number.MAX_SAFE_INTEGER, 9, []],
    ["sends no blocks for a count of 0", 2, 0, []],
  ])("%s", async (_, from, count, expected) => {
    expect(
      heights(await rangeFor(synced(), verifierWithout().messageVerifier, node, from, count, onUnreadable)),
    ).toEqual(expected);
  });

  test("stops before a damaged block, and reports the damage if that block is the first one requested", async () => {
    const store = synced();
    const spoiled: Store = {
      ...store,
      blocks: (from, count, bytes) =>
        from <= 3 && 3 < from + count
          ? Promise.reject(new StorageError("failed", "record blocks/3 is damaged"))
          : store.blocks(from, count, bytes),
    };
    const told: number[] = [];
    const served = async (from: number) =>
      heights(
        await rangeFor(spoiled, verifierWithout().messageVerifier, node, from, 256, (height) => told.push(height)),
      );
    expect([await served(1), told]).toEqual([[1, 2], []]);
    expect([await served(3), told]).toEqual([[], [3]]);
  });

  test("P23: ends the response at about the byte limit", async () => {
    const blocks: TestBlock[] = [];
    for (let i = 0; i < 8; i++) {
      const at = blocks.at(-1);
      const body = Array.from({ length: 8 }, (_, j) => txOf(`${i} ${j}`, 65_536));
      const parent = at === undefined ? { tip: genesisTip(table), log: EMPTY_LOG } : { tip: at.tip, log: at.grown.log };
      blocks.push(nextBlock(table, parent, body));
    }
    const { tables } = createTestNode({ chain: blocks });
    const range = await rangeFor(
      createMemoryStore(tables),
      verifierWithout().messageVerifier,
      node,
      1,
      256,
      onUnreadable,
    );
    expect(heights(range)).toEqual([1, 2, 3]);
    expect(3 * 8 * 65_536).toBe(RANGE_BYTES);
  });
});
