/**
 * P19: the limits that apply when a bounded log is nearly full. A block is valid up to `maxLogSize` (P20). These limits
 * are lower, and each validator applies them only to its own proposals and submissions.
 */
import type { Params } from "./params";

/** The fields of a table that both a validator's configuration and the page's view have. */
interface Table {
  readonly n: number;
  readonly params: Pick<Params, "maxLogSize" | "awayMs">;
}

/** The fraction of `maxLogSize` that is set aside for the reserve, and again for the margin. Both are defined below. */
const FRACTION = 1 / 32;
/** The maximum size of the reserve: the last log entries, which only changes of the validator set may use. */
const RESERVE_MAX = 256;
/**
 * The maximum size of the margin: log entries set aside for transactions that a node accepted from clients, but could
 * not forward because the node was offline while the log filled up. The value equals the capacity of the mempool's
 * queue for local submissions.
 */
const MARGIN_MAX = 32_768;
const WARNING_FRACTION = 0.8;

/** The log size up to which a proposer includes ordinary transactions. Beyond it, only set changes are proposed. */
export function proposalLimit({ params: { maxLogSize, awayMs } }: Table): number {
  if (awayMs === undefined) return maxLogSize;
  return Math.max(1, maxLogSize - Math.min(RESERVE_MAX, Math.ceil(maxLogSize * FRACTION)));
}

/**
 * How many locally submitted transactions may be pending at this node. Nodes accept transactions concurrently and
 * without coordination, so the free log entries are divided into n + 1 shares: one for each seat, and one for an
 * observer.
 * @param used the size of the log, plus the pending transactions that were submitted to other nodes
 */
export function ownShare(table: Table, used: number): number {
  const limit = proposalLimit(table) - Math.min(MARGIN_MAX, Math.floor(table.params.maxLogSize * FRACTION));
  return Math.max(0, Math.floor((limit - used) / Math.min(limit, table.n + 1)));
}

/**
 * How full the log is. `full`: submissions are refused. `closed`: pending transactions are no longer proposed either.
 */
export type LogLevel = "room" | "nearly-full" | "full" | "closed";

export function logLevel(table: Table, size: number): LogLevel {
  if (size >= proposalLimit(table)) return "closed";
  if (ownShare(table, size) === 0) return "full";
  return size >= WARNING_FRACTION * table.params.maxLogSize ? "nearly-full" : "room";
}
