/**
 * P22: drops old history from a durable store. Pruning runs in steps between the validator's writes, because one long
 * deletion would delay votes. The record `kept` says where the stored history begins. Each step deletes records and
 * advances `kept` in one database transaction, so a crash between two steps leaves a consistent store.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { Kept, Span } from "@/lib/validator/records/blocks";
import type { Change, Engine, Reader, TableName } from "./engine";
import { firstKeptColumn, keptFrom, missingFrom } from "./kept";
import { readKept, readSetChanges, type SetChange } from "./keptMark";
import { below, between, numberKey, numberOf, only, onwards, tileRecordKey } from "./keys";
import { readMissing } from "./reads";
import { rebuilding } from "./rebuild";
import { blockRecord, bodyBytes, keptRecord, missingRecord, open, put } from "./records";
import { StorageError } from "./store";

/** Maximum number of blocks that one pruning step drops. It is small because a vote may have to wait for the step. */
const STEP_BLOCKS_MAX = 128;
/** A pruning step also ends once the block bodies that it drops reach this size. */
const STEP_BYTES = 2 * 2 ** 20;
/**
 * The maximum number of tiers in the log's Merkle tree. The tree is stored in pieces called tiles. A tile spans 8
 * levels, and the tiles that span the same levels form a tier. Seven tiers cover the log's limit of 2⁵³ entries.
 */
const TIERS = 7;

export interface Pruner {
  /**
   * Starts pruning the history before `height` in the background (see `WriteBatch.pruneBefore`). After a storage error,
   * pruning stops, and continues at the next request.
   */
  request(height: Height): void;
  /** Resolves when no pruning is under way. */
  settled(): Promise<void>;
}

export function createPruner(engine: Engine, onPruned: (kept: Kept) => void): Pruner {
  let goal = 0;
  let running: Promise<void> | null = null;

  async function run(): Promise<void> {
    try {
      for (let reached = -1; reached < goal; ) {
        const height = goal;
        const kept = await rebuilding(engine, () => step(engine, height));
        if (kept === null) reached = height;
        else onPruned(kept);
      }
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    } finally {
      [goal, running] = [0, null];
    }
  }

  return {
    request(height) {
      goal = Math.max(goal, height);
      running ??= run();
    },
    settled: async () => void (await running),
  };
}

/** Runs one pruning step. Resolves to the new start of the history, or to null if there is nothing to drop. */
const step = (engine: Engine, height: Height): Promise<Kept | null> =>
  engine.write(["marks", "blocks", "bodies", "ids", "tiles"], "relaxed", async (reader) => {
    const before = await readKept(reader);
    const kept = height > before.height ? await nextKept(reader, before, height) : null;
    if (kept === null) return { changes: [], value: null };
    // One record can hold the IDs of several blocks, so the new start of the log may fall inside a record. That record
    // stays, and a later pruning step deletes it.
    const recordAt = async (at: number) => numberOf((await reader.lastKey("ids", below(at + 1))) ?? numberKey(0));
    const records = { from: await recordAt(before.logIndex), until: await recordAt(kept.logIndex) };
    const changes = [
      ...removals(before, kept, records, await readSetChanges(reader)),
      ...marksOf(kept, await readMissing(reader)),
    ];
    return { changes, value: kept };
  });

async function nextKept(reader: Reader, before: Kept, height: Height): Promise<Kept | null> {
  const entries = await reader.entries("blocks", onwards(before.height + 1), STEP_BLOCKS_MAX);
  const last = entries.at(-1);
  if (last === undefined) return null;
  const pieces = await reader.keys("bodies", between(before.height, numberOf(last.key)));
  let kept: Kept | null = null;
  for (const { key, value } of entries) {
    const block = open("blocks", key, blockRecord, value);
    // Skip a damaged block. It cannot become the start of the stored history, because its log position is unreadable.
    // The block is pruned once a later block becomes the start.
    if (typeof block !== "object") continue;
    const next = keptFrom(block.header);
    if (next.height > height) break;
    kept = next;
    if (bodyBytes(pieces.filter((piece) => piece < key)) >= STEP_BYTES) break;
  }
  return kept;
}

/**
 * Returns the changes that delete old history. `before` is where the stored history begins now, and `kept` is where it
 * will begin.
 *
 * The deleted key ranges begin at `before` rather than at 0, for speed. Chromium builds IndexedDB on LevelDB, and until
 * LevelDB compacts its files, it still scans keys that were deleted earlier.
 * @param records the key range of the transaction ID records to delete
 * @param changes the blocks that change the validator set, which are never deleted
 */
export function removals(before: Kept, kept: Kept, records: Span, changes: readonly SetChange[]): Change[] {
  const heights = without(
    { from: before.height, until: kept.height },
    changes.map(({ height }) => height),
  );
  const ids = without(
    records,
    changes.flatMap(({ logIndex }) => logIndex ?? []),
  );
  const remove = (table: TableName, spans: readonly Span[]): Change[] =>
    spans.map(({ from, until }) => ({ type: "remove", table, range: between(from, until) }));
  const tiles = Array.from({ length: TIERS }, (_, tier): Change[] => {
    const from = tileRecordKey(tier, firstKeptColumn(tier, before));
    const until = tileRecordKey(tier, firstKeptColumn(tier, kept));
    return from < until ? [{ type: "remove", table: "tiles", range: { from, until } }] : [];
  });
  return [...remove("blocks", heights), ...remove("bodies", heights), ...remove("ids", ids), ...tiles.flat()];
}

/**
 * Returns the changes that update two metadata records after pruning. The record `kept` gets the new start of the
 * stored history. The record `missing`, the span of heights that await backfill, loses the pruned heights.
 */
export function marksOf(kept: Kept, missing: Span | null): Change[] {
  const left = missingFrom(missing, kept);
  const mark: Change =
    left === null
      ? { type: "remove", table: "marks", range: only("missing") }
      : put("marks", "missing", missingRecord, left);
  return [put("marks", "kept", keptRecord, kept), ...(left === missing ? [] : [mark])];
}

/**
 * Splits a span into the ranges that remain when `numbers`, which must be in ascending order, are removed from it. For
 * example, [1, 9) without 4 gives [1, 4) and [5, 9).
 */
function without({ from, until }: Span, numbers: readonly number[]): Span[] {
  const inside = numbers.filter((number) => from <= number && number < until);
  return [from - 1, ...inside]
    .map((previous, i) => ({ from: previous + 1, until: inside[i] ?? until }))
    .filter((span) => span.from < span.until);
}
