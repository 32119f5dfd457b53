/**
 * P19: a transaction enters the mempool only after its predecessor, the transaction that its origin accepted before it.
 * A transaction that arrives earlier, or at a full lane, is held here. What a peer says about predecessors is unsigned,
 * so each peer has its own buffer: a lie delays only the liar's copy. Plain data that only these functions change.
 */
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { TxId } from "@/lib/protocol/chain/ids";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { addToPool, LANE_LIMITS, type LaneId, type Pool } from "./pool";

/** Only peers with held transactions have an entry. */
export type Early = Map<PeerId, Held>;

interface Held {
  readonly arrivals: Map<TxId, Arrival>;
  /** The held transactions by the predecessor that they wait for. */
  readonly successors: Map<TxId, Set<TxId>>;
  /** The held transactions that wait only for room in the lane. */
  readonly ready: Set<TxId>;
  bytes: number;
}

export interface Arrival {
  readonly id: TxId;
  readonly tx: Transaction;
  /** The predecessor; null if there is none, or if it is final. */
  readonly after: TxId | null;
}

/** P23: with its lane, a peer has as much room here as in its own lane. What is dropped is announced again. */
const HELD_LIMITS = LANE_LIMITS.other;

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
  const { id, tx, after } = arrival;
  if (pool.laneOf.has(id)) return "duplicate";
  if (after !== null && !pool.laneOf.has(after)) return hold(early, from, arrival, after) ? "held" : "full";
  if (addToPool(pool, lane, id, tx, after) !== "added") {
    hold(early, from, arrival, null);
    return "full";
  }
  resolve(early, id);
  return "added";
}

function hold(early: Early, from: PeerId, arrival: Arrival, awaited: TxId | null): boolean {
  const held = early.get(from) ?? { arrivals: new Map(), successors: new Map(), ready: new Set(), bytes: 0 };
  remove(held, arrival.id);
  const bytes = held.bytes + encodedTxBytes(arrival.tx);
  if (held.arrivals.size >= HELD_LIMITS.txs || bytes > HELD_LIMITS.bytes) return false;
  early.set(from, held);
  held.arrivals.set(arrival.id, arrival);
  held.bytes = bytes;
  if (awaited === null) held.ready.add(arrival.id);
  else held.successors.set(awaited, (held.successors.get(awaited) ?? new Set<TxId>()).add(arrival.id));
  return true;
}

/** This transaction is in the mempool or final: its copies are dropped, and its successors are ready. */
export function resolve(early: Early, id: TxId): void {
  for (const [peer, held] of early) {
    for (const successor of held.successors.get(id) ?? []) held.ready.add(successor);
    held.successors.delete(id);
    remove(held, id);
    if (held.arrivals.size === 0) early.delete(peer);
  }
}

function remove(held: Held, id: TxId): void {
  const arrival = held.arrivals.get(id);
  if (arrival === undefined) return;
  held.arrivals.delete(id);
  held.ready.delete(id);
  held.bytes -= encodedTxBytes(arrival.tx);
  if (arrival.after === null) return;
  const siblings = held.successors.get(arrival.after);
  siblings?.delete(id);
  if (siblings?.size === 0) held.successors.delete(arrival.after);
}

/** Moves ready transactions into the mempool as far as the lanes have room. Returns their IDs, by peer. */
export function release(pool: Pool, early: Early, laneOf: (peer: PeerId) => LaneId): Map<PeerId, TxId[]> {
  const released = new Map<PeerId, TxId[]>();
  // A transaction of one peer may be the predecessor of another peer's.
  for (let hasMoved = true; hasMoved; ) {
    hasMoved = false;
    for (const [peer, held] of early) {
      const ids = released.get(peer) ?? [];
      for (const id of held.ready) {
        const { tx, after } = present(held.arrivals.get(id), "a transaction that is ready");
        const added = addToPool(pool, laneOf(peer), id, tx, after);
        if (typeof added === "object") break;
        if (added === "added") ids.push(id);
        resolve(early, id);
        hasMoved = true;
      }
      if (ids.length > 0) released.set(peer, ids);
    }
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
