/**
 * The quick commit of votes, with what they rest on and submissions that share their transaction. A vote waits for it, and
 * all other votes for this one. Other batches read what another tab may have written before they write. A vote depends on
 * two records of these: its slot is filled by adding the record, which fails if there is one, and the floor is read beside.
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

/** What this store knows without reading. */
export interface Known {
  readonly tip: TipMark | null;
  /** Nothing is signed below this height; another tab may have raised it further. */
  readonly voteFloor: Height;
}

/**
 * Null if the batches need the full commit. That may be known only afterwards, if another tab has raised the floor: the
 * vote is then stored, but the full commit refuses it, so it is never sent.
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
