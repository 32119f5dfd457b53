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
   * B2: the first height of the newest validator set that needs no further bridge handover. In a handover, the bridge's
   * old committee signs its transfer to the new committee after a set change. A set counts here if its handover is
   * complete, or if it needed none. Absent if the executor's last report named no height.
   */
  settledFrom?: Height | undefined;
  /**
   * When the node stops waiting for its executor. From then on, the download of skipped blocks (backfill) proceeds even
   * if the executor is not ready. If the executor has not reported at all, the node may also request a seat.
   */
  readonly awaitedUntilMs: number;
  /** True if the node started with an empty store and no seat. Its executor then probably has no Ethereum state yet. */
  readonly isNew: boolean;
  /** True once the node has caught up with the table in this run (execution/feature.ts). */
  hasCaughtUp: boolean;
  /**
   * The time since which the node has seen no sign that it is behind. After long enough without such a sign, the node
   * counts as caught up. Null while the node knows that it is behind, and after it has caught up.
   */
  quietSinceMs: number | null;
}

/**
 * How long the node waits for its executor to become ready (see `awaitedUntilMs`). This is long enough to download and
 * start the executor on a slow link.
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
 * bodies. It syncs by outlines, which are ranges of blocks in which only the last block has a body.
 *
 * Skipping fewer blocks would save nothing. The executor starts from a snapshot that is a few blocks old, and needs the
 * body of every block after that snapshot.
 */
export const SKIPPING_BLOCKS = 16;

/**
 * P22: if this sync response shows that the log is long, lets a new node skip block bodies (sync by outlines). With a
 * long log, the node's executor loads a snapshot, and so does not need the old blocks. The log size in the response is
 * unverified. That is safe, because a false size only postpones the download of some block bodies.
 */
export function skipIfLong(execution: Execution | undefined, sync: Sync, response: Range | Outline): void {
  if (!execution?.isNew || execution.hasCaughtUp) return;
  if ((blocksOf(response).at(-1)?.header.logSize ?? 0) > LONG_LOG_ENTRIES) sync.farBehind = SKIPPING_BLOCKS;
}
