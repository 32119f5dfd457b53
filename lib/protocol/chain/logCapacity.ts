/**
 * P19: how validators use the end of the log. A block is valid up to `maxLogSize` (P20); these limits are lower, and each
 * validator applies them only to its own blocks and submissions.
 */
import type { Params } from "./params";

/** What a validator's configuration and a page's view both know of a table. */
interface Table {
  readonly n: number;
  readonly params: Pick<Params, "maxLogSize" | "awayMs">;
}

/** The reserve and the margin are each this fraction of a small log. */
const FRACTION = 1 / 32;
/** Places that only changes of the validator set may use. */
const RESERVE_MAX = 256;
/** Places for transactions whose origin was offline while the log filled up: one own lane. */
const MARGIN_MAX = 32_768;
const WARNING_FRACTION = 0.8;

/** The log size up to which a proposer includes transactions other than changes. */
export function proposalLimit({ params: { maxLogSize, awayMs } }: Table): number {
  if (awayMs === undefined) return maxLogSize;
  return Math.max(1, maxLogSize - Math.min(RESERVE_MAX, Math.ceil(maxLogSize * FRACTION)));
}

/**
 * How many own transactions may be pending. Origins accept transactions at the same time without knowing of each other,
 * so each gets a share of the free places: one share for each seat, and one for an observer.
 * @param used the size of the log, plus the pending transactions of other origins
 */
export function ownShare(table: Table, used: number): number {
  const limit = proposalLimit(table) - Math.min(MARGIN_MAX, Math.floor(table.params.maxLogSize * FRACTION));
  return Math.max(0, Math.floor((limit - used) / Math.min(limit, table.n + 1)));
}

/** `full`: submissions are refused. `closed`: pending transactions are not proposed any more either. */
export type LogLevel = "room" | "nearly-full" | "full" | "closed";

export function logLevel(table: Table, size: number): LogLevel {
  if (size >= proposalLimit(table)) return "closed";
  if (ownShare(table, size) === 0) return "full";
  return size >= WARNING_FRACTION * table.params.maxLogSize ? "nearly-full" : "room";
}
