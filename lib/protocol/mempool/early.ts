/**
 * P19: buffers the transactions that cannot enter the mempool yet. The mempool has one queue, called a lane, for each
 * sender. A sender can name a predecessor for each transaction, which is the transaction that must come before it. A
 * transaction enters the lane once the same link has delivered its predecessor to that lane. A transaction that arrives
 * before its predecessor, or at a full lane, is held here.
 *
 * No signature covers the predecessor, so a peer can name a false one. Each peer therefore has its own buffer, and a
 * false predecessor delays only that peer's copy. The buffers are plain data that only these functions change.
 *
 * A predecessor that another link has delivered does not count (S16). For example, node X accepts A, B and C in that
 * order, and B is also submitted to node Y. If B arrives from Y, C must still wait, because A may not have arrived.
 */
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { TxId } from "@/lib/protocol/chain/ids";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { type Added, addToPool, entryOf, LANE_LIMITS, type LaneId, type Pool, pass, type Source } from "./pool";

/** The buffer of each peer. Only peers with held transactions have an entry. */
export type Early = Map<PeerId, Held>;

interface Held {
  readonly arrivals: Map<TxId, Arrival>;
  /** For each awaited predecessor, the held transactions that wait for it. */
  readonly successors: Map<TxId, Set<TxId>>;
  /** The held transactions that wait only for room in the lane. */
  readonly ready: Set<TxId>;
  /**
   * The held transactions whose predecessor has become final. The predecessor may have become final ahead of an even
   * earlier transaction, which must still come first. The node therefore requests these transactions again, to learn
   * their current predecessors.
   */
  readonly orphans: Set<TxId>;
  /**
   * The gaps. A gap is a predecessor that the mempool has received from another peer, but not yet from this peer. Its
   * held successors cannot enter the lane until this peer delivers it too. Gaps are tracked here, because the fetcher
   * does not request transactions that the mempool already has.
   */
  readonly gaps: Set<TxId>;
  bytes: number;
}

export interface Arrival {
  readonly id: TxId;
  readonly tx: Transaction;
  /** The ID of the transaction's predecessor, which must enter the lane first; null if there is none. */
  readonly after: TxId | null;
  readonly isAfterFinal: boolean;
  /** True if the sender claims that it has sent the transaction to every validator. */
  readonly toAll?: boolean | undefined;
}

/**
 * P23: the capacity of the buffer for one peer, which equals the capacity of the mempool's lane for that peer. Buffer
 * and lane together are as large as the queue in which the peer keeps its own clients' transactions
 * (`LANE_LIMITS.own`), so this node has room for that whole queue. If a transaction does not fit, it is dropped, and
 * the peer announces it again.
 */
const HELD_LIMITS = LANE_LIMITS.other;
/**
 * The size limits of one request for gaps. A gap is a predecessor that this node already has from another peer, but
 * must also receive from the peer that named it.
 */
const GAP_LIMITS = { txs: 1_024, bytes: 256 * 1024 } as const;

/**
 * Adds a transaction that is not final to the mempool. If the transaction cannot enter its lane yet, holds it in the
 * peer's buffer. Afterwards, call {@link release} to move any unblocked transactions into their lanes.
 * @returns `full` if the lane or the buffer has no room for the transaction
 */
export function offer(
  pool: Pool,
  early: Early,
  from: PeerId,
  lane: LaneId,
  arrival: Arrival,
): "added" | "duplicate" | "held" | "full" {
  const { id, after } = arrival;
  if (pool.lanes.get(lane)?.queue.get(id)?.from === from) return "duplicate";
  if (!mayFollow(pool, from, lane, arrival)) {
    if (!hold(early, from, arrival, after)) return "full";
    if (after !== null) noteGap(pool, early, from, after);
    return "held";
  }
  const added = enter(pool, early, from, lane, arrival);
  if (typeof added !== "object") return added;
  hold(early, from, arrival, null);
  return "full";
}

export function mayFollow({ lanes }: Pool, from: PeerId, laneId: LaneId, { after, isAfterFinal }: Arrival): boolean {
  if (after === null) return true;
  const lane = lanes.get(laneId);
  return lane?.queue.get(after)?.from === from || (isAfterFinal && lane?.passed.get(after)?.from === from);
}

/**
 * Handles a transaction that is already final when it arrives. The transaction does not enter the lane. But its held
 * successors may now enter, provided that the transaction itself arrived in order: either it has no predecessor, or the
 * same peer has delivered that predecessor.
 */
export function offerFinal(pool: Pool, early: Early, from: PeerId, lane: LaneId, arrival: Arrival): void {
  if (!mayFollow(pool, from, lane, arrival)) return;
  pass(pool, lane, arrival.id, sourceOf(pool, from, lane, arrival));
  wake(early, from, arrival.id);
}

function enter(pool: Pool, early: Early, from: PeerId, lane: LaneId, arrival: Arrival): Added {
  const { id, tx } = arrival;
  const added = addToPool(pool, lane, id, tx, sourceOf(pool, from, lane, arrival));
  if (typeof added === "object" || early.size === 0) return added;
  wake(early, from, id);
  if (added === "added") for (const peer of early.keys()) noteGap(pool, early, peer, id);
  return added;
}

function sourceOf({ lanes }: Pool, from: PeerId, laneId: LaneId, { id, after }: Arrival): Source {
  const lane = lanes.get(laneId);
  return { from, chain: after === null ? id : ((lane?.queue.get(after) ?? lane?.passed.get(after))?.chain ?? null) };
}

/** Call when the peer has delivered `id` in order. Marks the held transactions that waited for `id` as ready. */
function wake(early: Early, from: PeerId, id: TxId): void {
  const held = early.get(from);
  if (held === undefined) return;
  for (const successor of held.successors.get(id) ?? []) held.ready.add(successor);
  held.successors.delete(id);
  held.gaps.delete(id);
  remove(held, id);
  if (held.arrivals.size === 0) early.delete(from);
}

/**
 * Records `id` as a gap, a predecessor that this node must request from the peer `from`. Two conditions must hold: a
 * transaction in that peer's buffer waits for `id`, and the mempool has `id` only from other peers. See
 * {@link takeGaps}.
 */
export function noteGap(pool: Pool, early: Early, from: PeerId, id: TxId): void {
  const held = early.get(from);
  if (held?.successors.has(id) && !held.arrivals.has(id) && pool.laneOf.has(id)) held.gaps.add(id);
}

/**
 * Removes and returns the gaps to request from a peer (see `Held.gaps`). When a gap arrives, its own predecessor often
 * turns out to be a gap too. To save round trips, the result therefore also includes the transactions that precede each
 * gap in the mempool.
 */
export function takeGaps(pool: Pool, early: Early, from: PeerId, lane: LaneId): TxId[] {
  const gaps = early.get(from)?.gaps ?? new Set();
  const ids = new Set<TxId>();
  const isMissing = (id: TxId): boolean =>
    !ids.has(id) && !isHeld(early, from, id) && pool.lanes.get(lane)?.queue.get(id)?.from !== from;
  let bytes = 0;
  const hasRoom = (): boolean => ids.size < GAP_LIMITS.txs && bytes < GAP_LIMITS.bytes;
  for (const gap of gaps) {
    if (!hasRoom()) break;
    gaps.delete(gap);
    let entry = entryOf(pool, gap);
    while (entry !== undefined && isMissing(entry.id) && hasRoom()) {
      ids.add(entry.id);
      bytes += entry.bytes;
      entry = entry.previous === null ? undefined : entryOf(pool, entry.previous);
    }
  }
  return [...ids].reverse();
}

function hold(early: Early, from: PeerId, arrival: Arrival, awaited: TxId | null): boolean {
  const held = early.get(from) ?? createHeld();
  remove(held, arrival.id);
  const bytes = held.bytes + encodedTxBytes(arrival.tx);
  if (held.arrivals.size >= HELD_LIMITS.txs || bytes > HELD_LIMITS.bytes) return false;
  early.set(from, held);
  held.arrivals.set(arrival.id, arrival);
  held.bytes = bytes;
  if (awaited === null) held.ready.add(arrival.id);
  else held.successors.set(awaited, (held.successors.get(awaited) ?? new Set<TxId>()).add(arrival.id));
  if (awaited !== null && arrival.isAfterFinal) held.orphans.add(arrival.id);
  return true;
}

const createHeld = (): Held => ({
  arrivals: new Map(),
  successors: new Map(),
  ready: new Set(),
  orphans: new Set(),
  gaps: new Set(),
  bytes: 0,
});

/**
 * Drops a peer's buffer and forgets which transactions its link has delivered. Called when the peer has lost its
 * mempool. The peer may then accept the same transactions again in a different order, so a transaction that it
 * delivered earlier must no longer count as a delivered predecessor.
 */
export function forgetOrder(pool: Pool, early: Early, from: PeerId, lane: LaneId): void {
  early.delete(from);
  const into = pool.lanes.get(lane);
  into?.passed.clear();
  for (const entry of into?.queue.values() ?? []) if (entry.from === from) entry.from = null;
}

/**
 * Call when a transaction is final or can never become final. Removes the transaction from every peer's buffer. Held
 * transactions that name it as their predecessor are marked as orphans, so that the node requests them again.
 */
export function resolve(early: Early, id: TxId): void {
  if (early.size === 0) return;
  for (const [peer, held] of early) {
    for (const successor of held.successors.get(id) ?? []) held.orphans.add(successor);
    remove(held, id);
    if (held.arrivals.size === 0) early.delete(peer);
  }
}

/**
 * Returns the orphans (held transactions whose predecessor is final) by peer, so that the caller requests them again.
 * An orphan is returned only once, unless it arrives again.
 */
export function takeOrphans(early: Early): Map<PeerId, TxId[]> {
  const orphans = new Map<PeerId, TxId[]>();
  for (const [peer, held] of early) {
    if (held.orphans.size > 0) orphans.set(peer, [...held.orphans]);
    held.orphans.clear();
  }
  return orphans;
}

function remove(held: Held, id: TxId): void {
  const arrival = held.arrivals.get(id);
  if (arrival === undefined) return;
  held.arrivals.delete(id);
  held.ready.delete(id);
  held.orphans.delete(id);
  held.bytes -= encodedTxBytes(arrival.tx);
  if (arrival.after === null) return;
  const siblings = held.successors.get(arrival.after);
  siblings?.delete(id);
  if (siblings?.size !== 0) return;
  held.successors.delete(arrival.after);
  held.gaps.delete(arrival.after);
}

/**
 * Moves the held transactions that no longer wait for a predecessor into their lanes, as far as the lanes have room.
 * Returns, by peer, those that are new to the mempool.
 */
export function release(pool: Pool, early: Early, laneOf: (peer: PeerId) => LaneId): Map<PeerId, Arrival[]> {
  const released = new Map<PeerId, Arrival[]>();
  for (const [peer, held] of early) {
    const entered: Arrival[] = [];
    // The loop also visits the successors that become ready meanwhile.
    for (const id of held.ready) {
      const arrival = present(held.arrivals.get(id), "a transaction that is ready");
      const { after } = arrival;
      // If the peer has gained or lost a seat in the meantime, its lane has changed, and the new lane may lack the
      // predecessor.
      if (after !== null && pool.laneOf.has(after) && !mayFollow(pool, peer, laneOf(peer), arrival)) {
        offer(pool, early, peer, laneOf(peer), arrival);
        continue;
      }
      const added = enter(pool, early, peer, laneOf(peer), arrival);
      if (typeof added === "object") break;
      if (added === "added") entered.push(arrival);
    }
    if (entered.length > 0) released.set(peer, entered);
  }
  return released;
}

export const isHeld = (early: Early, from: PeerId, id: TxId): boolean => early.get(from)?.arrivals.has(id) ?? false;

/** The predecessor that a held transaction still waits for; null if the transaction waits only for room. */
export function awaitedBy(early: Early, from: PeerId, id: TxId): TxId | null {
  const held = early.get(from);
  return held === undefined || held.ready.has(id) ? null : (held.arrivals.get(id)?.after ?? null);
}

/** Looks up a transaction in the buffers of all peers, because a proposed block may list a held transaction. */
export function heldTx(early: Early, id: TxId): Transaction | undefined {
  for (const { arrivals } of early.values()) {
    const arrival = arrivals.get(id);
    if (arrival !== undefined) return arrival.tx;
  }
  return undefined;
}
