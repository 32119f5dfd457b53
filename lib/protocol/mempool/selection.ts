/** P19: how a proposer fills a block from the lanes of the mempool. */
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { answerQueues, copiesOf, isGuest, isOfAnswers, type LaneId, type Pool, type Pooled } from "./pool";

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
 * order within a lane is kept. A lane passes over the transactions that the block has from other lanes.
 * `rotation` selects who is first; it should change from block to block for fairness. The answer lanes have the
 * first turns, but only one turn each like any lane, so a faulty validator's lane crowds out no other.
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

/** Lanes that take turns with each other, the next one first. */
type Turn = Iterator<Pooled, undefined>[];

/** One turn for each lane, but a common one for all observers: many of them shall not outweigh the seats. */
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
 * A seat's lane, without the transactions that an observer's lane has too, unless another transaction follows them.
 * Otherwise the backlog that a validator forwards would use up the turns of that validator's own clients.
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

/** The next transaction of a turn that fits. Lanes without one drop out. */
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
