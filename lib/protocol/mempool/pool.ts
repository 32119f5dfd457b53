/**
 * P19: the mempool. Transactions wait in lanes: one for those submitted here, one for each seat that delivers some, and
 * one for each link to an observer. Each validator also has a lane for its answers to envelopes (P38). A full lane refuses new ones; accepted ones are removed only when they are final. The pool is
 * plain data that only these functions change. A transaction is in one lane at most.
 *
 * Order: a transaction enters the lane that its predecessor has entered (early.ts), and a block takes a lane from its
 * front. This node passes the order of its lanes on: as the predecessor, it names the previous transaction of the lane.
 */
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { CHANGES_NAMESPACE } from "@/lib/protocol/chain/seatChange";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";

export type LaneId = "own" | GuestLane | AnswerLane | `seat ${Seat}`;
export type AnswerLane = `answers ${PublicKey}`;
export type GuestLane = `guest ${number}`;

/** One for each peer without a seat that a tab serves (lib/network/links/topology.ts), so that none can fill another's. */
const GUEST_LANES = 24;

/** Of a neighbour, what decides where the transactions wait that it brings. */
interface Bringer {
  readonly seat: Seat | null;
  /** Its lane as long as it has no seat. */
  readonly guestLane: GuestLane;
}

/** Transactions of whoever has left meanwhile wait with those of the first observer. */
export const laneOf = (peer: Bringer | undefined): Exclude<LaneId, "own"> =>
  peer === undefined ? "guest 0" : peer.seat === null ? peer.guestLane : `seat ${peer.seat}`;

/**
 * The first lane that no other observer has, with all that waits there: an accepted transaction outlives the link that
 * brought it.
 */
export function freeGuestLane(others: Iterable<Bringer>): GuestLane {
  const taken = new Set(Array.from(others, laneOf));
  for (let place = 0; place < GUEST_LANES; place++) if (!taken.has(`guest ${place}`)) return `guest ${place}`;
  return "guest 0";
}

const isGuest = (lane: LaneId): lane is GuestLane => lane.startsWith("guest ");
const isOfAnswers = (lane: LaneId): lane is AnswerLane => lane.startsWith("answers ");

export interface Pooled {
  readonly id: TxId;
  readonly tx: Transaction;
  readonly bytes: number;
  /** Counts up in the order in which transactions enter their lanes. */
  readonly arrival: number;
  /** The predecessor that the delivering peer named. It leaves the lane if a client submits it here too. */
  readonly after: TxId | null;
  /** Its neighbours among the ordered transactions of its lane. Both are null if it is not part of the order. */
  previous: TxId | null;
  next: TxId | null;
  /** True if this node has sent it to a peer in the order of another origin. */
  isRelayed: boolean;
}

export interface Pool {
  readonly lanes: Map<LaneId, Lane>;
  readonly laneOf: Map<TxId, LaneId>;
  /** Own submissions that are being stored. They are not proposed or announced yet, because storing may still fail. */
  readonly unwritten: Map<TxId, Unwritten>;
  arrivals: number;
}

interface Unwritten {
  /** Where it was before it was submitted here; null if it is new. */
  readonly before: { readonly lane: LaneId; readonly entry: Pooled } | null;
  /** Writes under way, since the same bytes can be submitted again; one that succeeds is enough. */
  writes: number;
}

/** A Map keeps insertion order, so it is a queue with removal from the middle. */
interface Lane {
  readonly queue: Map<TxId, Pooled>;
  bytes: number;
  /** The newest of the ordered transactions in the queue. */
  last: TxId | null;
  /** The transactions that a successor may follow into this lane, each with the peer that delivered it (early.ts). */
  readonly tails: Map<TxId, PeerId>;
}

const MIB = 1024 * 1024;
/** Own submissions have a lane of their own, so that peers cannot fill up their space (P23). */
export const LANE_LIMITS = {
  own: { txs: 32_768, bytes: 16 * MIB },
  other: { txs: 16_384, bytes: 8 * MIB },
} as const;

export const createPool = (): Pool => ({
  lanes: new Map(),
  laneOf: new Map(),
  unwritten: new Map(),
  arrivals: 0,
});

export type Added = "added" | "duplicate" | Rejection;

/** How many more transactions of average size fit into the lane of a peer, so that no others need to be fetched. */
export function roomIn({ lanes }: Pool, lane: Exclude<LaneId, "own">): number {
  const { queue, bytes } = lanes.get(lane) ?? { queue: new Map(), bytes: 0 };
  const { txs, bytes: bytesMax } = LANE_LIMITS.other;
  const byBytes = queue.size === 0 ? txs : Math.floor(((bytesMax - bytes) * queue.size) / bytes);
  return Math.min(txs - queue.size, byBytes);
}

/** Appends a transaction to a lane. One that a peer delivered moves to the own lane when it is submitted here. */
export function addToPool(pool: Pool, lane: LaneId, id: TxId, tx: Transaction, after: TxId | null = null): Added {
  const held = pool.laneOf.get(id);
  if (held !== undefined && (held === "own" || lane !== "own")) return "duplicate";
  const into = laneIn(pool, lane);
  const bytes = encodedTxBytes(tx);
  const limit = lane === "own" ? LANE_LIMITS.own : LANE_LIMITS.other;
  if (into.queue.size >= limit.txs || into.bytes + bytes > limit.bytes)
    return reject(
      "pool-full",
      `got a transaction for a full lane (${lane}), want fewer than ${limit.txs} and ${limit.bytes} bytes waiting`,
    );
  const isRelayed = held !== undefined && entryOf(pool, id)?.isRelayed === true;
  if (held !== undefined) drop(pool, id);
  const entry = { id, tx, bytes, arrival: pool.arrivals++, after, previous: null, next: null, isRelayed };
  into.queue.set(id, entry);
  link(into, lane, entry);
  into.bytes += bytes;
  pool.laneOf.set(id, lane);
  return held === undefined ? "added" : "duplicate";
}

/**
 * Appends an entry to the order of its lane. Answers have no order (P38), and a change of the validator set goes first in
 * its block (P29). An own transaction that this node has relayed is no predecessor either: a peer that has only the
 * relayed copy would let the successor overtake the earlier own transactions.
 */
function link(into: Lane, lane: LaneId, entry: Pooled): void {
  if (isOfAnswers(lane) || entry.tx.namespace === CHANGES_NAMESPACE || (lane === "own" && entry.isRelayed)) return;
  entry.previous = into.last;
  entry.next = null;
  if (into.last !== null) queued(into, into.last).next = entry.id;
  into.last = entry.id;
}

const queued = ({ queue }: Lane, id: TxId): Pooled => present(queue.get(id), "a transaction of the lane");

/** Adds a submission that is being stored. It is not proposed before {@link confirm}; {@link withdraw} removes it. */
export function submitToPool(pool: Pool, id: TxId, tx: Transaction): Added {
  const [lane, entry] = [pool.laneOf.get(id), entryOf(pool, id)];
  const before = lane === undefined || entry === undefined ? null : { lane, entry };
  const added = addToPool(pool, "own", id, tx);
  if (typeof added === "object") return added;
  const unwritten = pool.unwritten.get(id);
  if (unwritten !== undefined) unwritten.writes++;
  else if (lane !== "own") pool.unwritten.set(id, { before, writes: 1 });
  return lane === "own" ? "duplicate" : "added";
}

/** The submission is stored. True the first time, unless it has become final meanwhile. */
export const confirm = (pool: Pool, id: TxId): boolean => pool.unwritten.delete(id);

/** The submission could not be stored: puts the transaction back into the lane it was in before, if any. */
export function withdraw(pool: Pool, id: TxId): void {
  const unwritten = pool.unwritten.get(id);
  if (unwritten === undefined || --unwritten.writes > 0) return;
  drop(pool, id);
  if (unwritten.before === null) return;
  const { lane, entry } = unwritten.before;
  if (addToPool(pool, lane, id, entry.tx) !== "added") return;
  // Back to its former place: behind its own successors it would block the lane.
  const into = laneIn(pool, lane);
  const entries = [...into.queue.set(id, entry).values()].sort((a, b) => a.arrival - b.arrival);
  into.queue.clear();
  into.last = null;
  for (const each of entries) {
    into.queue.set(each.id, each);
    link(into, lane, each);
  }
}

/** Removes final transactions; unknown ids are ignored. */
export function removeFromPool(pool: Pool, ids: Iterable<TxId>): void {
  for (const id of ids) drop(pool, id);
}

function entryOf(pool: Pool, id: TxId): Pooled | undefined {
  const lane = pool.laneOf.get(id);
  return lane === undefined ? undefined : pool.lanes.get(lane)?.queue.get(id);
}

/** The predecessor with which this node sends a transaction: null if none is pending, undefined if it is not in the pool. */
export function predecessorToSend(pool: Pool, id: TxId): TxId | null | undefined {
  const entry = entryOf(pool, id);
  if (entry !== undefined && !isOwn(pool, id)) entry.isRelayed = true;
  return entry?.previous;
}

export const pooledTx = (pool: Pool, id: TxId): Transaction | undefined => entryOf(pool, id)?.tx;

/** How many may be proposed. */
export const poolSize = (pool: Pool): number => pool.laneOf.size - pool.unwritten.size;

export const poolBytes = ({ lanes }: Pool): number =>
  Array.from(lanes.values()).reduce((sum, { bytes }) => sum + bytes, 0);

export const isOwn = (pool: Pool, id: TxId): boolean => pool.laneOf.get(id) === "own";

export const ownSize = (pool: Pool): number => (pool.lanes.get("own")?.queue.size ?? 0) - pool.unwritten.size;

export const ownBytes = (pool: Pool): number => pool.lanes.get("own")?.bytes ?? 0;

export const ownIds = (pool: Pool): TxId[] =>
  [...(pool.lanes.get("own")?.queue.keys() ?? [])].filter((id) => !pool.unwritten.has(id));

/** Of those that observers have brought, the ids. */
export const guestIds = ({ lanes }: Pool): TxId[] =>
  [...lanes].flatMap(([lane, { queue }]) => (isGuest(lane) ? [...queue.keys()] : []));

/** The waiting answers of each validator, oldest first. */
export const answerQueues = ({ lanes }: Pool): ReadonlyMap<TxId, Pooled>[] =>
  [...lanes].flatMap(([lane, { queue }]) => (isOfAnswers(lane) && queue.size > 0 ? [queue] : []));

interface Limits {
  readonly txs: number;
  readonly bytes: number;
  /** A further limit for one kind of transaction. */
  readonly capped?: { readonly max: number; readonly has: (tx: Transaction) => boolean } | undefined;
}

/** If answers alone would fill the blocks, the other lanes go first in one of this many blocks. */
const ANSWERS_LAST_EVERY = 4;

/**
 * Selects the transactions of a new block: round-robin over the turns, first in first out within each lane, until a limit
 * is reached. They stay in the pool, since the round may fail. A transaction that does not fit ends its lane, so that the
 * order within a lane is kept. A lane misses its turn while the predecessor of its next transaction waits in another lane.
 * `rotation` selects who is first; it should change from block to block for fairness. The answer lanes have the
 * first turns, but only one turn each like any lane, so a faulty validator's lane crowds out no other.
 */
export function takeFromPool(pool: Pool, limits: Limits, rotation: number): Pooled[] {
  const rare = Math.floor(rotation / ANSWERS_LAST_EVERY);
  const answerTurns = (): Turn[] =>
    rotated(answerQueues(pool), rotation - rare).map((queue) => [{ rest: queue.values(), head: undefined }]);
  const first = answerTurns();
  const mayStarve = first.length > 0 && rotation % ANSWERS_LAST_EVERY === 0;
  const taken = takeInTurns(pool, limits, [...first, ...turnsOf(pool, rotation)]);
  if (!mayStarve || !taken.every(({ id }) => isOfAnswers(pool.laneOf.get(id) ?? "own"))) return taken;
  return takeInTurns(pool, limits, [...turnsOf(pool, rare), ...answerTurns()]);
}

function takeInTurns(pool: Pool, limits: Limits, turns: Turn[]): Pooled[] {
  const { capped } = limits;
  const taken = new Map<TxId, Pooled>();
  const mayFollow = (next: Pooled): boolean =>
    next.after === null || taken.has(next.after) || !waitsFor(pool, next, next.after);
  let room = limits.bytes;
  let cappedRoom = capped?.max ?? 0;
  const fits = (next: Pooled): boolean => next.bytes <= room && (cappedRoom > 0 || !capped?.has(next.tx));
  let open = turns;
  for (let before = -1; taken.size > before; open = open.filter((turn) => turn.length > 0)) {
    before = taken.size;
    for (const turn of open) {
      const next = taken.size < limits.txs ? takeTurn(pool, turn, fits, mayFollow) : undefined;
      if (next === undefined) continue;
      taken.set(next.id, next);
      room -= next.bytes;
      if (capped?.has(next.tx)) cappedRoom--;
    }
  }
  return [...taken.values()];
}

/**
 * True if `next` must be ordered after this pending transaction. A predecessor can be behind its successor in the mempool:
 * after a failed write, or if the predecessor was final and is submitted again after the window (P20). Waiting would then
 * block the lane. So a transaction waits only for an earlier arrival, or for the own lane, which waits for no other lane.
 */
function waitsFor(pool: Pool, next: Pooled, predecessor: TxId): boolean {
  const entry = entryOf(pool, predecessor);
  return entry !== undefined && (entry.arrival < next.arrival || (isOwn(pool, predecessor) && !isOwn(pool, next.id)));
}

/** Lanes that take turns with each other, the next one first. */
type Turn = { readonly rest: Iterator<Pooled, undefined>; head: Pooled | undefined }[];

/** One turn for each lane, but a common one for all observers: many of them shall not outweigh the seats. */
function turnsOf({ lanes }: Pool, rotation: number): Turn[] {
  const turns = new Map<LaneId | "guests", Turn>();
  for (const [lane, { queue }] of lanes) {
    if (queue.size === 0 || isOfAnswers(lane)) continue;
    const key = isGuest(lane) ? "guests" : lane;
    const turn = turns.get(key) ?? [];
    turns.set(key, turn);
    turn.push({ rest: queue.values(), head: undefined });
  }
  return rotated([...turns.values()], rotation).map((turn) => rotated(turn, rotation));
}

const rotated = <T>(list: readonly T[], by: number): T[] =>
  list.length === 0 ? [] : [...list.slice(by % list.length), ...list.slice(0, by % list.length)];

/** The next transaction of a turn that fits. Lanes without one drop out. */
function takeTurn(
  pool: Pool,
  turn: Turn,
  fits: (next: Pooled) => boolean,
  mayFollow: (next: Pooled) => boolean,
): Pooled | undefined {
  for (let left = turn.length; left > 0; left--) {
    const lane = present(turn.shift(), "a lane of the turn");
    let next = lane.head ?? lane.rest.next().value;
    while (next !== undefined && pool.unwritten.has(next.id)) next = lane.rest.next().value;
    if (next === undefined || !fits(next)) continue;
    turn.push(lane);
    lane.head = mayFollow(next) ? undefined : next;
    if (lane.head === undefined) return next;
  }
  return undefined;
}

function laneIn(pool: Pool, id: LaneId): Lane {
  const lane = pool.lanes.get(id) ?? { queue: new Map(), bytes: 0, last: null, tails: new Map() };
  pool.lanes.set(id, lane);
  return lane;
}

function drop(pool: Pool, id: TxId): void {
  const laneId = pool.laneOf.get(id);
  if (laneId === undefined) return;
  const lane = laneIn(pool, laneId);
  const { bytes, previous, next } = queued(lane, id);
  // A transaction that two origins share can leave from the middle. Its successor then follows its predecessor.
  if (previous !== null) queued(lane, previous).next = next;
  if (next !== null) queued(lane, next).previous = previous;
  if (lane.last === id) lane.last = previous;
  lane.bytes -= bytes;
  lane.queue.delete(id);
  pool.laneOf.delete(id);
  pool.unwritten.delete(id);
}
