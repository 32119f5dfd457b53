/**
 * A store as plain data, with the operations of store.ts as synchronous functions. Each call is one transaction. The
 * simulator calls the functions directly, because its time is virtual, and memory.ts wraps them in promises. The data
 * can be structured-cloned. Values are never changed in place, so a copy of the maps is a snapshot.
 */

import { assert } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import type { Certificate, Fork } from "@/lib/protocol/chain/certificate";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height, NetworkId, TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import { setOfStep } from "@/lib/protocol/chain/seatStep";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Revival } from "@/lib/protocol/chain/standing";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { type Slot, type SlotMessage, slotOf } from "@/lib/protocol/chain/votes";
import {
  ALL_KEPT,
  type Candidate,
  type FinalBlock,
  type Kept,
  type Span,
  stepBlock,
  type TxPlace,
} from "@/lib/validator/records/blocks";
import type { StoredRequests } from "@/lib/validator/records/requests";
import type { WriteBatch, WriteResult } from "@/lib/validator/records/writes";
import { applyBatch, type Tables, type TipMark } from "./apply";
import { firstKeptColumn, isInWindow, keptFrom, missingFrom } from "./kept";
import { blockKey, certificateRecordKey, evidenceKey, numberKey, numberOf, slotKey, tileRecordKey } from "./keys";
import { withoutWhole, withSkipped } from "./missing";
import type { BootImage, Identity } from "./store";

export interface MemoryTables {
  readonly identity: Identity;
  voteFloor: Height;
  forgot: boolean;
  promisedAttempt: number;
  promisedNetwork: NetworkId | null;
  signedGenesis: SignedGenesis | null;
  readonly slots: Map<string, SlotMessage>;
  /**
   * The keys of the slots that `damageSlot` has made unreadable. A slot is the record of what this validator signed for
   * one height, round and kind of vote.
   */
  readonly damaged: Set<string>;
  readonly certificates: Map<string, Certificate>;
  readonly candidates: Map<string, Candidate>;
  /** blocks[i] is the block at height i + 1. A skipped or pruned block leaves a hole in the array. */
  readonly blocks: FinalBlock[];
  missing: Span | null;
  kept: Kept;
  anchor?: Height;
  unconfirmed?: Height;
  /** ids[i] is the ID at log position `kept.logIndex` + i. */
  readonly ids: TxId[];
  /** heights[i] is the height of the block that contains ids[i]. */
  readonly heights: Height[];
  /** The height and log position of the newest occurrence of each ID in `ids`. */
  readonly places: Map<TxId, TxPlace>;
  readonly tiles: Map<string, Bytes>;
  readonly sets: ValidatorSet[];
  readonly pool: Map<TxId, Transaction>;
  expired: readonly TxId[];
  revival?: Revival;
  requests?: StoredRequests;
  fork?: Fork;
  readonly evidence: Map<string, Evidence>;
}

export const emptyTables = (identity: Identity): MemoryTables => ({
  identity,
  voteFloor: 0,
  forgot: false,
  promisedAttempt: -1,
  promisedNetwork: null,
  signedGenesis: null,
  slots: new Map(),
  damaged: new Set(),
  certificates: new Map(),
  candidates: new Map(),
  blocks: [],
  missing: null,
  kept: ALL_KEPT,
  ids: [],
  heights: [],
  places: new Map(),
  tiles: new Map(),
  sets: [],
  pool: new Map(),
  expired: [],
  evidence: new Map(),
});

/** Returns a snapshot. Later writes to the copy or to the original do not affect the other. */
export const copyTables = (tables: MemoryTables): MemoryTables => ({
  ...tables,
  slots: new Map(tables.slots),
  damaged: new Set(tables.damaged),
  certificates: new Map(tables.certificates),
  candidates: new Map(tables.candidates),
  blocks: tables.blocks.slice(),
  ids: [...tables.ids],
  heights: [...tables.heights],
  places: new Map(tables.places),
  tiles: new Map(tables.tiles),
  sets: [...tables.sets],
  pool: new Map(tables.pool),
  evidence: new Map(tables.evidence),
});

/**
 * Applies the batch to the in-memory store, as one transaction.
 * @throws StorageError `conflict` or `failed`, in which case nothing has changed
 */
export const writeTo = (tables: MemoryTables, batch: WriteBatch): WriteResult => applyBatch(actOn(tables), batch);

/**
 * Simulates damage to a slot: the signed message is lost, but the slot still counts as filled. A slot records what this
 * validator signed for one height, round and kind.
 */
export function damageSlot(tables: MemoryTables, slot: Slot): void {
  const key = slotKey(slot);
  assert(tables.slots.delete(key), "only a slot that is filled can be damaged");
  tables.damaged.add(key);
}

/** P17: returns everything that a restart needs. */
export const bootImageOf = (tables: MemoryTables): BootImage => ({
  identity: tables.identity,
  intact: tables.damaged.size === 0 && !tables.forgot,
  signedGenesis: tables.signedGenesis,
  promisedAttempt: tables.promisedAttempt,
  promisedNetwork: tables.promisedNetwork,
  voteFloor: tables.voteFloor,
  tip: withoutBody(tables.blocks.at(-1)),
  kept: tables.kept,
  ...(tables.anchor !== undefined && { anchor: tables.anchor }),
  ...(tables.unconfirmed !== undefined && { unconfirmed: tables.unconfirmed }),
  slots: byKey(tables.slots),
  certificates: byKey(tables.certificates),
  candidates: byKey(tables.candidates),
  sets: [...tables.sets],
  pool: [...tables.pool].map(([id, tx]) => ({ id, tx })),
  ...(tables.expired.length > 0 && { expired: tables.expired }),
  ...(tables.revival && { revival: tables.revival }),
  ...(tables.requests && { requests: tables.requests }),
  ...(tables.fork && { fork: tables.fork }),
  evidence: byKey(tables.evidence),
});

const withoutBody = (block: FinalBlock | undefined): FinalBlock | null =>
  block === undefined ? null : { ...block, body: block.txIds.length === 0 ? [] : null };

const byKey = <T>(map: ReadonlyMap<string, T>): readonly T[] =>
  [...map].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, value]) => value);

/** Returns the stored blocks, without the array holes that skipped and pruned blocks leave. */
export const held = (blocks: readonly FinalBlock[]): readonly FinalBlock[] => blocks.filter((block) => block);

export const blockIn = (tables: MemoryTables, height: Height): FinalBlock | null => tables.blocks[height - 1] ?? null;

export function blocksIn(tables: MemoryTables, from: Height, countMax: number, bytesMax: number): FinalBlock[] {
  const found: FinalBlock[] = [];
  let size = 0;
  for (let height = from; height < from + countMax; height++) {
    const block = blockIn(tables, height);
    if (block === null) break;
    size += bodyBytes(block.body ?? []);
    if (found.length > 0 && size > bytesMax) break;
    found.push(block);
  }
  return found;
}

/** Returns the encoded size of a body's transactions, which is the size that P1 limits. */
const bodyBytes = (body: readonly Transaction[]): number => body.reduce((sum, tx) => sum + encodedTxBytes(tx), 0);

export const findIn = (tables: MemoryTables, ids: readonly TxId[]): (TxPlace | null)[] =>
  ids.map((id) => tables.places.get(id) ?? null);

export function logIn({ ids, heights, kept }: MemoryTables, from: number, until: number): LogPart {
  if (from < kept.logIndex || until <= from) return { filled: [], ids: [] };
  const [begin, end] = [from - kept.logIndex, until - kept.logIndex];
  const counts = new Map<Height, number>();
  for (const height of heights.slice(begin, end)) counts.set(height, (counts.get(height) ?? 0) + 1);
  return { filled: [...counts].map(([height, count]) => ({ height, count })), ids: ids.slice(begin, end) };
}

export function headersIn(tables: MemoryTables, { from, until }: Span): Header[] {
  let first = until;
  while (first > from && blockIn(tables, first - 1) !== null) first--;
  return tables.blocks.slice(first - 1, until - 1).map(({ header }) => header);
}

export const lastBlockIn = ({ blocks }: MemoryTables, { from, until }: Span, logSizeMax: number): FinalBlock | null =>
  held(blocks.slice(from - 1, until - 1)).findLast(({ header }) => header.logSize <= logSizeMax) ?? null;

export function fillIn(tables: MemoryTables, blocks: readonly FinalBlock[], whole: Span | null): void {
  for (const block of blocks) {
    const { height, logSize } = block.header;
    if (height < tables.kept.height) continue;
    tables.blocks[height - 1] = block;
    // Correct the height stored with each of the block's transaction IDs. The IDs arrived before the block, so their
    // heights came from a peer and were unverified.
    for (const [i, id] of block.txIds.entries()) {
      const index = logSize - block.txIds.length + i;
      if (tables.places.get(id)?.index === index) tables.places.set(id, { height, index });
      tables.heights[index - tables.kept.logIndex] = height;
    }
  }
  tables.missing = withoutWhole(tables.missing, whole);
}

export function restoreIn(tables: MemoryTables, block: FinalBlock): void {
  const { height } = block.header;
  if (height >= tables.kept.height || changesSet(tables, height)) tables.blocks[height - 1] = block;
}

const changesSet = ({ sets }: MemoryTables, height: Height): boolean => sets.some(({ from }) => from === height + 1);

/** Drops the history before `kept`. When the node jumps to an anchor, `kept` may lie above the current tip. */
function keepFrom(tables: MemoryTables, kept: Kept): void {
  const { blocks, ids, heights, places, tiles } = tables;
  for (let height = tables.kept.height; height < kept.height && height <= blocks.length; height++)
    if (!changesSet(tables, height)) delete blocks[height - 1];
  const count = kept.logIndex - tables.kept.logIndex;
  heights.splice(0, count);
  for (const id of ids.splice(0, count)) if ((places.get(id)?.index ?? 0) < kept.logIndex) places.delete(id);
  for (const key of tiles.keys()) {
    const [tier = 0, column = 0] = key.split("/").map(numberOf);
    if (column < firstKeptColumn(tier, kept)) tiles.delete(key);
  }
  tables.missing = missingFrom(tables.missing, kept);
  tables.kept = kept;
}

function pruneBefore(tables: MemoryTables, height: Height): void {
  const first = held(tables.blocks.slice(tables.kept.height, height)).at(-1);
  if (first !== undefined) keepFrom(tables, keptFrom(first.header));
}

export const tileIn = (tables: MemoryTables, tier: number, column: number): Bytes | null =>
  tables.tiles.get(tileRecordKey(tier, column)) ?? null;

export function pruneIn({ blocks }: MemoryTables, height: Height): void {
  for (const block of held(blocks.slice(0, height - 1)))
    if (block.body !== null && block.body.length > 0) blocks[block.header.height - 1] = { ...block, body: null };
}

/** Adapts the in-memory data to the `Tables` interface of apply.ts. */
function actOn(tables: MemoryTables): Tables {
  const { slots, damaged, certificates, candidates, blocks, places, tiles, sets, pool, evidence } = tables;
  return {
    get voteFloor() {
      return tables.voteFloor;
    },
    get promisedAttempt() {
      return tables.promisedAttempt;
    },
    get signedGenesis() {
      return tables.signedGenesis;
    },
    get tip() {
      return blocks.at(-1) ?? null;
    },
    slot: (slot) => slots.get(slotKey(slot)) ?? (damaged.has(slotKey(slot)) ? "damaged" : undefined),
    fillSlot: (message) => slots.set(slotKey(slotOf(message)), message),
    lowerFloor: (voteFloor) => Object.assign(tables, { voteFloor }),
    markRevival: (revival) => Object.assign(tables, { revival }),
    markFork: (fork) => Object.assign(tables, { fork }),
    markRequests: (requests) => Object.assign(tables, { requests }),
    raiseFloor(voteFloor) {
      tables.voteFloor = voteFloor;
      for (const [key, { height }] of slots) if (height < voteFloor) slots.delete(key);
      for (const key of damaged) if (key < numberKey(voteFloor)) damaged.delete(key);
    },
    markForgot(forgot) {
      tables.forgot = forgot;
    },
    promise(attempt, network) {
      tables.promisedAttempt = attempt;
      tables.promisedNetwork = network;
    },
    putGenesis(record) {
      tables.signedGenesis = record;
    },
    keepCertificate: (certificate) => putFirst(certificates, certificateRecordKey(certificate), certificate),
    keepCandidate: (candidate) => putFirst(candidates, keyOf(candidate), candidate),
    append(block) {
      const body = block.txIds.length === 0 ? [] : (block.body ?? candidates.get(keyOf(block))?.body ?? null);
      blocks.push({ ...block, body });
      for (const id of block.txIds) enter(tables, id, block.header.height);
    },
    skip(part, until) {
      tables.missing = withSkipped(tables.missing, blocks.length, until);
      enterSkipped(tables, part, until);
    },
    restart(kept, part) {
      keepFrom(tables, kept);
      tables.anchor = kept.height;
      pool.clear();
      enterSkipped(tables, part, kept.height);
    },
    pruneBefore: (height) => pruneBefore(tables, height),
    forgetThrough(height) {
      for (const [key, certificate] of certificates) if (certificate.height <= height) certificates.delete(key);
      for (const [key, { header }] of candidates) if (header.height <= height) candidates.delete(key);
    },
    putTile: ({ tier, column, bytes }) => tiles.set(tileRecordKey(tier, column), bytes),
    keepSet: (set) => sets.push(set),
    keepInPool(entries) {
      for (const { id, tx } of entries)
        if (!isInWindow(places.get(id) ?? null, tables.signedGenesis, blocks.at(-1)?.header)) putFirst(pool, id, tx);
    },
    dropFromPool(ids) {
      for (const id of ids) pool.delete(id);
    },
    markUnconfirmed(height) {
      tables.unconfirmed = height;
    },
    markExpired(ids) {
      tables.expired = ids;
    },
    accuse: (pair) => evidence.set(evidenceKey(pair.first.seat, pair.first.height), pair),
    keepStep(step) {
      blocks[step.header.height - 1] = stepBlock(step);
      sets.push(setOfStep(step));
    },
  };
}

/** Appends the IDs of the skipped blocks before `until` to the log. The blocks themselves leave holes in `blocks`. */
function enterSkipped(tables: MemoryTables, part: LogPart, until: Height): void {
  let at = 0;
  for (const { height, count } of part.filled)
    for (const end = at + count; at < end; at++) enter(tables, part.ids[at] as TxId, height);
  tables.blocks.length = until - 1;
}

/** Appends an ID to the log, and removes its transaction from the pool. */
function enter({ ids, heights, places, pool, kept }: MemoryTables, id: TxId, height: Height): void {
  places.set(id, { height, index: kept.logIndex + ids.length });
  ids.push(id);
  heights.push(height);
  pool.delete(id);
}

const keyOf = ({ header, blockId }: TipMark): string => blockKey(header.height, blockId);

function putFirst<K, V>(map: Map<K, V>, key: K, value: V): void {
  if (!map.has(key)) map.set(key, value);
}
