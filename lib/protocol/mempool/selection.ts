/** P19: how a proposer fills a block from the mempool's lanes, which are its per-sender queues (pool.ts). */
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { answerQueues, copiesOf, isGuest, isOfAnswers, type LaneId, type Pool, type Pooled } from "./pool";

interface Limits {
  readonly txs: number;
  readonly bytes: number;
  /**
   * A limit on one kind of transaction, such as sealed transactions. `has` tells whether a transaction is of that kind,
   * and a block takes at most `max` of them.
   */
  readonly capped?: { readonly max: number; readonly has: (tx: Transaction) => boolean } | undefined;
}

/**
 * Keeps answers from crowding out all other transactions. An answer is a transaction with a validator's decryption
 * shares, and answers normally go first. Once in this many blocks, the other transactions go first if answers would
 * fill the whole block.
 */
const ANSWERS_LAST_EVERY = 4;

/**
 * Selects the transactions of a new block, until a limit is reached. The mempool's lanes (one queue per sender) take
 * turns, and each lane gives its oldest transaction first. If a transaction does not fit, the block takes nothing more
 * from that lane, which preserves the lane's order. A transaction that is in several lanes is taken only once. The
 * selected transactions stay in the pool, because the round may fail.
 *
 * Each validator's decryption shares (its answers) have a separate lane, and these lanes normally go first. They too
 * give only one transaction per turn, so a faulty validator cannot crowd out the other lanes with its answers.
 * @param rotation selects the lane that goes first. For fairness, it should change from block to block.
 */
export function takeFromPool(pool: Pool, limits: Limits, rotation: number): Pooled[] {
  const rare = Math.floor(rotation / ANSWERS_LAST_EVERY);
  const answerTurns = (): Turn[] => rotated(answerQueues(pool), rotation - rare).map((queue) => [queue.values()]);
  const first = answerTurns();
  const mayStarve = first.length > 0 && rotation % ANSWERS_LAST_EVERY === 0;
  const taken = takeInTurns(pool, limits, [...first, ...turnsOf(pool, rotation)]);
  if (!mayStarve || !taken.every(({ id }) => isOfAnswers(pool.laneOf.get(id) ?? "own"))) return taken;
  return takeInTurns(pool, limits, [...turnsOf(pool, rare), ...answerTurns()]);
}

function takeInTurns(pool: Pool, limits: Limits, turns: Turn[]): Pooled[] {
  const { capped } = limits;
  const taken = new Map<TxId, Pooled>();
  const own = pool.lanes.get("own")?.queue;
  const isSkipped = (next: Pooled): boolean =>
    taken.has(next.id) || (pool.unwritten.has(next.id) && own?.get(next.id) === next);
  let room = limits.bytes;
  let cappedRoom = capped?.max ?? 0;
  const fits = (next: Pooled): boolean => next.bytes <= room && (cappedRoom > 0 || !capped?.has(next.tx));
  let open = turns;
  for (let before = -1; taken.size > before; open = open.filter((turn) => turn.length > 0)) {
    before = taken.size;
    for (const turn of open) {
      const next = taken.size < limits.txs ? takeTurn(turn, fits, isSkipped) : undefined;
      if (next === undefined) continue;
      taken.set(next.id, next);
      room -= next.bytes;
      if (capped?.has(next.tx)) cappedRoom--;
    }
  }
  return [...taken.values()];
}

/**
 * The mempool queues (lanes) that share one turn in the round-robin that fills a block. Most turns have a single lane,
 * but all observers' lanes share one turn. When the turn comes up, the first lane in the list supplies one transaction,
 * and then moves to the end of the list.
 */
type Turn = Iterator<Pooled, undefined>[];

/**
 * Builds the round-robin with which a proposer fills a block. Each lane (a sender's queue) gets one turn per cycle, but
 * all observers share a single turn, so that many observers cannot outweigh the validators. The lanes for validators'
 * decryption shares are not included.
 */
function turnsOf(pool: Pool, rotation: number): Turn[] {
  const turns = new Map<LaneId | "guests", Turn>();
  for (const [lane, { queue }] of pool.lanes) {
    if (queue.size === 0 || isOfAnswers(lane)) continue;
    const key = isGuest(lane) ? "guests" : lane;
    const turn = turns.get(key) ?? [];
    turns.set(key, turn);
    turn.push(lane === "own" || isGuest(lane) ? queue.values() : withoutForwarded(pool, queue.values()));
  }
  return rotated([...turns.values()], rotation).map((turn) => rotated(turn, rotation));
}

/**
 * Iterates over a validator's lane, and skips the transactions that the validator has only forwarded for an observer.
 * Those transactions are in the observer's lane too, and should not delay the validator's own clients. If B must follow
 * a skipped transaction A, the function still yields A before B.
 */
function* withoutForwarded(pool: Pool, entries: Iterable<Pooled>): Generator<Pooled, undefined> {
  const omitted = new Map<TxId, Pooled[]>();
  for (const entry of entries) {
    const { id, chain } = entry;
    if (chain !== null && (isGuest(pool.laneOf.get(id) ?? "own") || copiesOf(pool, id).some(isGuest))) {
      const list = omitted.get(chain) ?? [];
      omitted.set(chain, list);
      list.push(entry);
      continue;
    }
    for (const each of chain === null ? omitted.keys() : [chain]) {
      yield* omitted.get(each) ?? [];
      omitted.delete(each);
    }
    yield entry;
  }
}

const rotated = <T>(list: readonly T[], by: number): T[] =>
  list.length === 0 ? [] : [...list.slice(by % list.length), ...list.slice(0, by % list.length)];

/**
 * Takes one transaction from the lanes that share a turn in the round-robin. A lane is removed from `turn` if it is
 * exhausted, or if its next transaction does not fit into the block.
 */
function takeTurn(
  turn: Turn,
  fits: (next: Pooled) => boolean,
  isSkipped: (next: Pooled) => boolean,
): Pooled | undefined {
  for (let lane = turn.shift(); lane !== undefined; lane = turn.shift()) {
    let next = lane.next().value;
    while (next !== undefined && isSkipped(next)) next = lane.next().value;
    if (next === undefined || !fits(next)) continue;
    turn.push(lane);
    return next;
  }
  return undefined;
}
