/**
 * The index from transaction IDs to log positions, a log-structured merge tree. The newest IDs are in an in-memory map,
 * the tail. Older IDs are in runs: immutable hash tables on disk, each with a Bloom filter in memory. Nearly every ID
 * that is looked up is not in the log, and the tail and the filters answer such look-ups without a disk read. If a
 * filter reports a possible hit, the index reads one bucket of the run, and confirms the hit against the block's stored
 * IDs. The index has no record per transaction.
 */
import type { Bytes } from "@/lib/base/bytes";
import { createSerialQueue } from "@/lib/base/serialQueue";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { TxPlace } from "@/lib/validator/records/blocks";
import type { Engine } from "./engine";
import { confirm, type Runs, type Suspect, suspectsOf } from "./idLookUp";
import { dropRun, dropRunsBelow, loadRuns, mergeRuns, writeRun } from "./idRuns";
import { type IdsRecord, idsRecord, unpackIds } from "./idsRecord";
import { readKept } from "./keptMark";
import { below, EVERYTHING, numberOf } from "./keys";
import { countOf } from "./logReads";
import { openWhole } from "./records";
import { addEntry, bucketOf, endOf, FANOUT, idsOf, keyMaker, type Run, SHAPE } from "./runs";
import { StorageError } from "./store";

export interface IdIndex {
  /**
   * Returns the block height and log position of each ID's newest occurrence, or null for an ID that is not in the log.
   */
  find(ids: readonly TxId[]): Promise<(TxPlace | null)[]>;
  /**
   * Indexes one stored record of transaction IDs, usually the IDs of one block. The record may be new, or may replace
   * an earlier one. `first` is the log position of its first ID.
   */
  add(first: number, part: LogPart): void;
  /** Removes the IDs below this log position from the index. Call this after the store has pruned them from the log. */
  dropBelow(logIndex: number): void;
  /** Resolves when the index has finished all of its pending disk writes. */
  settled(): Promise<void>;
}

/** Maximum number of attempts at one look-up. An attempt that finds a part of the index damaged rebuilds that part. */
const ATTEMPTS_MAX = 8;
/**
 * The number of ID records that one database read fetches while the index loads. 64 records hold at most 80 MiB of IDs,
 * and usually far less.
 */
const BLOCKS_AT_ONCE = 64;

/**
 * Opens the index, but does not load it until its first use. Loading takes longer as the log grows, and the store's
 * startup time must not depend on the size of the log.
 * @param secret randomizes which bucket an ID goes to. See {@link keyMaker}.
 */
export function openIdIndex(engine: Engine, secret: Bytes, shape = SHAPE): IdIndex {
  const index: Index = {
    engine,
    shape,
    keyOf: keyMaker(secret),
    tail: new Map(),
    runs: [],
    from: 0,
    end: 0,
    isLoaded: false,
  };
  /** Serializes all changes to the runs. */
  const serially = createSerialQueue();
  let growing = false;
  let reloading: Promise<void> | undefined;

  function load(): Promise<void> {
    return reloading ?? begin(() => reload(index));
  }

  /**
   * Starts `task`, which loads or repairs the index, and makes look-ups wait for it. If the task fails, the waiting
   * look-ups get its error, and the next look-up loads the index again.
   */
  function begin(task: () => Promise<void>): Promise<void> {
    const begun = serially(task);
    reloading = begun;
    begun.catch((error) => {
      if (reloading === begun) reloading = undefined;
      ignoreError(error);
    });
    return begun;
  }

  /**
   * Moves IDs from memory to disk once there are enough of them to fill a run (one hash table on disk). If a write
   * fails, the IDs stay in memory, and the write is retried after the next block.
   */
  async function growSoon(): Promise<void> {
    if (growing || !hasFullRun(index)) return;
    growing = true;
    await serially(() => grow(index)).catch(ignoreError);
    growing = false;
  }

  return {
    async find(ids) {
      if (ids.length === 0) return [];
      for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        await load();
        const places = ids.map((id): TxPlace | null => {
          const placed = index.tail.get(id);
          return placed === undefined ? null : { height: placed.height, index: placed.index };
        });
        const suspects = suspectsOf(index, ids, places);
        const damaged = suspects.length === 0 ? undefined : await confirm(index, suspects, places);
        if (damaged === undefined) return places;
        // A bucket of this run could not be read. If the run was merged or pruned during the look-up, that is expected,
        // and a retry is enough. Otherwise the run is damaged and must be rebuilt.
        if (index.runs.includes(damaged.run)) void begin(() => replace(index, damaged));
      }
      throw new StorageError("failed", "the index of transaction ids cannot be read");
    },
    add(first, part) {
      addToTail(index, first, part);
      load().then(growSoon, ignoreError);
    },
    dropBelow(logIndex) {
      const isRunGone = Math.floor(logIndex / shape.runIds) > Math.floor(index.from / shape.runIds);
      forgetBelow(index, logIndex);
      // Delete the pruned runs from disk. A failure is ignored: if this deletion fails or a crash undoes it, the next
      // call of `dropRunsBelow` deletes the leftover runs too.
      if (isRunGone) serially(() => dropRunsBelow(engine, shape, logIndex)).catch(ignoreError);
    },
    async settled() {
      await reloading?.catch(ignoreError);
      await serially(async () => undefined);
    },
  };
}

interface Index extends Runs {
  /**
   * The newest IDs, which are not in a run (a hash table on disk) yet. Each maps to its newest occurrence in the log.
   */
  tail: Map<TxId, Placed>;
  /** The size of the log. */
  end: number;
  /**
   * False until the index is first loaded from disk. Until then, `tail` has only the IDs that were added since the
   * store was opened.
   */
  isLoaded: boolean;
}

/**
 * The location of an ID that is indexed in memory (`Index.tail`). The fields are flat, not nested, to save allocations,
 * because the index may add millions of IDs a minute.
 */
interface Placed extends TxPlace {
  /** The key of the ID record that holds this ID, which is the record's first log position. */
  readonly first: number;
}

/** Returns the log position at which the next run (a hash table on disk) will begin, after all existing runs. */
function covered({ runs, shape, from }: Index): number {
  const last = runs.at(-1);
  return last === undefined ? from - (from % shape.runIds) : endOf(shape, last);
}

const hasFullRun = (index: Index): boolean => index.isLoaded && index.end >= covered(index) + index.shape.runIds;

function addToTail(index: Index, first: number, { filled, ids }: LogPart): void {
  const begin = Math.max(covered(index), index.from);
  let offset = 0;
  for (const { height, count } of filled)
    for (const end = offset + count; offset < end; offset++)
      if (first + offset >= begin) place(index, ids[offset] as TxId, { height, index: first + offset, first });
  index.end = Math.max(index.end, first + ids.length);
}

function place({ tail }: Index, id: TxId, placed: Placed): void {
  if (placed.index >= (tail.get(id)?.index ?? 0)) tail.set(id, placed);
}

const cutTail = ({ tail }: Index, from: number): void =>
  tail.forEach(({ index }, id) => void (index < from && tail.delete(id)));

/** Sets the index's list of runs (hash tables on disk), leaving out each run whose log positions are all pruned. */
function setRuns(index: Index, runs: readonly Run[]): void {
  index.runs = runs.filter((run) => endOf(index.shape, run) > index.from);
}

/** Drops from memory the IDs below log position `from`, and the runs that lie entirely below that position. */
function forgetBelow(index: Index, from: number): void {
  if (from <= index.from) return;
  if (from > covered(index)) cutTail(index, from);
  index.from = from;
  setRuns(index, index.runs);
}

/**
 * Builds a new index from disk, and then replaces the contents of `index` in one step. If the older IDs (the runs) and
 * the newest IDs (the tail) were replaced separately, a look-up in between would miss IDs.
 */
async function reload(index: Index): Promise<void> {
  const { engine, shape } = index;
  const { logIndex: from } = await engine.read(["marks"], readKept);
  const runs = await loadRuns(engine, shape, from);
  const fresh: Index = { ...index, from, runs, tail: new Map(), end: from, isLoaded: true };
  for (let at: number | undefined = covered(fresh); at !== undefined; ) {
    at = await loadTail(fresh, at);
    await grow(fresh);
  }
  // While `fresh` was loading, the store may have pruned or added blocks. Copy those changes from `index` to `fresh`.
  forgetBelow(fresh, index.from);
  const begin = Math.max(covered(fresh), fresh.from);
  for (const [id, placed] of index.tail) if (placed.index >= begin) place(fresh, id, placed);
  Object.assign(index, fresh, { end: Math.max(index.end, fresh.end) });
}

/**
 * Moves the oldest IDs from memory (the tail) to disk. Each group of `runIds` log positions becomes one hash table,
 * called a run. After each new run, merges the last four runs into one if `dueForMerge` allows it.
 */
async function grow(index: Index): Promise<void> {
  const { engine, shape, keyOf, tail } = index;
  while (hasFullRun(index)) {
    // The new run covers the next `runIds` log positions. It holds fewer IDs if some of those positions are pruned, or
    // if an ID occurs twice in the log. The tail keeps only an ID's newest position.
    const end = covered(index) + shape.runIds;
    const words: number[] = [];
    tail.forEach(({ first, index: at }, id) => void (at < end && addEntry(words, keyOf(id), first, at - first)));
    const run = await writeRun(engine, shape, end / shape.runIds - 1, new Uint32Array(words));
    setRuns(index, [...index.runs, run]);
    cutTail(index, end);
    for (let due = dueForMerge(index); due !== undefined; due = dueForMerge(index)) {
      const merged = await mergeRuns(engine, shape, due);
      if (merged === undefined) break;
      setRuns(index, [...index.runs.slice(0, -FANOUT), merged]);
    }
  }
}

/**
 * Returns the last four runs if they should be merged now. A run is a hash table on disk, and its level determines its
 * size. The conditions are:
 * - The four runs have the same level, which is not the highest level.
 * - They are aligned. For example, runs 4 to 7 of a level can be merged, but runs 5 to 8 cannot.
 * - If the store has pruned, they cover at most a quarter of the remaining log. Pruning drops only whole runs, so a
 *   larger run would keep many pruned IDs on disk.
 */
function dueForMerge({ runs, shape, from, end }: Index): readonly Run[] | undefined {
  const last = runs.slice(-FANOUT);
  const [eldest] = last;
  if (last.length < FANOUT || eldest === undefined || eldest.level >= shape.levels - 1) return undefined;
  if (last.some(({ level }) => level !== eldest.level)) return undefined;
  if (from > 0 && FANOUT * idsOf(shape, eldest) > (end - from) / 4) return undefined;
  return eldest.number % FANOUT === 0 ? last : undefined;
}

/** Drops the run whose bucket could not be read, and rebuilds it from the log. */
async function replace(index: Index, { run, key }: Suspect): Promise<void> {
  await dropRun(index.engine, run, bucketOf(index.shape, run, key[0]));
  await reload(index);
}

/**
 * Reads the next batch of IDs from disk, starting at log position `from`, and adds them to the index's in-memory part
 * (the tail). Returns the position at which to continue, or undefined at the end of the log.
 */
async function loadTail(index: Index, from: number): Promise<number | undefined> {
  const entries = await index.engine.read(["ids", "marks"], async (reader) => {
    forgetBelow(index, (await readKept(reader)).logIndex);
    const first = await reader.lastKey("ids", below(Math.max(from, index.from) + 1));
    return reader.entries("ids", { from: first ?? "", until: EVERYTHING.until }, BLOCKS_AT_ONCE);
  });
  let end = Math.max(from, index.from);
  for (const { key, value } of entries) {
    const first = numberOf(key);
    if (first > end)
      throw new StorageError("failed", `got no ids from log position ${end} on, want those up to ${first}`);
    const { filled, ids } = openWhole("ids", key, idsRecord, value) as IdsRecord;
    addToTail(index, first, { filled, ids: unpackIds(ids) });
    end = Math.max(end, first + countOf({ ids }));
  }
  return entries.length < BLOCKS_AT_ONCE ? undefined : end;
}

/**
 * Ignores a storage error of the index's background work. Such an error is harmless, because IDs that could not be
 * written are still in memory. Any other error is a bug, and is rethrown.
 */
function ignoreError(error: unknown): void {
  if (!(error instanceof StorageError)) throw error;
}
