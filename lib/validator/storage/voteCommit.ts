/**
 * The fast path for storing votes. One database transaction commits the votes, the records that they depend on, and any
 * newly submitted transactions. Latency matters here, because a validator sends a vote only after storing it.
 *
 * The general path, the "full commit" in durable.ts, takes two round trips to the database. It first reads the records
 * that another tab may have changed, and then writes. The fast path takes one, because a vote depends on only two of
 * those records:
 * - The vote's slot, which records what this validator signed for that height, round and kind of vote. The fast path
 *   writes the slot with an insert that fails if the record already exists.
 * - The vote floor, the lowest height at which the validator may sign. The fast path reads the floor in the same round
 *   trip as the write.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { WriteBatch, WriteResult } from "@/lib/validator/records/writes";
import { applyBatch, type TipMark } from "./apply";
import type { Change, Engine, Put } from "./engine";
import { type JobResult, settleEach } from "./groupCommit";
import type { PoolWrites } from "./poolWrites";
import { floorIn, type ReadSet, scopeOf } from "./readSet";
import { createWriteSet, type WriteSet } from "./writeSet";

export interface Committed {
  readonly writes: WriteSet;
  readonly responses: readonly JobResult<WriteResult>[];
}

/** What the store remembers in memory. The fast path uses these values instead of reading them from the database. */
export interface Known {
  readonly tip: TipMark | null;
  /** The lowest height at which the validator may sign. Another tab may have stored a higher floor. */
  readonly voteFloor: Height;
}

/**
 * Commits the batches on the fast path, or returns null if they need the full commit (durable.ts).
 *
 * Also returns null if another tab has raised the vote floor above one of the votes. The vote may already be stored
 * by then, but it is never sent: the caller falls back to the full commit, which refuses the vote.
 */
export async function commitVotes(
  engine: Engine,
  { tip, voteFloor }: Known,
  pool: PoolWrites,
  batches: readonly WriteBatch[],
  besides: readonly Change[],
): Promise<Committed | null> {
  const votes = batches.flatMap(({ slots = [] }) => slots);
  const areAbove = (floor: Height): boolean => votes.every(({ height }) => height >= floor);
  if (engine.add === undefined || votes.length === 0 || !areAbove(voteFloor) || !batches.every(isQuick)) return null;
  const writes = createWriteSet({ ...NOTHING, tipHeight: tip?.header.height ?? 0 }, tip, pool);
  const responses = settleEach(batches, (batch) => applyBatch(writes.tables, batch));
  const fills = (change: Change): change is Put => change.type === "put" && change.table === "slots";
  const others = writes.changes.filter((change) => !fills(change));
  const scope = scopeOf(batches, besides.length > 0);
  const added = await engine.add(scope, writes.changes.filter(fills), [...others, ...pool.puts(), ...besides], FLOOR);
  if (added === undefined) return null;
  const floor = floorIn(added.seen);
  return floor !== "damaged" && areAbove(floor) ? { writes, responses } : null;
}

const FLOOR = { table: "marks", key: "floor" } as const;

const PARTS: readonly string[] = ["slots", "certificates", "candidates", "pool"] satisfies (keyof WriteBatch)[];
const isQuick = (batch: WriteBatch): boolean => Object.keys(batch).every((part) => PARTS.includes(part));

const NOTHING: ReadSet = {
  voteFloor: 0,
  promisedAttempt: -1,
  signedGenesis: null,
  slots: new Map(),
  certificates: [],
  candidates: [],
  tipHeight: 0,
  missing: null,
  setChanges: [],
  mends: [],
};
