/** How long a running node can be silent. A longer silence shows that a peer has stopped, or that this node was frozen. */
import { currentRound } from "./phase";
import type { View } from "./view";

/** Shortest silence that counts: twice the heartbeat interval. */
const QUIET_MIN_MS = 4_000;
/**
 * A running validator sends Status halfway to the deadline, and then in pauses that double (P13). This is half of such a
 * pause, and half more.
 */
const QUIET_SHARE = 0.75;
/** A validator sends nothing between two empty blocks. Slow phones add to that pause, and `heardAt` lags by up to a second. */
const BLOCK_SLACK_MS = 3_000;

/** Whether a running node would have sent a message between these two times. */
export function isLongSilence(view: View, fromMs: number, toMs: number): boolean {
  const round = toMs - fromMs > QUIET_MIN_MS ? currentRound(view) : undefined;
  if (round === undefined) return false;
  // Where nothing waits, halfway is counted from the moment at which an empty block is due: in idle mode, after a minute.
  const dueMs = view.pool.waiting === 0 ? round.idleMs : 0;
  const statusMs = dueMs + QUIET_SHARE * (round.deadlineMs - dueMs);
  const overdueMs = toMs - (round.enteredAt + round.deadlineMs);
  const blockMs = Math.min(round.idleMs, view.table?.params.idleMs ?? 0) + BLOCK_SLACK_MS;
  return toMs - fromMs > Math.max(blockMs, statusMs, QUIET_SHARE * overdueMs);
}
