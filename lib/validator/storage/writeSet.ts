/**
 * The write set collects the changes of one database transaction in memory. apply.ts applies each write batch to the
 * write set, and the collected changes are then committed together. Several batches therefore cost only one round trip
 * of reads (readSet.ts) and one commit.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import { type Slot, type SlotMessage, slotOf } from "@/lib/protocol/chain/votes";
import { ALL_KEPT, type Candidate, type FinalBlock, type Kept, type Span } from "@/lib/validator/records/blocks";
import { correctionsRecord, requestNotesRecord, requestsRecord } from "@/lib/validator/records/requests";
import type { Tables, TipMark } from "./apply";
import type { Change, TableName } from "./engine";
import { FORK_FORMAT, needsFormat } from "./format";
import { idsRecord, packIds, pieces, recordOf } from "./idsRecord";
import { keptFrom } from "./kept";
import type { SetChange } from "./keptMark";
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
import type { PoolWrites } from "./poolWrites";
import { marksOf, removals } from "./pruning";
import type { ReadSet } from "./readSet";
import {
  attemptRecord,
  blockRecord,
  candidateRecord,
  certificateRecord,
  evidenceRecord,
  expiredRecord,
  flagRecord,
  forkRecord,
  heightRecord,
  missingRecord,
  plainRecord,
  promisedNetworkRecord,
  put,
  putBody,
  revivalRecord,
  setRecord,
  signedGenesisRecord,
  slotRecord,
} from "./records";
import { putStep } from "./steps";

/** What a database transaction changes. */
export interface WriteSet {
  readonly tables: Tables;
  /** All changes except those to the pool. */
  readonly changes: readonly Change[];
  readonly pool: PoolWrites;
  /**
   * The transaction IDs that this write adds to the log. Each item is one database record: `part` holds the IDs, and
   * `first` is the log position of the first ID.
   */
  readonly logged: readonly { readonly first: number; readonly part: LogPart }[];
  /** The new start of the stored history, for each jump ahead to a recent final block (an anchor). Usually empty. */
  readonly anchors: readonly Kept[];
  /** For each request to prune, the first height to keep. Pruning starts after the database transaction commits. */
  readonly prunes: readonly Height[];
}

export function createWriteSet(reads: ReadSet, tip: TipMark | null, pool: PoolWrites): WriteSet {
  const writes: OpenWriteSet = {
    changes: [],
    logged: [],
    anchors: [],
    prunes: [],
    setChanges: [...reads.setChanges],
    pool,
    slots: new Map(reads.slots),
    certificates: new Set(reads.certificates),
    candidates: new Set(reads.candidates),
    missing: reads.missing,
  };
  return Object.assign(writes, { tables: tablesOf(writes, reads, tip) });
}

/**
 * A write set under construction. It starts with the stored values that were read (readSet.ts). Each batch updates
 * those values and appends to `changes`.
 */
interface OpenWriteSet {
  readonly changes: Change[];
  readonly logged: { readonly first: number; readonly part: LogPart }[];
  readonly anchors: Kept[];
  readonly prunes: Height[];
  readonly setChanges: SetChange[];
  readonly pool: PoolWrites;
  readonly slots: Map<string, SlotMessage | "damaged">;
  /** The database keys of the stored certificates. */
  readonly certificates: Set<string>;
  readonly candidates: Set<string>;
  missing: Span | null;
}

function tablesOf(writes: OpenWriteSet, reads: ReadSet, tip: TipMark | null): Tables {
  const { changes, certificates, candidates } = writes;
  let hasFloor = reads.voteFloor !== "damaged";
  function setFloor(height: Height): void {
    tables.voteFloor = height;
    hasFloor = true;
    changes.push(put("marks", "floor", heightRecord, height));
  }
  const tables: { -readonly [Key in keyof Tables]: Tables[Key] } = {
    voteFloor: reads.voteFloor === "damaged" ? 0 : reads.voteFloor,
    promisedAttempt: reads.promisedAttempt,
    signedGenesis: reads.signedGenesis,
    tip,
    // If the stored vote floor is damaged, report every slot as damaged, so that the store accepts no vote. A slot is
    // the record of one vote. The slots below the floor have been deleted, so without the floor an empty slot does not
    // prove that the validator has not voted.
    slot: (slot: Slot) => (hasFloor ? writes.slots.get(slotKey(slot)) : "damaged"),
    fillSlot(message) {
      const key = slotKey(slotOf(message));
      writes.slots.set(key, message);
      changes.push(put("slots", key, slotRecord, message));
    },
    lowerFloor: setFloor,
    markRevival: (revival) => changes.push(put("marks", "revival", revivalRecord, revival)),
    // Also raise the format version, so that older software refuses to open this store. Such software would ignore the
    // fork record and go on voting.
    markFork: (fork) => changes.push(put("marks", "fork", forkRecord, fork), needsFormat(FORK_FORMAT)),
    markRequests({ setFrom, items, ignoringOlder, corrections }) {
      changes.push(put("marks", "requests", requestsRecord, { setFrom, items }));
      if (ignoringOlder) changes.push(put("marks", "requestNotes", requestNotesRecord, { setFrom, ignoringOlder }));
      if (corrections) changes.push(put("marks", "corrections", correctionsRecord, corrections));
    },
    raiseFloor(height) {
      // Delete only the vote records (slots) between the old floor and the new floor. The records below the old floor
      // were deleted when that floor was set.
      const from = tables.voteFloor;
      setFloor(height);
      changes.push(remove("slots", between(from, height)));
    },
    markForgot(forgot) {
      // `reads.mends` are changes that repair damaged records. Put them first in the list, so that they cannot
      // overwrite a new value that this database transaction has already written to the same record.
      if (forgot) changes.unshift(...reads.mends);
      // The flag `forgot` counts as set whenever its record exists, so the record is deleted to clear the flag.
      changes.push(forgot ? put("marks", "forgot", flagRecord, true) : remove("marks", only("forgot")));
    },
    promise(attempt, network) {
      tables.promisedAttempt = attempt;
      changes.push(put("marks", "promised", attemptRecord, attempt + 1));
      if (network !== null) changes.push(put("marks", "promisedNetwork", promisedNetworkRecord, { attempt, network }));
    },
    putGenesis(record) {
      tables.signedGenesis = record;
      changes.push(put("marks", "sealed", signedGenesisRecord, record));
    },
    keepCertificate(certificate) {
      const key = certificateRecordKey(certificate);
      if (!certificates.has(key)) changes.push(put("certificates", key, certificateRecord, certificate));
      certificates.add(key);
    },
    keepCandidate: (candidate) => keepCandidate(writes, candidate),
    append(block) {
      append(writes, block);
      tables.tip = { header: block.header, blockId: block.blockId };
    },
    skip: (part, until) => skip(writes, tables.tip, part, until),
    restart: (kept, part) => restart(writes, kept, part),
    pruneBefore: (height) => writes.prunes.push(height),
    forgetThrough(height) {
      forget(changes, "certificates", certificates, height);
      forget(changes, "candidates", candidates, height);
    },
    putTile: ({ tier, column, bytes }) => changes.push(put("tiles", tileRecordKey(tier, column), plainRecord, bytes)),
    keepSet(set) {
      changes.push(put("marks", setKey(set.from), setRecord, set));
      if (tables.tip !== null) writes.setChanges.push(keptFrom(tables.tip.header));
    },
    keepInPool: (entries) => writes.pool.keep(entries, tables.tip?.header),
    dropFromPool: writes.pool.drop,
    markExpired: (ids) => changes.push(put("marks", "expired", expiredRecord, ids)),
    markUnconfirmed: (height) => changes.push(put("marks", "unconfirmed", heightRecord, height)),
    accuse(evidence) {
      const { seat, height } = evidence.first;
      changes.push(put("evidence", evidenceKey(seat, height), evidenceRecord, evidence));
    },
    keepStep: (step) => changes.push(...putStep(step)),
  };
  return tables;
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
  if (txIds.length > 0) log(writes, logSize - txIds.length, { filled: [{ height, count: txIds.length }], ids: txIds });
  // If the block was stored while it was only proposed (as a candidate), its body is already stored under the same key.
  const durable = candidates.has(blockKey(height, blockId));
  if (!durable && body !== null && body.length > 0) changes.push(...putBody(height, blockId, body));
  for (const key of candidates)
    if (numberOf(key) === height && key !== blockKey(height, blockId)) changes.push(remove("bodies", within(key)));
}

/** P22: stores the IDs of skipped blocks, and extends the span of missing heights to include those blocks. */
function skip(writes: OpenWriteSet, tip: TipMark | null, part: LogPart, until: Height): void {
  const { changes, missing } = writes;
  for (const piece of pieces(part, tip?.header.logSize ?? 0)) log(writes, piece.first, piece.part);
  writes.missing = withSkipped(missing, tip?.header.height ?? 0, until);
  changes.push(put("marks", "missing", missingRecord, writes.missing));
}

/**
 * Restarts the stored history at an anchor, a recent final block that the node adopts without the blocks before it.
 * Unlike pruning, this deletes all old history in one database transaction. That long write delays no vote, because the
 * validator does not vote while it adopts an anchor.
 */
function restart(writes: OpenWriteSet, kept: Kept, part: LogPart): void {
  const { changes, setChanges, missing } = writes;
  changes.push(...removals(ALL_KEPT, kept, { from: 0, until: kept.logIndex }, setChanges), ...marksOf(kept, missing));
  changes.push(put("marks", "anchor", heightRecord, kept.height));
  writes.missing = null;
  writes.anchors.push(kept);
  writes.pool.clear();
  for (const piece of pieces(part, kept.logIndex)) log(writes, piece.first, piece.part);
}

/** Writes one record of IDs. */
function log({ changes, logged, pool }: OpenWriteSet, first: number, part: LogPart): void {
  changes.push(put("ids", numberKey(first), idsRecord, recordOf(part)));
  logged.push({ first, part });
  pool.settle(first, part);
}

/** Deletes the certificates or candidate blocks of the decided heights, up to and including `through`. */
function forget(changes: Change[], table: TableName, keys: Set<string>, through: Height): void {
  const old = [...keys].filter((key) => numberOf(key) <= through);
  if (old.length > 0) changes.push(remove(table, between(Math.min(...old.map(numberOf)), through + 1)));
  for (const key of old) keys.delete(key);
}

const remove = (table: TableName, range: KeyRange): Change => ({ type: "remove", table, range });
