/** E19: what the state machine knows about the executor of its Ethereum chain. Only tables with state certificates have it. */
import type { Height } from "@/lib/protocol/chain/ids";
import type { State } from "@/lib/protocol/consensus/state";

export interface Execution {
  /** The executor's last report. The node prunes no block from this height on. */
  keepFrom: Height;
  /** The executor's last report; null before the first one. */
  isReady: boolean | null;
  /** B2: from the executor's last report; absent if that had none. */
  settledFrom?: Height;
  /** From this time on, the node no longer waits for an executor that has never reported, and backfills in any case. */
  readonly awaitedUntilMs: number;
  /** The tip at the last pruning step. A lower `keepFrom` may have held that step back. */
  prunedAtHeight: Height;
  /** True if `keepFrom` has advanced since it may have held pruning back. */
  mayPruneMore: boolean;
  /** True if this run began with an empty store and no seat, so that the executor probably has no state. */
  readonly isNew: boolean;
  /** True once the node has caught up with the table in this run (sync/caughtUp.ts). */
  hasCaughtUp: boolean;
  /** Since when the node has had no proof that it is behind; null while it has one, and once it has caught up. */
  quietSinceMs: number | null;
}

/** Long enough to download and start the executor on a slow link. */
const AWAITED_MS = 120_000;

export const createExecution = ({ tip, seat }: State, nowMs: number): Execution => ({
  keepFrom: 0,
  isReady: null,
  awaitedUntilMs: nowMs + AWAITED_MS,
  prunedAtHeight: 0,
  mayPruneMore: false,
  isNew: tip.height === 0 && seat === null,
  hasCaughtUp: false,
  quietSinceMs: null,
});

/** P31: a newcomer that cannot sign states yet would weaken the quorum of the state certificates. */
export const isReadyForSeat = (execution: Execution | undefined, nowMs: number): boolean =>
  execution === undefined || (execution.isReady ?? nowMs >= execution.awaitedUntilMs);
