/** E19: what the state machine knows about the executor of its Ethereum chain. Only tables with state certificates have it. */

import type { Height } from "@/lib/protocol/chain/ids";
import type { State } from "@/lib/protocol/consensus/state";
import { blocksOf } from "@/lib/protocol/sync/gaps";
import type { Sync } from "@/lib/protocol/sync/sync";
import type { Outline, Range } from "@/lib/protocol/wire/message";

export interface Execution {
  /** The executor's last report. The node prunes no block from this height on. */
  keepFrom: Height;
  /** The executor's last report; null before the first one. */
  isReady: boolean | null;
  /** B2: from the executor's last report; absent if that had none. */
  settledFrom?: Height | undefined;
  /** From this time on, the node no longer waits for an executor that has never reported, and backfills in any case. */
  readonly awaitedUntilMs: number;
  /** True if this run began with an empty store and no seat, so that the executor probably has no state. */
  readonly isNew: boolean;
  /** True once the node has caught up with the table in this run (execution/feature.ts). */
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
  isNew: tip.height === 0 && seat === null,
  hasCaughtUp: false,
  quietSinceMs: null,
});

/** P31: a newcomer that cannot sign states yet would weaken the quorum of the state certificates. */
export const isReadyForSeat = (execution: Execution | undefined, nowMs: number): boolean =>
  execution === undefined || (execution.isReady ?? nowMs >= execution.awaitedUntilMs);

/** With more log entries, a new executor loads a snapshot (E18). */
const LONG_LOG_ENTRIES = 2_048;
/** Fewer blocks are not worth an outline, because the executor reads those after the certified state anyway. */
export const SKIPPING_BLOCKS = 16;

/**
 * P22: once a response shows that the log is long, a new node catches up by outlines, because its executor will load a
 * snapshot. The size is unverified, but a false one only postpones some bodies.
 */
export function skipIfLong(execution: Execution | undefined, sync: Sync, response: Range | Outline): void {
  if (!execution?.isNew || execution.hasCaughtUp) return;
  if ((blocksOf(response).at(-1)?.header.logSize ?? 0) > LONG_LOG_ENTRIES) sync.farBehind = SKIPPING_BLOCKS;
}
