/** P22: contract checks for skipped blocks, whose transaction IDs are stored first and which are backfilled later. */
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { Candidate, FinalBlock } from "@/lib/validator/records/blocks";
import type { Store } from "@/lib/validator/storage/store";
import { beforeAndAfterCrash, check } from "./check";
import { rejects, same } from "./expect";
import { finalOf, sampleChain, samplePoolEntry } from "./samples";

/** A chain whose block i has (i % 5) · 32 transactions, so that the IDs fill several ID records. */
const CHAIN = sampleChain(40, (i) => Array.from({ length: (i % 5) * 32 }, (_, at) => `${i}/${at}`));
const FINAL = CHAIN.map(finalOf);
const IDS = CHAIN.flatMap(({ txIds }) => txIds);

/** Returns the blocks at heights [from, until). */
const blocks = (from: number, until: number): FinalBlock[] => FINAL.slice(from - 1, until - 1);

const logOf = (chain: readonly Pick<Candidate, "header" | "txIds">[]): LogPart => ({
  filled: chain.flatMap(({ header, txIds }) =>
    txIds.length === 0 ? [] : [{ height: header.height, count: txIds.length }],
  ),
  ids: chain.flatMap(({ txIds }) => txIds),
});

/** Writes blocks 1 and 2, only the transaction IDs of blocks 3 to 30, and all blocks from 31 on. */
async function writeMost(store: Store, skipped = logOf(blocks(3, 31))): Promise<void> {
  await store.write({ final: { blocks: blocks(1, 3), tiles: [] } });
  await store.write({ final: { skipped, blocks: blocks(31, 33), tiles: [] } });
  await store.write({ final: { blocks: blocks(33, 41), tiles: [] } });
}

const places = FINAL.flatMap(({ header, txIds }) =>
  txIds.map((_, i) => ({ height: header.height, index: header.logSize - txIds.length + i })),
);

export const skippedChecks = [
  check(
    "has the transaction IDs of skipped blocks, and reports the blocks themselves as missing",
    async ({ store, crash }) => {
      const [own, other] = [samplePoolEntry("8/0"), samplePoolEntry("other")];
      same(places[IDS.indexOf(own.id)]?.height, 9, "the block of an own transaction");
      await store.write({ pool: [own, other] });
      await writeMost(store);
      await beforeAndAfterCrash(store, crash, async (reader) => {
        same(await reader.missing(), { from: 3, until: 31 }, "what is missing");
        same(await reader.find(IDS), places, "the place of each transaction");
        same(await reader.log(0, IDS.length), logOf(CHAIN), "the log");
        same(await reader.log(1_300, 1_500), logBetween(1_300, 1_500), "a stretch over two records");
        same(
          [await reader.block(3), await reader.block(30), await reader.blocks(7, 9, 1e9)],
          [null, null, []],
          "missing",
        );
        same(await reader.blocks(1, 9, 1e9), blocks(1, 3), "the blocks before");
        same(await reader.blocks(31, 40, 1e9), blocks(31, 41), "the blocks after");
        const image = await reader.boot();
        same([image.tip?.blockId, image.pool], [CHAIN[39]?.blockId, [other]], "tip and pool");
      });
    },
  ),

  check(
    "accepts backfilled blocks, and corrects transaction heights that a peer had reported wrongly",
    async ({ store, crash }) => {
      // The peer that sent the IDs has reported that all are in block 3.
      const all = logOf(blocks(3, 31));
      await writeMost(store, { ...all, filled: [{ height: 3, count: all.ids.length }] });
      await store.fill(blocks(10, 15), null);
      same(
        [await store.missing(), await store.blocks(10, 9, 1e9)],
        [{ from: 3, until: 31 }, blocks(10, 15)],
        "an island",
      );
      await store.fill(blocks(20, 31), { from: 20, until: 31 });
      same(await store.missing(), { from: 3, until: 20 }, "fewer are missing");
      await store.restore(FINAL[22] as FinalBlock);
      await store.fill(blocks(3, 20), { from: 3, until: 20 });
      await beforeAndAfterCrash(store, crash, async (reader) => {
        same(await reader.missing(), null, "nothing is missing");
        same(await reader.blocks(1, 40, 1e9), FINAL, "all blocks");
        same(await reader.log(0, IDS.length), logOf(CHAIN), "the log");
        same(await reader.find(IDS), places, "the place of each transaction");
      });
    },
  ),

  check("still reports blocks as missing that were skipped while a backfill was in progress", async ({ store }) => {
    const skip = (from: number, until: number) =>
      store.write({ final: { skipped: logOf(blocks(from, until)), blocks: blocks(until, until + 1), tiles: [] } });
    await skip(1, 20);
    await skip(21, 35);
    // This backfill was requested before the second range was skipped.
    await store.fill(blocks(10, 20), { from: 10, until: 20 });
    same(await store.missing(), { from: 1, until: 35 }, "all up to the last");
    await store.fill(blocks(1, 35), { from: 1, until: 35 });
    same([await store.missing(), await store.blocks(1, 35, 1e9)], [null, blocks(1, 36)], "all have come");
  }),

  check("rewrites a large block whose transaction IDs span several records", async ({ store }) => {
    const chain = sampleChain(4, (i) => Array.from({ length: i === 1 ? 3_000 : 1 }, (_, at) => `${i}/${at}`));
    const final = chain.map(finalOf);
    await store.write({ final: { blocks: final.slice(0, 1), tiles: [] } });
    await store.write({ final: { skipped: logOf(chain.slice(1, 3)), blocks: final.slice(3), tiles: [] } });
    await store.fill(final.slice(1, 3), { from: 2, until: 4 });
    await store.restore(final[1] as FinalBlock);
    same(await store.blocks(1, 9, 1e9), final, "all blocks");
  }),

  check(
    "reports one missing range if it skips more blocks before the first gap is backfilled",
    async ({ store, crash }) => {
      const write = (from: number, until: number) =>
        store.write({ final: { skipped: logOf(blocks(from, until)), blocks: blocks(until, until + 1), tiles: [] } });
      await write(1, 10);
      await write(11, 30);
      const reader = await crash();
      same(await reader.missing(), { from: 1, until: 30 }, "one span");
      same(await reader.blocks(10, 9, 1e9), blocks(10, 11), "a block in it that is here");
      const logSize = CHAIN[29]?.header.logSize ?? 0;
      same((await reader.log(0, logSize)).ids, IDS.slice(0, logSize), "the log");
    },
  ),

  check("finds the last stored block whose log size is at most a given size", async ({ store }) => {
    await writeMost(store);
    const last = async (from: number, until: number, size: number) =>
      (await store.lastBlock({ from, until }, size))?.header.height ?? null;
    const sizeAt = (height: number): number => CHAIN[height - 1]?.header.logSize ?? 0;
    same(await last(1, 41, 1e9), 40, "of all");
    same(await last(1, 9e9, 1e9), 40, "beyond the tip");
    same(await last(31, 41, sizeAt(35)), 36, "an empty block after it has the same log");
    same(await last(31, 41, sizeAt(35) - 1), 34, "one entry less");
    same(await last(1, 41, sizeAt(20)), 2, "those between are missing");
    same([await last(3, 31, 1e9), await last(31, 41, 5)], [null, null], "none");
  }),

  check("reads the headers at the upper end of a span, down to the first missing block", async ({ store }) => {
    await writeMost(store);
    const headers = (from: number, until: number) => blocks(from, until).map(({ header }) => header);
    same(await store.headers({ from: 33, until: 37 }), headers(33, 37), "all of them");
    same(await store.headers({ from: 1, until: 37 }), headers(31, 37), "those above the skipped blocks");
    same(await store.headers({ from: 0, until: 3 }), headers(1, 3), "from the first block");
    same([await store.headers({ from: 1, until: 20 }), await store.headers({ from: 35, until: 42 })], [[], []], "none");
  }),

  check(
    "refuses the transaction IDs of skipped blocks if they do not fit the block that follows",
    async ({ store }) => {
      await store.write({ final: { blocks: blocks(1, 3), tiles: [] } });
      const write = (skipped: LogPart, next: readonly FinalBlock[]) =>
        store.write({ final: { skipped, blocks: next, tiles: [] } });
      await rejects(write(logOf(blocks(3, 10)), blocks(11, 12)), "conflict", "a log that is too short");
      await rejects(write(logOf([]), blocks(3, 4)), "conflict", "no block between");
      same([await store.missing(), (await store.boot()).tip?.header.height], [null, 2], "what is left of them");
    },
  ),
];

function logBetween(from: number, until: number): LogPart {
  const inside = FINAL.flatMap(({ header: { height, txCount, logSize } }) => {
    const count = Math.min(until, logSize) - Math.max(from, logSize - txCount);
    return count > 0 ? [{ height, count }] : [];
  });
  return { filled: inside, ids: IDS.slice(from, until) };
}
