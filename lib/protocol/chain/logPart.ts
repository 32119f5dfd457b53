/**
 * A `LogPart` is a slice of the log of final transactions: consecutive transaction IDs, and the heights of their blocks
 * (P22). A validator that is catching up can download these IDs first, and start voting before it has the blocks. The
 * IDs are enough to detect a proposal that repeats a final transaction.
 */
import { listUpTo, type Part, struct, u32, u64 } from "./codec";
import { type Height, type TxId, txIdPart } from "./ids";
import { type Rejection, reject } from "./rejection";

export interface LogPart {
  /** Which blocks the `ids` belong to, in ascending order of height. Empty blocks are not listed. */
  readonly filled: readonly Filled[];
  readonly ids: readonly TxId[];
}

export interface Filled {
  readonly height: Height;
  /** How many of the `LogPart`'s ids belong to this block; at least one. */
  readonly count: number;
}

export const filledPart: Part<Filled> = struct<Filled>({ height: u64, count: u32 });

export const logPartOf = (idsMax: number): Part<LogPart> =>
  struct<LogPart>({ filled: listUpTo(idsMax, filledPart), ids: listUpTo(idsMax, txIdPart) });

/** What is wrong with the part, or undefined. Its blocks must have heights in [from, until). */
export function validateLogPart({ filled, ids }: LogPart, from: Height, until: Height): Rejection | undefined {
  let next = from;
  let count = 0;
  for (const block of filled) {
    if (block.height < next || block.height >= until || block.count === 0)
      return reject(
        "bad-log",
        `got ${block.count} transactions of block ${block.height}, want some of one from ${next}`,
      );
    next = block.height + 1;
    count += block.count;
  }
  return count === ids.length ? undefined : reject("bad-log", `got ${ids.length} transaction ids, want ${count}`);
}

/**
 * Clamps the heights so that they ascend and lie in [from, until). A node calls this before it sends the list, because
 * the receiver would blame the node for heights that are out of order. Such heights can occur for blocks that are not
 * backfilled yet, where the node has only another peer's unverified claims.
 */
export function inOrder(filled: readonly Filled[], from: Height, until: Height): Filled[] {
  const ordered: { height: Height; count: number }[] = [];
  for (const { height, count } of filled) {
    const last = ordered.at(-1);
    const inside = Math.min(Math.max(height, last?.height ?? from), until - 1);
    if (last?.height === inside) last.count += count;
    else ordered.push({ height: inside, count });
  }
  return ordered;
}

/** Slices a `LogPart`: returns the ids at the indices [begin, end), with the heights of their blocks. */
export function cut({ filled, ids }: LogPart, begin: number, end: number): LogPart {
  return { filled: cutFilled(filled, begin, end), ids: ids.slice(begin, end) };
}

export function cutFilled(filled: readonly Filled[], begin: number, end: number): Filled[] {
  const inside: Filled[] = [];
  let at = 0;
  for (const { height, count } of filled) {
    const shared = Math.min(end, at + count) - Math.max(begin, at);
    if (shared > 0) inside.push({ height, count: shared });
    at += count;
  }
  return inside;
}

/**
 * Returns the height of the block that contains the transaction `ids[place]` of a `LogPart`.
 * @param filled the `filled` list of the same `LogPart`
 */
export function heightAt(filled: readonly Filled[], place: number): Height {
  let end = 0;
  for (const { height, count } of filled) {
    end += count;
    if (place < end) return height;
  }
  throw new RangeError(`got place ${place} in a part of ${end} ids`);
}
