/**
 * P19: a transaction enters the mempool only after its predecessor, the transaction that its origin accepted before it.
 * A transaction that arrives earlier, or at a full lane, is held here. What a peer says about predecessors is unsigned,
 * so each peer has its own buffer: a lie delays only the liar's copy. Plain data that only these functions change.
 *
 * Only the same peer's copy of the predecessor counts (S16). Another peer's copy may come from a second origin, and then
 * says nothing about the earlier transactions of the first. The successor waits until that copy is final, and is then
 * requested again, because its sender names the nearest transaction that is still pending.
 */
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import { remember } from "@/lib/base/recent";
import type { TxId } from "@/lib/protocol/chain/ids";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { type Added, addToPool, LANE_LIMITS, type LaneId, type Pool } from "./pool";

/** Only peers with held transactions have an entry. */
export type Early = Map<PeerId, Held>;

interface Held {
  readonly arrivals: Map<TxId, Arrival>;
  /** The held transactions by the predecessor that they wait for. */
  readonly successors: Map<TxId, Set<TxId>>;
  /** The held transactions that wait only for room in the lane. */
  readonly ready: Set<TxId>;
  /** The held transactions whose predecessor is final, and that have not been requested again yet. */
  readonly orphans: Set<TxId>;
  bytes: number;
}

export interface Arrival {
  readonly id: TxId;
  readonly tx: Transaction;
  /** The predecessor; null if there is none. */
  readonly after: TxId | null;
  readonly isAfterFinal: boolean;
}

/** P23: with its lane, a peer has as much room here as in its own lane. What is dropped is announced again. */
const HELD_LIMITS = LANE_LIMITS.other;
/** A peer continues one sequence for each of its lanes, fewer than 100. A forgotten tail only makes its successor wait. */
const TAILS_MAX = 128;

/**
 * Adds a transaction that is not final to the mempool, or holds it. Call {@link release} afterwards.
 * @returns `full` if the lane or the buffer has no room for it
 */
export function offer(
  pool: Pool,
  early: Early,
  from: PeerId,
  lane: LaneId,
  arrival: Arrival,
): "added" | "duplicate" | "held" | "full" {
  const { id, after, isAfterFinal } = arrival;
  if (pool.laneOf.has(id)) return "duplicate";
  const mayFollow =
    after === null || (pool.lanes.get(lane)?.tails.get(after) === from && (isAfterFinal || pool.laneOf.has(after)));
  if (!mayFollow) return hold(early, from, arrival, after) ? "held" : "full";
  if (enter(pool, early, from, lane, arrival) === "added") return "added";
  hold(early, from, arrival, null);
  return "full";
}

/** Unless the lane is full, the copies of the transaction are dropped, and its successors from the same peer are ready. */
function enter(pool: Pool, early: Early, from: PeerId, lane: LaneId, { id, tx, after }: Arrival): Added {
  const added = addToPool(pool, lane, id, tx, after);
  if (typeof added === "object") return added;
  if (added === "added") {
    const { tails } = present(pool.lanes.get(lane), "the lane of a new transaction");
    if (after !== null) tails.delete(after);
    remember(tails, id, from, TAILS_MAX);
    const held = early.get(from);
    for (const successor of held?.successors.get(id) ?? []) held?.ready.add(successor);
    held?.successors.delete(id);
  }
  dropCopies(early, id);
  return added;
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
  bytes: 0,
});

/** The peer has lost its mempool, and may accept its transactions again in another order. So nothing continues its old order. */
export function forgetOrder(pool: Pool, early: Early, from: PeerId, lane: LaneId): void {
  early.delete(from);
  const tails = pool.lanes.get(lane)?.tails;
  for (const [id, peer] of tails ?? []) if (peer === from) tails?.delete(id);
}

/** This transaction is final, or can never be: its copies are dropped, and its held successors are orphans. */
export function resolve(early: Early, id: TxId): void {
  for (const held of early.values()) for (const successor of held.successors.get(id) ?? []) held.orphans.add(successor);
  dropCopies(early, id);
}

/** The held transactions to request again, by peer. Each is returned once for each time that it has arrived. */
export function takeOrphans(early: Early): Map<PeerId, TxId[]> {
  const orphans = new Map<PeerId, TxId[]>();
  for (const [peer, held] of early) {
    if (held.orphans.size > 0) orphans.set(peer, [...held.orphans]);
    held.orphans.clear();
  }
  return orphans;
}

function dropCopies(early: Early, id: TxId): void {
  for (const [peer, held] of early) {
    remove(held, id);
    if (held.arrivals.size === 0) early.delete(peer);
  }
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
  if (siblings?.size === 0) held.successors.delete(arrival.after);
}

/** Moves ready transactions into the mempool as far as the lanes have room. Returns their IDs, by peer. */
export function release(pool: Pool, early: Early, laneOf: (peer: PeerId) => LaneId): Map<PeerId, TxId[]> {
  const released = new Map<PeerId, TxId[]>();
  for (const [peer, held] of early) {
    const ids: TxId[] = [];
    // The loop also visits the successors that become ready meanwhile.
    for (const id of held.ready) {
      const arrival = present(held.arrivals.get(id), "a transaction that is ready");
      const added = enter(pool, early, peer, laneOf(peer), arrival);
      if (typeof added === "object") break;
      if (added === "added") ids.push(id);
    }
    if (ids.length > 0) released.set(peer, ids);
  }
  return released;
}

export const isHeld = (early: Early, from: PeerId, id: TxId): boolean => early.get(from)?.arrivals.has(id) ?? false;

/** The predecessor that a held transaction still waits for; null if the transaction waits only for room. */
export function awaitedBy(early: Early, from: PeerId, id: TxId): TxId | null {
  const held = early.get(from);
  return held === undefined || held.ready.has(id) ? null : (held.arrivals.get(id)?.after ?? null);
}

/** The peer's held transactions that wait for this predecessor. */
export function heldAfter(early: Early, from: PeerId, id: TxId): Transaction[] {
  const held = early.get(from);
  return [...(held?.successors.get(id) ?? [])].flatMap((successor) => held?.arrivals.get(successor)?.tx ?? []);
}

/** A proposed block may need the bytes of a held transaction. */
export function heldTx(early: Early, id: TxId): Transaction | undefined {
  for (const { arrivals } of early.values()) {
    const arrival = arrivals.get(id);
    if (arrival !== undefined) return arrival.tx;
  }
  return undefined;
}
