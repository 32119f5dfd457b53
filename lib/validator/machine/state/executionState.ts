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
   * Whether the executor was ready at its last report; null before its first report. The executor is ready once it has
   * caught up, or has waited in vain for a peer to offer a state from which it could start.
   */
  isReady: boolean | null;
  /**
   * B2: after a validator set change, the bridge's old committee must sign a handover to the new one. This field is the
   * first height of the newest validator set whose handover is complete or was not needed. Absent if the executor's
   * last report named no height.
   */
  settledFrom?: Height | undefined;
  /**
   * The deadline for the executor's first report. After the deadline, the node stops waiting for that report, and
   * downloads the blocks that it has skipped (backfill) in any case.
   */
  readonly awaitedUntilMs: number;
  /** True if the node started with an empty store and no seat. Its executor then probably has no Ethereum state yet. */
  readonly isNew: boolean;
  /** True once the node has caught up with the table in this run (execution/feature.ts). */
  hasCaughtUp: boolean;
  /**
   * The start of the current period in which the node has seen no proof that it is behind. If the period lasts long
   * enough, the node counts as caught up. Null while the node has such proof, and once it has caught up.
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
 * P31: true if the node's executor is far enough along for the node to request a seat. State certificates need the
 * signatures of a quorum, so a validator that cannot sign Ethereum states yet would count like an offline one.
 */
export const isReadyForSeat = (execution: Execution | undefined, nowMs: number): boolean =>
  execution === undefined || (execution.isReady ?? nowMs >= execution.awaitedUntilMs);

/**
 * If the log has more entries than this, a new executor loads a snapshot of the Ethereum state instead of executing
 * every block (E18).
 */
const LONG_LOG_ENTRIES = 2_048;
/**
 * If the log is longer than `LONG_LOG_ENTRIES`, a new node that is more than this many blocks behind skips block
 * bodies. It syncs by outlines, which are ranges of blocks in which only the last block has a body. With a smaller lag,
 * skipping saves nothing, because the executor starts from a snapshot that is slightly older than the chain's newest
 * block, and needs every block after that snapshot anyway.
 */
export const SKIPPING_BLOCKS = 16;

/**
 * P22: lets a new node skip block bodies (sync by outlines) if this sync response shows that the log is long. The
 * node's executor will then load a snapshot, and so does not need the old blocks. The log size in the response is
 * unverified, but a false size only postpones the download of some block bodies.
 */
export function skipIfLong(execution: Execution | undefined, sync: Sync, response: Range | Outline): void {
  if (!execution?.isNew || execution.hasCaughtUp) return;
  if ((blocksOf(response).at(-1)?.header.logSize ?? 0) > LONG_LOG_ENTRIES) sync.farBehind = SKIPPING_BLOCKS;
}
