/**
 * P19: buffers the transactions that cannot enter the mempool yet. The mempool has one queue, called a lane, for each
 * peer. With each transaction, the peer can name a predecessor: the transaction that must come before it. A transaction
 * is buffered here until the same peer has delivered its predecessor, and until the peer's lane has room.
 *
 * No signature covers the predecessor, so a peer can name a false one. Each peer therefore has its own buffer, and a
 * false predecessor delays only that peer's copy. The buffers are plain data that only these functions change.
 *
 * It is not enough that another peer has delivered the predecessor, because that could break submission order (S16).
 * For example, a client submits A, B and C to peer X in that order, and also submits B to peer Y. This node receives C
 * from X, and B from Y. Y never saw A, so its copy of B names no predecessor. If that copy released C from the buffer,
 * C could become final before A. C therefore waits until X has delivered A and B.
 */
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { TxId } from "@/lib/protocol/chain/ids";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { type Added, addToPool, entryOf, LANE_LIMITS, type LaneId, type Pool, pass, type Source } from "./pool";

/** For each peer, the buffer of its transactions that cannot enter the mempool yet. An empty buffer has no entry. */
export type Early = Map<PeerId, Held>;

interface Held {
  readonly arrivals: Map<TxId, Arrival>;
  /** Maps the ID of each awaited transaction to the buffered transactions that must enter the mempool after it. */
  readonly successors: Map<TxId, Set<TxId>>;
  /** The buffered transactions that can enter the mempool as soon as the peer's queue there has room. */
  readonly ready: Set<TxId>;
  /**
   * The buffered transactions that wait for a transaction that is already final. For example, the peer's order is A, B,
   * C, and C waits for B. If B becomes final, C cannot simply enter the mempool, because A may still be pending. The
   * node therefore requests C again, and the peer's response names the transaction that C must now follow.
   */
  readonly orphans: Set<TxId>;
  /**
   * The transactions to request from this peer, although the mempool already has them from another peer. For example,
   * the buffered transaction C must follow B, and only another peer has delivered B. C waits until this peer delivers B
   * too, so B is a gap. Gaps need their own list, because ordinary fetching skips every transaction in the mempool.
   */
  readonly gaps: Set<TxId>;
  bytes: number;
}

export interface Arrival {
  readonly id: TxId;
  readonly tx: Transaction;
  /** The predecessor: the transaction that the sender says must enter the mempool before this one. Null if none. */
  readonly after: TxId | null;
  readonly isAfterFinal: boolean;
  /** True if the sender claims that it has sent the transaction to every validator. */
  readonly toAll?: boolean | undefined;
}

/**
 * P23: the capacity of one peer's buffer, which equals the capacity of the peer's queue in the mempool. A peer accepts
 * twice this amount from its own clients (`LANE_LIMITS.own`), so the buffer and the queue together can hold everything
 * that those clients have submitted. A transaction that does not fit is dropped, and the peer announces it again later.
 */
const HELD_LIMITS = LANE_LIMITS.other;
/**
 * The size limits of one request for gaps (`Held.gaps`). For example, peer X says that C must follow B, but the mempool
 * has B only from peer Y. B is then a gap: the node requests B from X too, and C waits until B arrives.
 */
const GAP_LIMITS = { txs: 1_024, bytes: 256 * 1024 } as const;

/**
 * Adds a peer's pending transaction to the peer's lane. If the transaction cannot enter yet, buffers it instead. Call
 * {@link release} afterwards, because other buffered transactions may have waited for this one.
 * @returns `held` if the transaction waits in the buffer for an earlier transaction, or `full` if the lane or the
 *   buffer has no room for it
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
 * Handles a transaction that is already final when a peer delivers it. The transaction does not enter the mempool, but
 * the delivery is recorded, so that the peer's later transactions stop waiting for it. Does nothing if the peer has yet
 * to deliver the transaction that must come before this one (`arrival.after`).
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

/**
 * Marks the buffered transactions that waited for `id` as ready to enter the mempool. Call this function once the peer
 * has delivered both `id` and the transactions that must come before `id`.
 */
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
 * Records `id` as a gap, which the node must request from the peer `from`. `id` is a gap if both conditions hold:
 * - A transaction in this peer's buffer waits for the peer to deliver `id`.
 * - The mempool has `id`, but not from this peer.
 */
export function noteGap(pool: Pool, early: Early, from: PeerId, id: TxId): void {
  const held = early.get(from);
  if (held?.successors.has(id) && !held.arrivals.has(id) && pool.laneOf.has(id)) held.gaps.add(id);
}

/**
 * Removes and returns the gaps, which are the transactions to request from this peer although the mempool has them from
 * other peers. The peer's buffered transactions wait until the peer itself has delivered the gaps.
 *
 * The result also includes the transactions that precede each gap in the mempool. They often turn out to be gaps too,
 * and requesting them now saves round trips.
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
 * Drops a peer's buffer, and forgets which transactions the peer has delivered. Call this function when the peer has
 * lost its mempool. Clients may then resubmit the same transactions to the peer in a different order, so the order of
 * the peer's earlier deliveries no longer holds.
 */
export function forgetOrder(pool: Pool, early: Early, from: PeerId, lane: LaneId): void {
  early.delete(from);
  const into = pool.lanes.get(lane);
  into?.passed.clear();
  for (const entry of into?.queue.values() ?? []) if (entry.from === from) entry.from = null;
}

/**
 * Removes a transaction from every peer's buffer. Call this function when the transaction is final or can never become
 * final. The transactions that waited for it become orphans, which the node requests again ({@link takeOrphans}).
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
 * Returns the orphans of each peer. An orphan is a buffered transaction that waits for a transaction that is already
 * final. The caller requests each orphan from the peer again, to learn which pending transaction (if any) the orphan
 * must now follow. Each orphan is returned only once, unless it arrives again.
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
 * Moves each peer's ready transactions from its buffer into its lane, until the lane is full. A transaction is ready if
 * it no longer waits for an earlier one. Returns, for each peer, the moved transactions that are new to the mempool.
 */
export function release(pool: Pool, early: Early, laneOf: (peer: PeerId) => LaneId): Map<PeerId, Arrival[]> {
  const released = new Map<PeerId, Arrival[]>();
  for (const [peer, held] of early) {
    const entered: Arrival[] = [];
    // `enter` adds the transactions that waited for `id` to `held.ready`, so this loop visits them too.
    for (const id of held.ready) {
      const arrival = present(held.arrivals.get(id), "a transaction that is ready");
      const { after } = arrival;
      // Make the transaction wait again if its predecessor is pending but not in the peer's lane. That can happen
      // because a peer gets a different lane when it joins or leaves the validator set.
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

/**
 * Returns the ID of the earlier transaction for which `id` waits in the peer's buffer. Returns null if `id` waits only
 * for room in the mempool, or is not in the buffer.
 */
export function awaitedBy(early: Early, from: PeerId, id: TxId): TxId | null {
  const held = early.get(from);
  return held === undefined || held.ready.has(id) ? null : (held.arrivals.get(id)?.after ?? null);
}

/**
 * Looks up a transaction in all peers' buffers. A proposed block may list a transaction that is still buffered here.
 */
export function heldTx(early: Early, id: TxId): Transaction | undefined {
  for (const { arrivals } of early.values()) {
    const arrival = arrivals.get(id);
    if (arrival !== undefined) return arrival.tx;
  }
  return undefined;
}
