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
   * Whether the Ethereum executor was ready at its last report; null before its first report. The executor is ready
   * once it has caught up with the chain. It also reports ready if it has given up waiting for a peer to send it an
   * Ethereum state.
   */
  isReady: boolean | null;
  /**
   * B2: the first height of the newest validator set that the bridge to Layer 1 has caught up with. The bridge catches
   * up when its old committee has signed a handover to the new committee, or when no handover is needed. Absent if the
   * executor's last report named no height.
   */
  settledFrom?: Height | undefined;
  /**
   * The time at which the node stops waiting for its Ethereum executor. The end of the wait has two effects:
   * - The download of skipped blocks (backfill) proceeds, even if the executor is not ready.
   * - The node may request a seat, unless the executor's last report says that it is not ready.
   */
  readonly awaitedUntilMs: number;
  /** True if the node started with an empty store and no seat. Its executor then probably has no Ethereum state yet. */
  readonly isNew: boolean;
  /** True once the node has caught up with the table in this run (execution/feature.ts). */
  hasCaughtUp: boolean;
  /**
   * The time at which the current quiet period began. A quiet period lasts while the node sees no sign that it is
   * behind. After a long enough quiet period, the node counts as caught up. Null if the node knows that it is behind,
   * or has already caught up.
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
 * A new node skips the bodies of old blocks during sync if it is more than this many blocks behind. `skipIfLong`
 * applies this limit only when the executor will start from a snapshot of the Ethereum state.
 *
 * A lower value would save nothing. The snapshot is itself a few blocks old, and the executor needs the body of every
 * block after the snapshot.
 */
export const SKIPPING_BLOCKS = 16;

/**
 * P22: lets a new node skip the bodies of old blocks, if this sync response shows more than `LONG_LOG_ENTRIES` log
 * entries. With such a long log, the node's executor loads a snapshot of the Ethereum state instead of executing the
 * old blocks. The log size in the response is unverified. A peer gains little by lying, because a false size only
 * postpones the download of some block bodies.
 */
export function skipIfLong(execution: Execution | undefined, sync: Sync, response: Range | Outline): void {
  if (!execution?.isNew || execution.hasCaughtUp) return;
  if ((blocksOf(response).at(-1)?.header.logSize ?? 0) > LONG_LOG_ENTRIES) sync.farBehind = SKIPPING_BLOCKS;
}
