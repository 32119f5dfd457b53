/**
 * P19: what nodes do when the transaction log nears its maximum size, `maxLogSize` (genesis versions 1 and 2). Nodes
 * stop accepting transactions somewhat before that size. In version 2, they also stop proposing ordinary ones early.
 * These limits are local policy: another validator's block is valid as long as the log stays within `maxLogSize` (P20).
 */
import type { Params } from "./params";

/** The fields of `ChainConfig` that this file needs. The web page has them too, so it can call these functions. */
interface Table {
  readonly n: number;
  readonly params: Pick<Params, "maxLogSize" | "awayMs">;
}

/**
 * The fraction of `maxLogSize` that the reserve and the margin each take. Both are areas at the end of the log.
 * {@link RESERVE_MAX} and {@link MARGIN_MAX} limit their sizes.
 */
const FRACTION = 1 / 32;
/** The maximum size of the reserve: the last log entries, which only changes of the validator set may use. */
const RESERVE_MAX = 256;
/**
 * The maximum size of the margin. Nodes stop accepting transactions one margin before proposers stop
 * including them. An offline node does not see the log fill up, and keeps accepting transactions. The margin leaves
 * room for them: one mempool holds at most 32,768 transactions from its own clients.
 */
const MARGIN_MAX = 32_768;
const WARNING_FRACTION = 0.8;

/**
 * The log size up to which a proposer includes ordinary transactions. Beyond that size, a proposer includes only
 * changes of the validator set.
 */
export function proposalLimit({ params: { maxLogSize, awayMs } }: Table): number {
  if (awayMs === undefined) return maxLogSize;
  return Math.max(1, maxLogSize - Math.min(RESERVE_MAX, Math.ceil(maxLogSize * FRACTION)));
}

/**
 * Returns how many pending transactions this node may hold from its own clients. Nodes accept transactions without
 * coordination, so together they could accept more than the log can hold. Each node therefore uses only its share of
 * the free log entries. There are n + 1 shares: one for each seat, and one for an observer.
 * @param used the size of the log, plus the pending transactions that were submitted to other nodes
 */
export function ownShare(table: Table, used: number): number {
  const limit = proposalLimit(table) - Math.min(MARGIN_MAX, Math.floor(table.params.maxLogSize * FRACTION));
  return Math.max(0, Math.floor((limit - used) / Math.min(limit, table.n + 1)));
}

/**
 * How full the log is. At `full`, nodes refuse new submissions. At `closed`, proposers also stop including the ordinary
 * transactions that are already pending.
 */
export type LogLevel = "room" | "nearly-full" | "full" | "closed";

export function logLevel(table: Table, size: number): LogLevel {
  if (size >= proposalLimit(table)) return "closed";
  if (ownShare(table, size) === 0) return "full";
  return size >= WARNING_FRACTION * table.params.maxLogSize ? "nearly-full" : "room";
}
