/**
 * P19: the mempool. Transactions wait in queues called lanes: one for local submissions, one for each validator that
 * delivers transactions, and one for each link to an observer. Each validator also has a lane for its answers, the
 * transactions that publish its decryption shares for sealed transactions (P38). A full lane rejects new transactions,
 * and never evicts an accepted transaction to make room. The pool is plain data that only these functions change.
 *
 * Order (S16): each lane holds its transactions in the order in which its sender sent them (early.ts). A transaction
 * that several senders have delivered is therefore in each sender's lane. A proposer takes transactions from the front
 * of every lane, and no lane waits for another.
 */
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import { remember } from "@/lib/base/recent";
import type { PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { CHANGES_NAMESPACE } from "@/lib/protocol/chain/seatChange";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";

/**
 * Identifies a lane, which is one queue of the mempool.
 * - `own` holds local submissions.
 * - A `guest` lane holds an observer's transactions.
 * - A `seat` lane holds a validator's transactions, and an `answers` lane holds its decryption shares. Both names
 *   contain the validator's signing key, so that the seat's next holder does not inherit the lanes.
 */
export type LaneId = "own" | GuestLane | AnswerLane | `seat ${string}`;
export type AnswerLane = `answers ${PublicKey}`;
export type GuestLane = `guest ${number}`;

/**
 * The number of lanes for observers: one for each observer that a node serves (lib/network/links/topology.ts), so that
 * no observer can fill another's lane.
 */
const GUEST_LANES = 24;

/** The fields of a peer that determine which lane its transactions enter. */
interface Bringer {
  readonly seat: Seat | null;
  readonly key: PublicKey | null;
  /** The lane (mempool queue) for the peer's transactions while the peer is an observer. */
  readonly guestLane: GuestLane;
}

/**
 * Returns the lane (mempool queue) that a peer's transactions enter. A peer that has disconnected (`peer` is undefined)
 * has no lane of its own, so its transactions enter the first observer lane.
 */
export const laneOf = (peer: Bringer | undefined): Exclude<LaneId, "own"> =>
  peer === undefined ? "guest 0" : peer.seat === null ? peer.guestLane : `seat ${peer.key}`;

/**
 * Chooses the lane for a new observer: the first lane that no other observer uses. The chosen lane may still hold a
 * former observer's transactions, because they stay in the pool after that observer's link has closed.
 */
export function freeGuestLane(others: Iterable<Bringer>): GuestLane {
  const taken = new Set(Array.from(others, laneOf));
  for (let place = 0; place < GUEST_LANES; place++) if (!taken.has(`guest ${place}`)) return `guest ${place}`;
  return "guest 0";
}

export const isGuest = (lane: LaneId): lane is GuestLane => lane.startsWith("guest ");
export const isOfAnswers = (lane: LaneId): lane is AnswerLane => lane.startsWith("answers ");

/** Which peer delivered a transaction to a lane, and which earlier transactions it must follow. */
export interface Source {
  /**
   * The peer that delivered the transaction. A peer can make a later transaction follow this one only if `from` is that
   * peer. Null for a local submission, for example, or if the peer has since lost its mempool.
   */
  from: PeerId | null;
  /**
   * Identifies the ordered sequence to which this transaction belongs, by the ID of the sequence's first transaction.
   * For example, if a peer says that A, B and C must stay in that order, the value is A for all three. Null if the
   * sequence is unknown. A proposer then assumes that this transaction must follow every earlier transaction in the
   * lane.
   */
  chain: TxId | null;
}

const NO_SOURCE: Readonly<Source> = { from: null, chain: null };

export interface Pooled extends Source {
  readonly id: TxId;
  readonly tx: Transaction;
  readonly bytes: number;
  /**
   * This transaction's neighbours in the lane, as a doubly linked list. The list leaves out decryption shares and
   * validator set changes, which need not keep their order (`isOrdered`). For those, both fields are null.
   */
  previous: TxId | null;
  next: TxId | null;
  /** The number of transactions that entered the lane before this one. */
  readonly position: number;
  /**
   * True once this node has told a peer the transaction's place in this lane: what it follows, or what follows it.
   * {@link sendingLane} then keeps choosing this lane, so that all peers learn the same order.
   */
  isSent: boolean;
  /** When this node first tried to forward the transaction to its peers, on the monotonic clock. */
  forwardedAtMs?: number | undefined;
  /**
   * True if the transaction was already in another lane when it entered this lane. Its size counts only towards the
   * other lane's byte limit.
   */
  readonly isCopy: boolean;
}

export interface Pool {
  readonly lanes: Map<LaneId, Lane>;
  /** The primary lane of each transaction: `own` for a local submission, otherwise the first lane that it entered. */
  readonly laneOf: Map<TxId, LaneId>;
  /** For a transaction that several senders have delivered: the lanes that hold it besides `laneOf`, oldest first. */
  readonly copies: Map<TxId, readonly LaneId[]>;
  /**
   * The local submissions that are being written to the store, and so are not proposed or announced yet. The value is
   * the number of writes in progress, because the same bytes can be submitted again. One successful write is enough.
   */
  readonly unwritten: Map<TxId, number>;
  /** The total size of the pool. A transaction that is in several lanes counts once. */
  bytes: number;
}

/** One lane of the pool. A Map preserves insertion order, so it is a queue with removal from the middle. */
interface Lane {
  readonly queue: Map<TxId, Pooled>;
  /** The total size of the lane's transactions, excluding those that were already in another lane (`isCopy`). */
  bytes: number;
  /**
   * The number of copies in this lane: transactions that were already in another lane when they entered (`isCopy`).
   * Copies count towards a separate limit. Otherwise a peer that forwards a large backlog could fill its lane with
   * copies, and leave no room for the transactions of its own clients.
   */
  copies: number;
  /**
   * The oldest and the newest transaction in the queue. Decryption shares and validator set changes are left out,
   * because they need not keep their order (`isOrdered`).
   */
  first: TxId | null;
  last: TxId | null;
  entered: number;
  /**
   * Where {@link isCovered} resumes its comparison of this lane with each other lane. `id` is the last transaction that
   * matched, and `here` is its position in this lane. `there` is the position reached in the other lane.
   */
  readonly matches: Map<LaneId, { id: TxId; here: number; there: number }>;
  /**
   * This lane's most recently finalized transactions, each with the peer that delivered it. A peer that is slightly
   * behind may still say that a new transaction must follow one of them. This record lets the new transaction enter the
   * lane without waiting.
   */
  readonly passed: Map<TxId, Source>;
}

/**
 * The number of recently finalized transactions that each mempool queue (lane) remembers in `passed`. A peer that is
 * behind may say that B must follow A, although A is already final. If the lane remembers A, B enters at once. If not,
 * this node must request B again, to learn which pending transaction B now follows.
 */
const PASSED_MAX = 128;

const MIB = 1024 * 1024;
/** The capacity of a lane. Local submissions have a separate lane, so that peers cannot use up their space (P23). */
export const LANE_LIMITS = {
  own: { txs: 32_768, bytes: 16 * MIB },
  other: { txs: 16_384, bytes: 8 * MIB },
} as const;

export const createPool = (): Pool => ({
  lanes: new Map(),
  laneOf: new Map(),
  unwritten: new Map(),
  copies: new Map(),
  bytes: 0,
});

export type Added = "added" | "duplicate" | Rejection;

/**
 * Estimates how many more transactions fit into a peer's lane, from the average size of the transactions in the lane.
 * The node need not request more than this number from the peer.
 */
export function roomIn({ lanes }: Pool, lane: Exclude<LaneId, "own">): number {
  const { queue, bytes, copies } = lanes.get(lane) ?? createLane();
  const count = queue.size - copies;
  const { txs, bytes: bytesMax } = LANE_LIMITS.other;
  const byBytes = count === 0 ? txs : Math.floor(((bytesMax - bytes) * count) / bytes);
  return Math.min(txs - count, byBytes);
}

/**
 * Appends a transaction to a lane, unless it is in that lane already. Returns `duplicate` if any lane of the pool
 * already had the transaction.
 */
export function addToPool(pool: Pool, lane: LaneId, id: TxId, tx: Transaction, { from, chain } = NO_SOURCE): Added {
  const first = pool.laneOf.get(id);
  const into = laneIn(pool, lane);
  const placed = first === undefined ? undefined : into.queue.get(id);
  if (placed !== undefined) {
    placed.from = from;
    if (placed.chain !== chain) placed.chain = null;
  }
  if (placed !== undefined || (first !== undefined && lane !== "own" && !isOrdered(lane, tx))) return "duplicate";
  const bytes = encodedTxBytes(tx);
  const limit = lane === "own" ? LANE_LIMITS.own : LANE_LIMITS.other;
  const isCopy = first !== undefined && lane !== "own" && !pool.unwritten.has(id);
  const isFull = isCopy
    ? into.copies >= limit.txs
    : into.queue.size - into.copies >= limit.txs || into.bytes + bytes > limit.bytes;
  if (isFull)
    return reject(
      "pool-full",
      `got a transaction for a full lane (${lane}), want fewer than ${limit.txs} and ${limit.bytes} bytes waiting`,
    );
  const entry = {
    id,
    tx: first === undefined ? tx : queued(laneIn(pool, first), id).tx,
    bytes,
    from,
    chain,
    previous: null,
    next: null,
    position: into.entered++,
    isSent: false,
    forwardedAtMs: undefined,
    isCopy,
  };
  into.queue.set(id, entry);
  if (isOrdered(lane, tx)) link(into, entry);
  if (isCopy) into.copies++;
  else into.bytes += bytes;
  if (first === undefined || lane === "own") pool.laneOf.set(id, lane);
  if (first === undefined) pool.bytes += bytes;
  else pool.copies.set(id, lane === "own" ? [first, ...copiesOf(pool, id)] : [...copiesOf(pool, id), lane]);
  return first === undefined ? "added" : "duplicate";
}

export const copiesOf = ({ copies }: Pool, id: TxId): readonly LaneId[] => copies.get(id) ?? [];

/**
 * True if the transaction must keep its place in the lane's order. There are two exceptions: validators' answers
 * (decryption shares) may be in any order (P38), and a change of the validator set goes first in its block (P29).
 */
const isOrdered = (lane: LaneId, tx: Transaction): boolean => !isOfAnswers(lane) && tx.namespace !== CHANGES_NAMESPACE;

function link(into: Lane, entry: Pooled): void {
  entry.previous = into.last;
  if (into.last !== null) queued(into, into.last).next = entry.id;
  into.first ??= entry.id;
  into.last = entry.id;
}

const queued = ({ queue }: Lane, id: TxId): Pooled => present(queue.get(id), "a transaction of the lane");

/**
 * Adds a local submission whose write to the store is still in progress. The transaction cannot be proposed until
 * {@link confirm} is called. If the write fails, call {@link withdraw}.
 */
export function submitToPool(pool: Pool, id: TxId, tx: Transaction): Added {
  const lane = pool.laneOf.get(id);
  const added = addToPool(pool, "own", id, tx);
  if (typeof added === "object") return added;
  const writes = pool.unwritten.get(id) ?? 0;
  if (writes > 0 || lane !== "own") pool.unwritten.set(id, writes + 1);
  return lane === "own" ? "duplicate" : "added";
}

/**
 * Records that a local submission has been stored. Returns true on the first call for this transaction, unless the
 * transaction has become final in the meantime.
 */
export const confirm = (pool: Pool, id: TxId): boolean => pool.unwritten.delete(id);

/**
 * Records that the store has failed to write a local submission. Unless another write of it is in progress, the
 * transaction leaves the lane for local submissions (`own`). It stays in the lanes of peers.
 */
export function withdraw(pool: Pool, id: TxId): void {
  const writes = pool.unwritten.get(id);
  if (writes === undefined) return;
  if (writes > 1) return void pool.unwritten.set(id, writes - 1);
  const [first, ...others] = copiesOf(pool, id);
  if (first === undefined) return drop(pool, id);
  leave(pool, "own", id);
  pool.unwritten.delete(id);
  pool.laneOf.set(id, first);
  pool.copies.set(id, others);
}

/**
 * Removes all transactions, except local submissions that are still being stored. Also forgets the order in which each
 * peer has delivered its transactions.
 */
export function emptyPool(pool: Pool): void {
  for (const id of pool.laneOf.keys()) if (!pool.unwritten.has(id)) drop(pool, id);
  for (const lane of pool.lanes.keys()) if (lane !== "own") pool.lanes.delete(lane);
  pool.copies.clear();
}

/**
 * Records that a peer has delivered transaction `id`, which is already final. A transaction enters a peer's lane only
 * after the peer has delivered the one before it. With this record, the transaction after `id` need not wait.
 */
export function pass(pool: Pool, lane: LaneId, id: TxId, source: Source): void {
  remember(laneIn(pool, lane).passed, id, source, PASSED_MAX);
}

/** Removes transactions from every lane, for example because they are final. Unknown IDs are ignored. */
export function removeFromPool(pool: Pool, ids: Iterable<TxId>): void {
  for (const id of ids) drop(pool, id);
}

export function entryOf(pool: Pool, id: TxId): Pooled | undefined {
  const lane = pool.laneOf.get(id);
  return lane === undefined ? undefined : pool.lanes.get(lane)?.queue.get(id);
}

/**
 * Chooses the predecessor to send with transaction `id`. A predecessor is the transaction that the receiver must put
 * before `id`. Each predecessor names its own predecessor, so they form a chain. That chain must include all earlier
 * transactions in the lane of `id`.
 * @returns null if no earlier transaction is pending. Undefined if `id` is not in the pool, or if every choice would
 *   leave a transaction out of the chain (see {@link isCovered}).
 */
export function predecessorToSend(pool: Pool, id: TxId): TxId | null | undefined {
  if (!pool.laneOf.has(id)) return undefined;
  const lane = sendingLane(pool, id);
  const previous = previousIn(pool, lane, id);
  const predecessor = previous === null || isCovered(pool, lane, previous) ? previous : lastCopy(pool, lane, previous);
  if (predecessor === undefined) return undefined;
  queued(laneIn(pool, lane), id).isSent = true;
  if (predecessor !== null) queued(laneIn(pool, sendingLane(pool, predecessor)), predecessor).isSent = true;
  return predecessor;
}

/**
 * True if the chain of predecessors from `end` includes all earlier transactions in lane `laneId`. The next transaction
 * in the lane may then name `end` as its predecessor. The check ignores local submissions.
 *
 * The chain can have a gap if this node sends `end` as part of another lane. For example, this lane holds A, B, C, and
 * the other lane holds only B. B then has no predecessor. If C named B, the receiver would not wait for A.
 *
 * The other lane must therefore contain this lane's transactions up to `end`, in the same order. The check starts at
 * the front of the lane, because the chain must stay complete when a transaction in the middle becomes final.
 */
function isCovered(pool: Pool, laneId: LaneId, end: TxId): boolean {
  const otherId = sendingLane(pool, end);
  if (otherId === laneId) return true;
  const lane = laneIn(pool, laneId);
  let match = lane.matches.get(otherId);
  if (match !== undefined && lane.queue.get(match.id)?.position !== match.here) match = undefined;
  while (match === undefined || match.here < queued(lane, end).position) {
    const id = present(match === undefined ? lane.first : queued(lane, match.id).next, "a transaction up to the end");
    const reached = match?.there ?? 0;
    const there = sendingLane(pool, id) === "own" ? reached : laneIn(pool, otherId).queue.get(id)?.position;
    if (there === undefined || there < reached) return false;
    match = { id, here: queued(lane, id).position, there };
    lane.matches.set(otherId, match);
  }
  return true;
}

/**
 * Finds a predecessor to name instead of `end`, when {@link isCovered} is false. Takes the transactions of `lane` up to
 * `end`, and returns the one that comes last in their sending lane. Returns undefined if they have different sending
 * lanes.
 *
 * For example, `lane` holds A, B, C, and `end` is B. The sending lane of A and B holds them in the order B, A. The
 * result is A, so C names A, and A names B.
 */
function lastCopy(pool: Pool, lane: LaneId, end: TxId): TxId | undefined {
  const other = sendingLane(pool, end);
  let last = queued(laneIn(pool, other), end);
  for (let at: TxId | null = end; at !== null; at = previousIn(pool, lane, at)) {
    if (sendingLane(pool, at) !== other) return undefined;
    const entry = queued(laneIn(pool, other), at);
    if (entry.position > last.position) last = entry;
  }
  return last.id;
}

/**
 * Returns the transaction's sending lane: the lane whose order this node reports to peers. That is normally the primary
 * lane, `pool.laneOf`.
 *
 * The exception is a transaction that a peer delivered and a local client then submitted too. Its sending lane remains
 * the peer's lane in two cases:
 * - This node is still storing the submission.
 * - This node has already reported the order of the peer's lane (`isSent`).
 */
function sendingLane(pool: Pool, id: TxId): LaneId {
  const lane = present(pool.laneOf.get(id), "a pending transaction");
  const first = lane === "own" ? pool.copies.get(id)?.[0] : undefined;
  return first !== undefined && (pool.unwritten.has(id) || queued(laneIn(pool, first), id).isSent) ? first : lane;
}

/**
 * Returns the nearest transaction before `id` in the lane that is of the same kind as `id`. There are two kinds: local
 * submissions, and transactions that this node relays for a peer. A transaction never has to follow one of the other
 * kind, because the two were submitted to different nodes.
 */
function previousIn(pool: Pool, laneId: LaneId, id: TxId): TxId | null {
  const lane = laneIn(pool, laneId);
  let { previous } = queued(lane, id);
  while (previous !== null && (sendingLane(pool, previous) === "own") !== (laneId === "own"))
    previous = queued(lane, previous).previous;
  return previous;
}

export const pooledTx = (pool: Pool, id: TxId): Transaction | undefined => entryOf(pool, id)?.tx;

/** The number of transactions that may be proposed. */
export const poolSize = (pool: Pool): number => pool.laneOf.size - pool.unwritten.size;

export const poolBytes = ({ bytes }: Pool): number => bytes;

export const isOwn = (pool: Pool, id: TxId): boolean => pool.laneOf.get(id) === "own";

export const ownSize = (pool: Pool): number => (pool.lanes.get("own")?.queue.size ?? 0) - pool.unwritten.size;

export const ownBytes = (pool: Pool): number => pool.lanes.get("own")?.bytes ?? 0;

export const ownIds = (pool: Pool): TxId[] =>
  [...(pool.lanes.get("own")?.queue.keys() ?? [])].filter((id) => !pool.unwritten.has(id));

/** The IDs of the transactions that observers have delivered, excluding local submissions. */
export function guestIds(pool: Pool): TxId[] {
  const ids = [...pool.lanes].flatMap(([lane, { queue }]) => (isGuest(lane) ? [...queue.keys()] : []));
  return [...new Set(ids)].filter((id) => !isOwn(pool, id));
}

/** The pending answers (decryption shares) of each validator, oldest first. */
export const answerQueues = ({ lanes }: Pool): ReadonlyMap<TxId, Pooled>[] =>
  [...lanes].flatMap(([lane, { queue }]) => (isOfAnswers(lane) && queue.size > 0 ? [queue] : []));

const createLane = (): Lane => ({
  queue: new Map(),
  bytes: 0,
  copies: 0,
  first: null,
  last: null,
  entered: 0,
  matches: new Map(),
  passed: new Map(),
});

const laneIn = ({ lanes }: Pool, id: LaneId): Lane => lanes.get(id) ?? (lanes.set(id, createLane()).get(id) as Lane);

function drop(pool: Pool, id: TxId): void {
  const laneId = pool.laneOf.get(id);
  if (laneId === undefined) return;
  pool.bytes -= leave(pool, laneId, id);
  pool.laneOf.delete(id);
  if (pool.copies.size > 0) for (const lane of copiesOf(pool, id)) leave(pool, lane, id);
  pool.copies.delete(id);
  pool.unwritten.delete(id);
}

/** Removes a transaction from one lane, and returns the transaction's size in bytes. */
function leave(pool: Pool, laneId: LaneId, id: TxId): number {
  const lane = laneIn(pool, laneId);
  const { bytes, from, chain, previous, next, isCopy } = queued(lane, id);
  // Link the previous and the next transaction to each other, because a transaction can leave from the middle of a
  // lane. For example, a transaction that was submitted to two nodes is in two lanes. A proposer may take it from the
  // front of one lane while it is still in the middle of the other.
  if (previous !== null) queued(lane, previous).next = next;
  if (next !== null) queued(lane, next).previous = previous;
  if (lane.last === id) lane.last = previous;
  if (lane.first === id) lane.first = next;
  if (isCopy) lane.copies--;
  else lane.bytes -= bytes;
  lane.queue.delete(id);
  if (from !== null) remember(lane.passed, id, { from, chain }, PASSED_MAX);
  return bytes;
}
