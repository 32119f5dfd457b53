/** Tells the worker whether its pulse may slow down. That is so while all links are steady and nothing waits for a timeout. */
import type { PeerSet } from "./peerSet";

/** Call at the end of a tick. */
export function reviewIdle(set: PeerSet): void {
  const { connections, missing, asked, readers, server } = set;
  // Strangers are turned away, and an unused socket is closed, on the pulse.
  const isWaiting = missing.size > 0 || asked.size > 0 || readers !== null || server.isUsable;
  emit(set, !isWaiting && connections.size > 0 && [...connections.values()].every(({ peerLink }) => peerLink.isIdle()));
}

/** Call when a timeout may have begun between two ticks. A slow pulse then comes at once. */
export const wake = (set: PeerSet): void => emit(set, false);

function emit(set: PeerSet, isIdle: boolean): void {
  if (isIdle === set.isIdle) return;
  set.isIdle = isIdle;
  set.deps.emit({ type: "calm", isIdle });
}
