/**
 * Stores the runs of the ID index, which are its hash tables on disk (runs.ts). This file loads runs, writes them,
 * merges four into one, and drops a damaged run. Runs are derived from the log and never change, so their writes need
 * not survive a crash. A lost or damaged run is rebuilt.
 */
import type { Bytes } from "@/lib/base/bytes";
import { addTo, emptyFilter } from "./bloom";
import type { Change, Engine, Reader } from "./engine";
import { EVERYTHING, only, within } from "./keys";
import { open, plainRecord, put } from "./records";
import {
  type Bucket,
  bucketBytes,
  bucketFrom,
  bucketKey,
  bucketsOf,
  endOf,
  FANOUT,
  filterBits,
  firstOf,
  forEachKey,
  idsOf,
  type Run,
  type RunId,
  redistribute,
  runKey,
  runOfKey,
  type Shape,
} from "./runs";

/**
 * Loads the index's hash tables (runs), each of which covers a range of log positions. Starts with the run that
 * contains position `from`, and stops at the first gap between runs.
 */
export async function loadRuns(engine: Engine, shape: Shape, from: number): Promise<Run[]> {
  const entries = await engine.read(["runs"], (reader) => reader.entries("runs", EVERYTHING));
  const byFirst = new Map<number, Run>();
  // If two runs begin at the same position, keep the larger one. The entries are sorted by level, so the larger run
  // comes later and overwrites the smaller one in `byFirst`.
  for (const { key, value } of entries) {
    const filter = open("runs", key, plainRecord, value);
    const run = runOfKey(key);
    if (filter !== "damaged" && filter !== undefined) byFirst.set(firstOf(shape, run), { ...run, filter });
  }
  const runs: Run[] = [];
  const covering = [...byFirst.values()].filter((run) => firstOf(shape, run) <= from && from < endOf(shape, run));
  const [largest] = covering.sort((a, b) => b.level - a.level);
  for (let run = largest; run !== undefined; run = byFirst.get(endOf(shape, run))) runs.push(run);
  return runs;
}

/** Writes a new run of the smallest size (level 0). `all` holds all of its entries, not yet sorted into buckets. */
export async function writeRun(engine: Engine, shape: Shape, number: number, all: Bucket): Promise<Run> {
  const run = { level: 0, number };
  const filter = emptyFilter(shape.runIds, filterBits(shape, run));
  forEachKey(all, (a, b) => addTo(filter, a, b));
  const buckets = redistribute([all], bucketsOf(shape, run), bucketsOf(shape, run));
  const changes = [...putBuckets(run, 0, buckets), put("runs", runKey(run), plainRecord, filter)];
  await engine.write(["runs", "buckets"], "relaxed", async () => ({ changes, value: undefined }));
  return { ...run, filter };
}

/**
 * Merges four runs into one run of the next level. Each bucket is merged in a database transaction of its own, so the
 * merge needs little memory and blocks other writes only briefly. A last database transaction replaces the old runs
 * with the new one. Returns undefined if a bucket is damaged.
 */
export async function mergeRuns(engine: Engine, shape: Shape, from: readonly Run[]): Promise<Run | undefined> {
  const [eldest] = from as [Run, ...Run[]];
  const run = { level: eldest.level + 1, number: eldest.number / FANOUT };
  const filter = emptyFilter(idsOf(shape, run), filterBits(shape, run));
  for (let bucket = 0; bucket < bucketsOf(shape, eldest); bucket++) {
    const whole = await engine.write(["buckets"], "relaxed", async (reader) => {
      const old = await Promise.all(from.map((part) => readBucket(reader, part, bucket)));
      if (!old.every((part) => part !== undefined)) return { changes: [], value: false };
      for (const part of old) forEachKey(part, (a, b) => addTo(filter, a, b));
      const parts = redistribute(old, FANOUT, bucketsOf(shape, run));
      return { changes: putBuckets(run, FANOUT * bucket, parts), value: true };
    });
    if (!whole) return undefined;
  }
  const swap: Change[] = [
    put("runs", runKey(run), plainRecord, filter),
    ...from.flatMap((part): Change[] => [
      { type: "remove", table: "runs", range: only(runKey(part)) },
      { type: "remove", table: "buckets", range: within(runKey(part)) },
    ]),
  ];
  await engine.write(["runs", "buckets"], "relaxed", async () => ({ changes: swap, value: undefined }));
  return { ...run, filter };
}

/**
 * Deletes the index's hash tables (runs) that lie entirely below log position `logIndex`. A merge of runs that was
 * interrupted may have left buckets that belong to no run. Those buckets are deleted too, if they lie below `logIndex`.
 */
export function dropRunsBelow(engine: Engine, shape: Shape, logIndex: number): Promise<void> {
  const changes = Array.from({ length: shape.levels }, (_, level): Change[] => {
    const number = Math.floor(logIndex / idsOf(shape, { level }));
    const range = { from: runKey({ level, number: 0 }), until: runKey({ level, number }) };
    return number === 0 ? [] : (["runs", "buckets"] as const).map((table) => ({ type: "remove", table, range }));
  }).flat();
  return engine.write(["runs", "buckets"], "relaxed", async () => ({ changes, value: undefined }));
}

/**
 * Reads a bucket again after a look-up has failed to read it. If the bucket is still missing or damaged, deletes the
 * run that contains it. Both steps happen in one database transaction.
 */
export const dropRun = (engine: Engine, run: RunId, bucket: number): Promise<void> =>
  engine.write(["runs", "buckets"], "relaxed", async (reader) => {
    const whole = (await readBucket(reader, run, bucket)) !== undefined;
    const remove: Change = { type: "remove", table: "runs", range: only(runKey(run)) };
    return { changes: whole ? [] : [remove], value: undefined };
  });

/** Returns the bucket, or undefined if it is missing or damaged. */
export async function readBucket(reader: Reader, run: RunId, bucket: number): Promise<Bucket | undefined> {
  const key = bucketKey(run, bucket);
  const bytes = open("buckets", key, plainRecord, await reader.get("buckets", key));
  return bytes === undefined || bytes === "damaged" ? undefined : bucketFrom(bytes);
}

const putBuckets = (run: RunId, first: number, buckets: readonly Bucket[]): Change[] =>
  buckets.map((bucket, i) => put<Bytes>("buckets", bucketKey(run, first + i), plainRecord, bucketBytes(bucket)));
