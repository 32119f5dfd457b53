/**
 * Implements `Store` on any engine (engine.ts), and adds group commit, the index of transaction IDs and the index of
 * the pool. apply.ts decides what a batch changes, and the engine makes the bytes durable.
 */
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { PoolEntry, WriteBatch, WriteResult } from "@/lib/validator/records/writes";
import { applyBatch, type TipMark } from "./apply";
import { type Birth, readBootImage } from "./boot";
import type { Change, Engine } from "./engine";
import { readFormat, refuseNewer } from "./format";
import { createGroupCommit, type JobResult, settleEach } from "./groupCommit";
import { type IdIndex, openIdIndex } from "./idIndex";
import { unpackIds } from "./idsRecord";
import { isInWindow, isPrunable } from "./kept";
import { readKept } from "./keptMark";
import { below, EVERYTHING, only } from "./keys";
import { type Placed, readLogPart } from "./logReads";
import { createPoolIndex, type PoolIndex } from "./poolIndex";
import { createPoolWrites, type PoolWrites, type Submitted } from "./poolWrites";
import { createPruner, type Pruner } from "./pruning";
import { loadReadSet, readFloor, readSignedGenesis, scopeOf } from "./readSet";
import { readBlocks, readHeaders, readLastBlock, readMissing, readTile, readTip } from "./reads";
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
  /** The size parameters of the ID index's hash tables (runs.ts). Tests pass smaller values. */
  readonly shape?: Shape;
  /** The mean pause between writing two pieces of the disk reserve (reserve.ts). Tests pass a shorter one. */
  readonly reservePauseMs?: number;
}

export interface DurableStore extends Store {
  /** Resolves when neither pruning nor the ID index has work under way. */
  settled(): Promise<void>;
}

export async function openDurableStore(
  engine: Engine,
  birth: Birth,
  options: DurableOptions = {},
): Promise<DurableStore> {
  refuseNewer(await engine.read(["marks"], readFormat));
  const { vrfSecret } = birth.identity;
  const rebuilt = <T>(read: () => Promise<T>): Promise<T> => rebuilding(engine, read);
  const stored = openIdIndex(engine, vrfSecret, options.shape);
  const index: IdIndex = { ...stored, find: (ids) => rebuilt(() => stored.find(ids)) };
  const pool = await openPoolIndex(engine);
  const floor = await engine.read(["marks"], readFloor);
  let signedGenesis: SignedGenesis | null = null;
  const memory: Memory = {
    index,
    pool,
    pruner: createPruner(engine, ({ logIndex }) => index.dropBelow(logIndex)),
    async signedGenesis() {
      signedGenesis ??= await rebuilt(() => engine.read(["marks"], readSignedGenesis));
      return signedGenesis;
    },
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
      // The stored pool may still hold transactions that are already final (poolWrites.ts). Remove them.
      const final = await finalAmong(memory, image.pool);
      if (final.length > 0 && isPrunable(memory.tip?.header)) await writes.submit({ dropFromPool: final });
      else pool.remove(final);
      return { ...image, pool: image.pool.filter(({ id }) => pool.has(id)) };
    },
    write: (batch) => writes.submit(batch),
    block: async (height) => (await rebuilt(() => readBlocks(engine, height, 1, 0)))[0] ?? readStep(engine, height),
    blocks: (from, countMax, bytesMax) => rebuilt(() => readBlocks(engine, from, countMax, bytesMax)),
    find: index.find,
    headers: (span) => readHeaders(engine, span),
    lastBlock: (span, logSizeMax) => rebuilt(() => readLastBlock(engine, span, logSizeMax)),
    log: (from, until) => rebuilt(() => readLogPart(engine, from, until)),
    tile: (tier, column) => rebuilt(() => readTile(engine, tier, column)),
    kept: () => rebuilt(() => engine.read(["marks"], readKept)),
    prune(height) {
      // Bodies above the tip are never pruned, because they belong to proposed blocks that stored votes depend on.
      const until = Math.min(height, (memory.tip?.header.height ?? 0) + 1);
      const prune: Change = { type: "remove", table: "bodies", range: below(until) };
      return engine.write(["bodies"], "strict", async () => ({ changes: [prune], value: undefined }));
    },
    restore: async (block) => indexAgain(index, await restoreBlock(engine, block)),
    missing: () => engine.read(["marks"], readMissing),
    fill: async (blocks, whole) => indexAgain(index, await fillBlocks(engine, blocks, whole)),
    async usage() {
      const { usedBytes, quotaBytes } = await engine.usage();
      // Allocate the reserve if necessary. The reserve is disk space that is set aside for votes and blocks
      // (reserve.ts). The first call of `usage` skips this large write, which would delay the validator's start.
      if (!wasAsked) {
        wasAsked = true;
        return { usedBytes, quotaBytes };
      }
      return { usedBytes, quotaBytes: (await reserve.keep()) ? quotaBytes : usedBytes };
    },
    settled: () => memory.pruner.settled().then(index.settled),
    close() {
      writes.close();
      engine.close();
    },
  };
}

/**
 * Runs `write`. If the disk is full, frees the reserved disk space (reserve.ts) and retries once. The reserve is for
 * votes and blocks, so a write that contains submitted transactions fails instead.
 */
async function withReserve<T>(reserve: Reserve, batches: readonly WriteBatch[], write: () => Promise<T>): Promise<T> {
  const isSubmitted = batches.some(({ pool }) => pool !== undefined);
  if (isSubmitted && reserve.isFull()) throw new StorageError("quota", "the disk is almost full");
  try {
    return await write();
  } catch (error) {
    if (!isQuota(error)) throw error;
    if (isSubmitted) reserve.noteFull();
    if (isSubmitted || !(await reserve.spend())) throw error;
    return write();
  }
}

/** The store's in-memory state. It is updated only after a write is durable. */
interface Memory extends Known {
  readonly index: IdIndex;
  readonly pool: PoolIndex;
  readonly pruner: Pruner;
  signedGenesis(): Promise<SignedGenesis | null>;
  tip: TipMark | null;
  voteFloor: Height;
}

const NOTHING_SUBMITTED: Submitted = { places: new Map(), signedGenesis: null };

/** Commits all batches in one database transaction, in order. */
async function commit(
  engine: Engine,
  memory: Memory,
  batches: readonly WriteBatch[],
): Promise<readonly JobResult<WriteResult>[]> {
  const emptied = memory.pool.emptied();
  const tidied = emptied.map((key): Change => ({ type: "remove", table: "pool", range: only(key) }));
  const submitted = batches.some(({ pool }) => pool) ? await lookUpSubmitted(memory, batches) : NOTHING_SUBMITTED;
  const poolWrites = (): PoolWrites => createPoolWrites(memory.pool, submitted);
  const { writes, responses } =
    (engine.add && (await commitVotes(engine, memory, poolWrites(), batches, tidied))) ??
    (await commitFully(engine, memory, poolWrites(), batches, tidied));
  memory.pool.forget(emptied);
  remember(memory, writes);
  for (const [i, { voteFloor = 0 }] of batches.entries())
    if (responses[i]?.ok) memory.voteFloor = Math.max(memory.voteFloor, voteFloor);
  return responses;
}

/**
 * The "full commit": first reads everything that the batches depend on, and then writes. It works for any kind of
 * batch, unlike the fast path for votes (voteCommit.ts), which writes without reading.
 */
const commitFully = (
  engine: Engine,
  memory: Memory,
  pool: PoolWrites,
  batches: readonly WriteBatch[],
  tidied: readonly Change[],
): Promise<Committed> =>
  engine.write(scopeOf(batches, tidied.length > 0), "strict", async (reader) => {
    const reads = await loadReadSet(reader, batches, memory.tip?.header.height ?? 0, engine.isAlone);
    const writes = createWriteSet(reads, memory.tip, pool);
    const responses = settleEach(batches, (batch) => {
      if (batch.final !== undefined) refuseOvertaken(memory, reads.tipHeight);
      return applyBatch(writes.tables, batch);
    });
    const isExact = isPrunable(writes.tables.tip?.header) || batches.some(({ dropFromPool }) => dropFromPool);
    const removals = isExact ? await pool.removals(reader) : [];
    return { changes: [...writes.changes, ...removals, ...pool.puts(), ...tidied], value: { writes, responses } };
  });

/**
 * Throws if another store object, such as one in another tab, has appended blocks to the same database. This store must
 * not append after those blocks, because its in-memory index of transaction IDs lacks their transactions.
 */
function refuseOvertaken({ tip }: Memory, height: number): void {
  const known = tip?.header.height ?? 0;
  if (known !== height)
    throw new StorageError(
      "conflict",
      `the chain on disk ends at height ${height} instead of ${known}: reopen the store`,
    );
}

function remember(memory: Memory, { tables, pool, logged, anchors, prunes }: WriteSet): void {
  pool.remember();
  for (const { logIndex } of anchors) memory.index.dropBelow(logIndex);
  for (const { first, part } of logged) memory.index.add(first, part);
  memory.tip = tables.tip;
  for (const height of prunes) memory.pruner.request(height);
}

/**
 * Looks up the batches' submitted transactions in the log, because a transaction may become final while it waits to be
 * written. The lookup runs only from chain version 3 on, where the stored pool must hold no final transaction
 * (poolWrites.ts).
 */
async function lookUpSubmitted(memory: Memory, batches: readonly WriteBatch[]): Promise<Submitted> {
  const ids = batches.flatMap(({ pool = [] }) => pool.map(({ id }) => id));
  const found = isPrunable(memory.tip?.header) ? await memory.index.find(ids) : [];
  const places = new Map(ids.map((id, i) => [id, found[i] ?? null]));
  const isNeeded = ids.length > 0 && (found.some((place) => place !== null) || batches.some(({ final }) => final));
  return { places, signedGenesis: isNeeded ? await memory.signedGenesis() : null };
}

/**
 * Updates the index of transaction IDs after backfill or a repair has rewritten these records of IDs. A rewrite can
 * correct the block height that is recorded for an ID, and the index may still have the old height in memory.
 */
function indexAgain(index: IdIndex, records: readonly Placed[]): void {
  for (const { first, record } of records) index.add(first, { filled: record.filled, ids: unpackIds(record.ids) });
}

async function openPoolIndex(engine: Engine): Promise<PoolIndex> {
  const pool = createPoolIndex();
  const entries = await engine.read(["pool"], (reader) => reader.entries("pool", EVERYTHING));
  for (const { key, value } of entries) {
    const record = open("pool", key, poolRecord, value);
    const waiting = (record === "damaged" ? await rebuiltPool(engine, key) : record) ?? [];
    pool.add(
      key,
      waiting.map(({ id }) => id),
    );
  }
  return pool;
}

/**
 * Tries to correct a damaged pool record, and returns its entries. Returns undefined if the correction fails. The
 * record then counts as empty and is later deleted, which is safe because no vote depends on the pool. `boot()` reports
 * the loss as `isPoolDamaged`.
 */
async function rebuiltPool(engine: Engine, key: string): Promise<readonly PoolEntry[] | undefined> {
  const read = () =>
    engine.read(["pool"], async (reader) => openWhole("pool", key, poolRecord, await reader.get("pool", key)));
  return rebuilding(engine, read).catch((error) => {
    if (error instanceof DamagedRecord) return undefined;
    throw error;
  });
}

/**
 * Returns the IDs of the mempool entries that are already final, so that the caller can remove them. Only the
 * deduplication window (the most recent part of the log) counts. A transaction that became final before the window may
 * be submitted again, so its entry stays in the mempool.
 */
async function finalAmong(
  { index, tip, signedGenesis }: Memory,
  entries: readonly PoolEntry[],
): Promise<readonly TxId[]> {
  const ids = entries.map(({ id }) => id);
  const places = await index.find(ids);
  if (places.every((place) => place === null)) return [];
  const genesis = await signedGenesis();
  return ids.filter((_, i) => isInWindow(places[i] ?? null, genesis, tip?.header));
}
