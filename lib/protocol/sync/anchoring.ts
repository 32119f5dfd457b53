/**
 * P22: schedules the requests for an anchor, which is a recent final block at which a node starts its chain. The
 * deduplication window holds the newest transactions, which a block must not repeat. A node that adopts an anchor skips
 * all history before that window.
 *
 * The node asks one peer at a time, and continues ordinary sync meanwhile. A faulty peer can therefore waste only the
 * time that it is given to respond. The state is plain data. lib/validator/machine decides whether the node wants an
 * anchor, and verifies the responses.
 */
import { doubled } from "@/lib/base/doubled";
import type { PeerId } from "@/lib/base/peer";
import type { Height } from "@/lib/protocol/chain/ids";
import { OUTLINE_IDS_MAX, RANGE_BLOCKS_MAX, RANGE_BYTES } from "@/lib/protocol/wire/limits";

export interface Anchoring {
  /** For each peer, the height below which it has pruned its blocks, as reported by that peer and unverified. */
  readonly prunedBelow: Map<PeerId, Height>;
  readonly turns: Map<PeerId, Turn>;
  /**
   * The trial in progress, if any. Before a node that is far behind discards its history and skips to a recent block,
   * it gives ordinary block sync a trial period. The node skips only if sync makes too little progress in that period.
   */
  trial: Trial | null;
}

/**
 * A period in which the node tests whether ordinary block sync makes progress. If sync does not, the node skips to an
 * anchor. The trial begins when a verified anchor proves that the node is more than one deduplication window behind.
 */
interface Trial {
  /** The tip when the trial began. */
  readonly tip: Position;
  /** The height of the newest verified anchor. */
  anchorHeight: Height;
  readonly untilMs: number;
  /** The bytes of the transactions that ordinary sync has delivered since the trial began. */
  bytes: number;
  /** How many headers of the trusted checkpoint's ancestors the node has downloaded since the trial began (P34). */
  headers: number;
}

interface Turn {
  /**
   * The time from which the peer may be asked for an anchor. The peer with the earliest time is asked first. A new peer
   * starts with the current time, so a peer that reconnects is asked after the peers that are already due.
   */
  readonly dueMs: number;
  readonly timeoutMs: number;
}

interface Position {
  readonly height: Height;
  readonly logSize: number;
}

/** Bounds of the time that a peer has for one response. The time doubles after each timeout of that peer. */
const TIMEOUT_MIN_MS = 5_000;
const TIMEOUT_MAX_MS = 80_000;
/** The minimum time from the end of one anchor request to the next request to the same peer. */
const PAUSE_MS = 5_000;

export const createAnchoring = (): Anchoring => ({
  prunedBelow: new Map(),
  turns: new Map(),
  trial: null,
});

/**
 * Returns the peer to ask for an anchor next, with the timeout for its response. Returns null if none of `peers` may be
 * asked yet.
 */
export function nextTurn(
  { turns }: Anchoring,
  peers: readonly PeerId[],
  nowMs: number,
): (Turn & { readonly peer: PeerId }) | null {
  const waiting = peers.map((peer) => {
    const turn = turns.get(peer) ?? { dueMs: nowMs, timeoutMs: TIMEOUT_MIN_MS };
    turns.set(peer, turn);
    return { ...turn, peer };
  });
  return waiting.filter(({ dueMs }) => dueMs <= nowMs).sort((a, b) => a.dueMs - b.dueMs)[0] ?? null;
}

/**
 * Ends an anchor request, and moves its peer to the end of the order in which peers are asked. If the peer was late,
 * doubles its timeout.
 */
export function endTurn({ turns }: Anchoring, peer: PeerId, nowMs: number, wasLate: boolean): void {
  const turn = turns.get(peer);
  if (turn === undefined) return;
  const timeoutMs = wasLate ? doubled(turn.timeoutMs, TIMEOUT_MAX_MS) : turn.timeoutMs;
  turns.set(peer, { dueMs: nowMs + PAUSE_MS, timeoutMs });
}

export function forgetPeer({ prunedBelow, turns }: Anchoring, peer: PeerId): void {
  prunedBelow.delete(peer);
  turns.delete(peer);
}

/** True if the peer has reported that it has pruned the block at this height. */
export const hasPruned = ({ prunedBelow }: Anchoring, peer: PeerId, height: Height): boolean =>
  (prunedBelow.get(peer) ?? 0) > height;

/**
 * Ends the {@link Trial} if ordinary block sync has made enough progress. The node then does not skip to the anchor.
 * Sync must have reached the anchor's height, or have delivered about one full response. If less were enough, a faulty
 * peer could hold the node back by serving one block at a time.
 */
export function noteProgress(anchoring: Anchoring, { height, logSize }: Position): void {
  const { trial } = anchoring;
  if (trial === null) return;
  const blocks = height - trial.tip.height + trial.headers;
  const isFar = blocks >= RANGE_BLOCKS_MAX || logSize - trial.tip.logSize >= OUTLINE_IDS_MAX / 2;
  if (isFar || trial.bytes >= RANGE_BYTES / 2 || height >= trial.anchorHeight) anchoring.trial = null;
}
