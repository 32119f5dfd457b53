/** Reads blocks. Blocks are final when they appear, so the summary of a block is read only once. */
import type { Hex } from "ox/Hex";
import { present } from "@/lib/base/assert";
import { cached } from "./cache";
import { ask, type Block, firstOf, headOf, nullIfPruned, type Provider, quantity } from "./rpc";

export const BLOCKS_PER_PAGE = 10;

/** Null if the node does not have the block yet, or no longer. */
export const readBlock = (provider: Provider, id: number | Hex): Promise<Block | null> =>
  (typeof id === "number"
    ? ask(provider, "eth_getBlockByNumber", quantity(id), false)
    : ask(provider, "eth_getBlockByHash", id, false)
  ).catch(nullIfPruned);

export interface BlockSummary {
  readonly number: number;
  readonly hash: Hex;
  readonly timestampMs: number;
  readonly tableHeight: number;
  readonly transactions: number;
  readonly grants: number;
  readonly gasUsed: number;
}

const SUMMARIES_MAX = 512;

/** The block must exist. */
export const readSummary = cached(SUMMARIES_MAX, async (provider, number: number): Promise<BlockSummary> => {
  const block = present(
    await ask(provider, "eth_getBlockByNumber", quantity(number), false),
    "a block at or below the head",
  );
  return {
    number,
    hash: block.hash,
    timestampMs: 1000 * Number(block.timestamp),
    tableHeight: Number(block.tableHeight),
    transactions: block.transactions.length,
    grants: block.withdrawals.length,
    gasUsed: Number(block.gasUsed),
  };
});

export interface BlockRun {
  /** The numbers of the node's oldest and newest blocks. */
  readonly first: number;
  readonly head: number;
  /** Newest first. */
  readonly blocks: readonly BlockSummary[];
}

/** @param from the highest number; null or a number above the head stands for the head */
export async function readBlocks(provider: Provider, from: number | null): Promise<BlockRun> {
  const [first, head] = await Promise.all([firstOf(provider), headOf(provider)]);
  const top = Math.max(first, Math.min(from ?? head, head));
  const length = Math.min(BLOCKS_PER_PAGE, top + 1 - first);
  return { first, head, blocks: await Promise.all(Array.from({ length }, (_, i) => readSummary(provider, top - i))) };
}

export interface DerivedBlocks {
  readonly count: number;
  /** The first of them, oldest first. */
  readonly blocks: readonly BlockSummary[];
  /** False while neither these nor later blocks exist: the node may not have reached the table's block yet. */
  readonly isComplete: boolean;
}

/** The blocks that were derived from the table's block of this height (E4). */
export async function readDerivedBlocks(provider: Provider, tableHeight: number): Promise<DerivedBlocks> {
  const head = await headOf(provider);
  const first = await firstAbove(provider, tableHeight - 1, await firstOf(provider), head + 1);
  const end = await firstAbove(provider, tableHeight, first, head + 1);
  const length = Math.min(BLOCKS_PER_PAGE, end - first);
  const blocks = await Promise.all(Array.from({ length }, (_, i) => readSummary(provider, first + i)));
  return { count: end - first, blocks, isComplete: end > first || end <= head };
}

/** A binary search for the first block of a later table block. @returns `until` if there is none */
async function firstAbove(provider: Provider, tableHeight: number, from: number, until: number): Promise<number> {
  let [low, high] = [from, until];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((await readSummary(provider, middle)).tableHeight > tableHeight) high = middle;
    else low = middle + 1;
  }
  return low;
}
