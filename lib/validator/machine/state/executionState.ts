/**
 * E19: what the state machine knows about the executor of its Ethereum chain. This state exists only on tables with
 * state certificates.
 */

import type { Height } from "@/lib/protocol/chain/ids";
import type { State } from "@/lib/protocol/consensus/state";
import { blocksOf } from "@/lib/protocol/sync/gaps";
import type { Sync } from "@/lib/protocol/sync/sync";
import type { Outline, Range } from "@/lib/protocol/wire/message";

export interface Execution {
  /**
   * The height from which the executor needs blocks, according to its last report. The node prunes no block from this
   * height on.
   */
  keepFrom: Height;
  /**
   * True if the executor last reported that it has caught up, or that no peer has the chain; null before its first
   * report.
   */
  isReady: boolean | null;
  /**
   * B2: the first height of the newest validator set to which the bridge's committee has finished handing over, or that
   * needs no handover. Taken from the executor's last report, and absent if that report named no height.
   */
  settledFrom?: Height | undefined;
  /**
   * The deadline for the executor's first report. After the deadline, the node stops waiting for that report, and
   * downloads the blocks that it has skipped (backfill) in any case.
   */
  readonly awaitedUntilMs: number;
  /** True if this run began with an empty store and no seat, so that the executor probably has no state. */
  readonly isNew: boolean;
  /** True once the node has caught up with the table in this run (execution/feature.ts). */
  hasCaughtUp: boolean;
  /**
   * The time since which the node has had no proof that it is behind. Null while the node has such proof, and once it
   * has caught up.
   */
  quietSinceMs: number | null;
}

/**
 * How long the node waits for its executor (`awaitedUntilMs`). This is long enough to download and start the executor
 * on a slow link.
 */
const AWAITED_MS = 120_000;

export const createExecution = ({ tip, seat }: State, nowMs: number): Execution => ({
  keepFrom: 0,
  isReady: null,
  awaitedUntilMs: nowMs + AWAITED_MS,
  isNew: tip.height === 0 && seat === null,
  hasCaughtUp: false,
  quietSinceMs: null,
});

/**
 * P31: true if the node's executor is ready enough for the node to request a seat. A newcomer that cannot sign states
 * yet would weaken the quorum of the state certificates.
 */
export const isReadyForSeat = (execution: Execution | undefined, nowMs: number): boolean =>
  execution === undefined || (execution.isReady ?? nowMs >= execution.awaitedUntilMs);

/** If the log has more entries than this, a new executor loads a snapshot (E18). */
const LONG_LOG_ENTRIES = 2_048;
/**
 * If the log is long, a new node that is more than this many blocks behind syncs by outlines. An outline is a range of
 * blocks in which only the last block has a body. For a smaller lag an outline saves nothing, because the executor must
 * read the blocks after the certified state anyway.
 */
export const SKIPPING_BLOCKS = 16;

/**
 * P22: makes a new node catch up by outlines once a response shows that the log is long, because the node's executor
 * will then load a snapshot. The log size in the response is unverified, but a false size only postpones the download
 * of some block bodies.
 */
export function skipIfLong(execution: Execution | undefined, sync: Sync, response: Range | Outline): void {
  if (!execution?.isNew || execution.hasCaughtUp) return;
  if ((blocksOf(response).at(-1)?.header.logSize ?? 0) > LONG_LOG_ENTRIES) sync.farBehind = SKIPPING_BLOCKS;
}
