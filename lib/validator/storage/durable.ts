/**
 * The store on any engine (engine.ts): group commit in front of it, the index of transaction ids and that of the pool
 * beside it. apply.ts decides what a batch does; the engine makes bytes durable.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { PoolEntry, WriteBatch, WriteResult } from "@/lib/validator/records/writes";
import { applyBatch, type TipMark } from "./apply";
import { type Birth, readBootImage } from "./boot";
import type { Change, Engine } from "./engine";
import { type Answer, answerEach, createGroupCommit } from "./groupCommit";
import { type IdIndex, openIdIndex } from "./idIndex";
import { unpackIds } from "./idsRecord";
import { below, EVERYTHING, only } from "./keys";
import { type Placed, readLogPart } from "./logReads";
import { createPoolIndex, type PoolIndex } from "./poolIndex";
import { loadReadSet, readFloor, scopeOf } from "./readSet";
import { readBlocks, readKept, readLastBlock, readMissing, readTile, readTip } from "./reads";
import { rebuilding } from "./rebuild";
import { DamagedRecord, open, openWhole, poolRecord } from "./records";
import { createReserve, isQuota, type Reserve } from "./reserve";
import { fillBlocks, restoreBlock } from "./restore";
import type { Shape } from "./runs";
import { readStep } from "./steps";
import { StorageError, type Store } from "./store";
import { type Committed, commitVotes, type Known } from "./voteCommit";
import { createWriteSet, type WriteSet } from "./writeSet";

export interface DurableOptions {
  /** Sizes of the id index; smaller ones for tests. */
  readonly shape?: Shape;
  /** Between the pieces of the room that is kept free; shorter for tests. */
  readonly reservePauseMs?: number;
}

export interface DurableStore extends Store {
  /** Resolves when the id index has no work under way. */
  settled(): Promise<void>;
}

export async function openDurableStore(
  engine: Engine,
  birth: Birth,
  options: DurableOptions = {},
): Promise<DurableStore> {
  const { vrfSecret } = birth.identity;
  const rebuilt = <T>(read: () => Promise<T>): Promise<T> => rebuilding(engine, read);
  const stored = openIdIndex(engine, vrfSecret, options.shape);
  const index: IdIndex = { ...stored, find: (ids) => rebuilt(() => stored.find(ids)) };
  const pool = await openPoolIndex(engine, index);
  const floor = await engine.read(["marks"], readFloor);
  const memory: Memory = {
    index,
    pool,
    tip: await rebuilt(() => engine.read(["blocks", "ids"], readTip)),
    voteFloor: floor === "damaged" ? Number.POSITIVE_INFINITY : floor,
  };
  const reserve = createReserve(engine, options.reservePauseMs);
  let wasAsked = false;
  const writes = createGroupCommit((batches: readonly WriteBatch[]) =>
    withReserve(reserve, batches, () => commit(engine, memory, batches)),
  );
  return {
    async boot() {
      const image = await rebuilt(() => readBootImage(engine, birth, pool));
      // Submissions that were final already when they were written are removed here.
      await dropFinal(memory, image.pool);
      return { ...image, pool: image.pool.filter(({ id }) => pool.has(id)) };
    },
    write: (batch) => writes.submit(batch),
    block: async (height) => (await rebuilt(() => readBlocks(engine, height, 1, 0)))[0] ?? readStep(engine, height),
    blocks: (from, countMax, bytesMax) => rebuilt(() => readBlocks(engine, from, countMax, bytesMax)),
    find: index.find,
    lastBlock: (span, logSizeMax) => rebuilt(() => readLastBlock(engine, span, logSizeMax)),
    log: (from, until) => rebuilt(() => readLogPart(engine, from, until)),
    tile: (tier, column) => rebuilt(() => readTile(engine, tier, column)),
    kept: () => rebuilt(() => engine.read(["marks"], readKept)),
    prune(height) {
      // Bodies above the tip are those of candidates, and votes rest on them.
      const until = Math.min(height, (memory.tip?.header.height ?? 0) + 1);
      const prune: Change = { type: "remove", table: "bodies", range: below(until) };
      return engine.write(["bodies"], "strict", async () => ({ changes: [prune], value: undefined }));
    },
    restore: async (block) => indexAgain(index, await restoreBlock(engine, block)),
    missing: () => engine.read(["marks"], readMissing),
    fill: async (blocks, whole) => indexAgain(index, await fillBlocks(engine, blocks, whole)),
    async usage() {
      const { usedBytes, quotaBytes } = await engine.usage();
      // The first question comes while a validator starts, which should not wait for a large write.
      if (!wasAsked) {
        wasAsked = true;
        return { usedBytes, quotaBytes };
      }
      return { usedBytes, quotaBytes: (await reserve.keep()) ? quotaBytes : usedBytes };
    },
    settled: index.settled,
    close() {
      writes.close();
      engine.close();
    },
  };
}

/** On a full disk votes and blocks take the room that is kept for them; submissions do not. */
async function withReserve<T>(reserve: Reserve, batches: readonly WriteBatch[], write: () => Promise<T>): Promise<T> {
  const isSubmitted = batches.some(({ pool }) => pool !== undefined);
  if (isSubmitted && reserve.isFull()) throw new StorageError("quota", "the disk is almost full");
  try {
    return await write();
  } catch (fault) {
    if (!isQuota(fault)) throw fault;
    if (isSubmitted) reserve.noteFull();
    if (isSubmitted || !(await reserve.spend())) throw fault;
    return write();
  }
}

/** What is kept in memory; it changes when a write is durable. */
interface Memory extends Known {
  readonly index: IdIndex;
  tip: TipMark | null;
  voteFloor: Height;
}

/** All batches in one transaction, in their order. */
async function commit(
  engine: Engine,
  memory: Memory,
  batches: readonly WriteBatch[],
): Promise<readonly Answer<WriteResult>[]> {
  const emptied = memory.pool.emptied();
  const tidied = emptied.map((key): Change => ({ type: "remove", table: "pool", range: only(key) }));
  const { writes, answers } =
    (await commitVotes(engine, memory, batches, tidied)) ?? (await commitFully(engine, memory, batches, tidied));
  memory.pool.forget(emptied);
  remember(memory, writes);
  for (const [i, { voteFloor = 0 }] of batches.entries())
    if (answers[i]?.ok) memory.voteFloor = Math.max(memory.voteFloor, voteFloor);
  return answers;
}

/** Reads all that the batches depend on before it writes. */
const commitFully = (
  engine: Engine,
  memory: Memory,
  batches: readonly WriteBatch[],
  tidied: readonly Change[],
): Promise<Committed> =>
  engine.write(scopeOf(batches, tidied.length > 0), "strict", async (reader) => {
    const reads = await loadReadSet(reader, batches, memory.tip?.header.height ?? 0, engine.isAlone);
    const writes = createWriteSet(reads, memory.tip, memory.pool);
    const answers = answerEach(batches, (batch) => {
      if (batch.final !== undefined) refuseOvertaken(memory, reads.tipHeight);
      return applyBatch(writes.tables, batch);
    });
    return { changes: [...writes.changes, ...tidied], value: { writes, answers } };
  });

/** Refuses blocks after another store has appended some to the same data: this store's index lacks them. */
function refuseOvertaken({ tip }: Memory, height: number): void {
  const known = tip?.header.height ?? 0;
  if (known !== height)
    throw new StorageError(
      "conflict",
      `the chain on disk ends at height ${height} instead of ${known}: reopen the store`,
    );
}

function remember(memory: Memory, { appended, skipped, pooled }: WriteSet): void {
  for (const { key, ids } of pooled) memory.pool.add(key, ids);
  const grown = appended.map(({ header: { height, logSize }, txIds }) => ({
    first: logSize - txIds.length,
    part: { filled: [{ height, count: txIds.length }], ids: txIds },
  }));
  for (const { first, part } of [...skipped, ...grown]) {
    memory.index.add(first, part);
    memory.pool.remove(part.ids);
  }
  const last = appended.at(-1);
  if (last !== undefined) memory.tip = { blockId: last.blockId, header: last.header };
}

/** The end of the log is in memory, with the heights that these records had before. */
function indexAgain(index: IdIndex, records: readonly Placed[]): void {
  for (const { first, record } of records) index.add(first, { filled: record.filled, ids: unpackIds(record.ids) });
}

async function openPoolIndex(engine: Engine, index: IdIndex): Promise<PoolIndex> {
  const pool = createPoolIndex();
  const entries = await engine.read(["pool"], (reader) => reader.entries("pool", EVERYTHING));
  for (const { key, value } of entries) {
    const record = open("pool", key, poolRecord, value);
    const waiting = (record === "damaged" ? await rebuiltPool(engine, key) : record) ?? [];
    pool.add(
      key,
      waiting.map(({ id }) => id),
    );
    await dropFinal({ pool, index }, waiting);
  }
  return pool;
}

/** No vote rests on the pool, so a record that stays damaged is dropped like an empty one. The boot image reports it. */
async function rebuiltPool(engine: Engine, key: string): Promise<readonly PoolEntry[] | undefined> {
  const read = () =>
    engine.read(["pool"], async (reader) => openWhole("pool", key, poolRecord, await reader.get("pool", key)));
  return rebuilding(engine, read).catch((fault) => {
    if (fault instanceof DamagedRecord) return undefined;
    throw fault;
  });
}

async function dropFinal({ pool, index }: Pick<Memory, "pool" | "index">, entries: readonly PoolEntry[]) {
  const ids = entries.map(({ id }) => id);
  const places = await index.find(ids);
  pool.remove(ids.filter((_, i) => places[i] !== null));
}
