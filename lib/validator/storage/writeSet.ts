/**
 * The write set of a transaction: apply.ts applies batches to it, and it collects the changes for the engine. So a
 * group of batches costs one round of reads (readSet.ts) and one commit.
 */
import type { Height, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { SignedGenesis } from "@/lib/protocol/chain/sealing";
import { type Slot, type SlotMessage, slotOf } from "@/lib/protocol/chain/votes";
import type { Candidate, FinalBlock, Span } from "@/lib/validator/records/blocks";
import type { PoolEntry } from "@/lib/validator/records/writes";
import type { Tables, TipMark } from "./apply";
import type { Change, TableName } from "./engine";
import { idsRecord, packIds, pieces, recordOf } from "./idsRecord";
import {
  between,
  blockKey,
  certificateRecordKey,
  evidenceKey,
  type KeyRange,
  numberKey,
  numberOf,
  only,
  setKey,
  slotKey,
  tileRecordKey,
  within,
} from "./keys";
import { withSkipped } from "./missing";
import type { PoolIndex } from "./poolIndex";
import type { ReadSet } from "./readSet";
import {
  attemptRecord,
  blockRecord,
  candidateRecord,
  certificateRecord,
  evidenceRecord,
  flagRecord,
  heightRecord,
  missingRecord,
  POOL_CHUNK_MAX,
  plainRecord,
  poolRecord,
  promisedNetworkRecord,
  put,
  putBody,
  sealedRecord,
  setRecord,
  slotRecord,
} from "./records";
import { putStep } from "./steps";

/** What a transaction changes. */
export interface WriteSet {
  readonly tables: Tables;
  readonly changes: readonly Change[];
  /** Final blocks in order, and the new records of the pool. */
  readonly appended: readonly FinalBlock[];
  /** What the log got besides their ids, in the records that hold it. */
  readonly skipped: readonly { readonly first: number; readonly part: LogPart }[];
  readonly pooled: readonly Pooled[];
}

export interface Pooled {
  readonly key: string;
  readonly ids: readonly TxId[];
}

export function createWriteSet(reads: ReadSet, tip: TipMark | null, pool: PoolIndex): WriteSet {
  const writes: OpenWriteSet = {
    changes: [],
    appended: [],
    skipped: [],
    pooled: [],
    pool,
    voteFloor: reads.voteFloor,
    promisedAttempt: reads.promisedAttempt,
    sealed: reads.sealed,
    tip,
    slots: new Map(reads.slots),
    certificates: new Set(reads.certificates),
    candidates: new Set(reads.candidates),
    accused: new Map(reads.accused),
    missing: reads.missing,
  };
  return { ...writes, tables: tablesOf(writes) };
}

/** The read set with the batches applied so far, and the changes that they make. */
interface OpenWriteSet {
  readonly changes: Change[];
  readonly appended: FinalBlock[];
  readonly skipped: { readonly first: number; readonly part: LogPart }[];
  readonly pooled: Pooled[];
  readonly pool: PoolIndex;
  voteFloor: Height | "damaged";
  promisedAttempt: number;
  sealed: SignedGenesis | null;
  tip: TipMark | null;
  readonly slots: Map<string, SlotMessage | "damaged">;
  /** Keys of records. */
  readonly certificates: Set<string>;
  readonly candidates: Set<string>;
  readonly accused: Map<Seat, readonly Height[]>;
  missing: Span | null;
}

function tablesOf(writes: OpenWriteSet): Tables {
  const { changes, certificates, candidates, accused } = writes;
  return {
    get voteFloor() {
      return writes.voteFloor === "damaged" ? 0 : writes.voteFloor;
    },
    get promisedAttempt() {
      return writes.promisedAttempt;
    },
    get sealed() {
      return writes.sealed;
    },
    get tip() {
      return writes.tip;
    },
    // Without the floor it is unknown which slots were filled before and deleted since.
    slot: (slot: Slot) => (writes.voteFloor === "damaged" ? "damaged" : writes.slots.get(slotKey(slot))),
    accusedAt: (seat) => accused.get(seat) ?? [],
    fillSlot(message) {
      const key = slotKey(slotOf(message));
      writes.slots.set(key, message);
      changes.push(put("slots", key, slotRecord, message));
    },
    raiseFloor(height) {
      // Slots below the floor are gone already.
      const from = writes.voteFloor === "damaged" ? 0 : writes.voteFloor;
      writes.voteFloor = height;
      changes.push(put("marks", "floor", heightRecord, height), remove("slots", between(from, height)));
    },
    // Only whether the mark is there counts.
    markForgot: (forgot) =>
      changes.push(forgot ? put("marks", "forgot", flagRecord, true) : remove("marks", only("forgot"))),
    promise(attempt, network) {
      writes.promisedAttempt = attempt;
      changes.push(put("marks", "promised", attemptRecord, attempt + 1));
      if (network !== null) changes.push(put("marks", "promisedNetwork", promisedNetworkRecord, { attempt, network }));
    },
    seal(record) {
      writes.sealed = record;
      changes.push(put("marks", "sealed", sealedRecord, record));
    },
    keepCertificate(certificate) {
      const key = certificateRecordKey(certificate);
      if (!certificates.has(key)) changes.push(put("certificates", key, certificateRecord, certificate));
      certificates.add(key);
    },
    keepCandidate: (candidate) => keepCandidate(writes, candidate),
    append: (block) => append(writes, block),
    skip: (part, until) => skip(writes, part, until),
    restart: refuse,
    pruneBelow: refuse,
    dropFromPool: refuse,
    forgetThrough(height) {
      forget(changes, "certificates", certificates, height);
      forget(changes, "candidates", candidates, height);
    },
    putTile: ({ tier, column, bytes }) => changes.push(put("tiles", tileRecordKey(tier, column), plainRecord, bytes)),
    keepSet: (set) => changes.push(put("marks", setKey(set.from), setRecord, set)),
    keepInPool: (entries) => keepInPool(writes, entries),
    accuse(evidence) {
      const { seat, height } = evidence.first;
      accused.set(seat, [...(accused.get(seat) ?? []), height]);
      changes.push(put("evidence", evidenceKey(seat, height), evidenceRecord, evidence));
    },
    keepStep: (step) => changes.push(...putStep(step)),
  };
}

function keepCandidate({ changes, candidates }: OpenWriteSet, { blockId, header, txIds, body }: Candidate): void {
  const key = blockKey(header.height, blockId);
  if (candidates.has(key)) return;
  candidates.add(key);
  changes.push(put("candidates", key, candidateRecord, { blockId, header, ids: packIds(txIds) }));
  if (body.length > 0) changes.push(...putBody(header.height, blockId, body));
}

function append(writes: OpenWriteSet, block: FinalBlock): void {
  const { changes, candidates } = writes;
  const { header, blockId, txIds, body, certificate, certified } = block;
  const { height, logSize } = header;
  changes.push(put("blocks", numberKey(height), blockRecord, { blockId, header, certificate, certified }));
  if (txIds.length > 0) {
    const ids = recordOf({ filled: [{ height, count: txIds.length }], ids: txIds });
    changes.push(put("ids", numberKey(logSize - txIds.length), idsRecord, ids));
  }
  // The body of a candidate is durable already, and stays where it is.
  const durable = candidates.has(blockKey(height, blockId));
  if (!durable && body !== null && body.length > 0) changes.push(...putBody(height, blockId, body));
  for (const key of candidates)
    if (numberOf(key) === height && key !== blockKey(height, blockId)) changes.push(remove("bodies", within(key)));
  writes.appended.push(block);
  writes.tip = { header, blockId };
}

/** P22: the ids are there from then on, and the blocks that are missing form one span with those that were before. */
function skip(writes: OpenWriteSet, part: LogPart, until: Height): void {
  const { changes, skipped, tip, missing } = writes;
  for (const piece of pieces(part, tip?.header.logSize ?? 0)) {
    changes.push(put("ids", numberKey(piece.first), idsRecord, recordOf(piece.part)));
    skipped.push(piece);
  }
  writes.missing = withSkipped(missing, tip?.header.height ?? 0, until);
  changes.push(put("marks", "missing", missingRecord, writes.missing));
}

/** Deletes the records of decided heights. */
function forget(changes: Change[], table: TableName, keys: Set<string>, through: Height): void {
  const old = [...keys].filter((key) => numberOf(key) <= through);
  if (old.length > 0) changes.push(remove(table, between(Math.min(...old.map(numberOf)), through + 1)));
  for (const key of old) keys.delete(key);
}

function keepInPool({ changes, pooled, pool }: OpenWriteSet, entries: readonly PoolEntry[]): void {
  const known = new Set<TxId>(pooled.flatMap(({ ids }) => ids));
  const fresh = entries.filter(({ id }) => !pool.has(id) && !known.has(id) && known.add(id));
  for (let from = 0; from < fresh.length; from += POOL_CHUNK_MAX) {
    const chunk = fresh.slice(from, from + POOL_CHUNK_MAX);
    const ids = chunk.map(({ id }) => id);
    const key = pool.nextKey(ids[0] as TxId);
    changes.push(put("pool", key, poolRecord, chunk));
    pooled.push({ key, ids });
  }
}

function refuse(): never {
  throw new Error("the durable store cannot drop history yet");
}

const remove = (table: TableName, range: KeyRange): Change => ({ type: "remove", table, range });
