/**
 * The part of an ID look-up (idIndex.ts) that reads the disk. On disk, the index consists of hash tables, called runs.
 * A run's Bloom filter can only say that the run may contain an ID. To be sure, this file reads the ID's bucket in the
 * run to get a log position, and then checks that the log has the ID at that position.
 */
import type { TxId } from "@/lib/protocol/chain/ids";
import { heightAt } from "@/lib/protocol/chain/logPart";
import type { TxPlace } from "@/lib/validator/records/blocks";
import { mayHold } from "./bloom";
import type { Engine, Reader } from "./engine";
import { readBucket } from "./idRuns";
import { type IdsRecord, idIn, idsRecord } from "./idsRecord";
import { readKept } from "./keptMark";
import { numberKey } from "./keys";
import { countOf, type Placed as PlacedRecord, recordsAt } from "./logReads";
import { open } from "./records";
import { bucketKey, bucketOf, firstOf, type Key, type Run, type Shape, type Spot, spotsIn } from "./runs";
import { StorageError } from "./store";

/**
 * Maximum number of Bloom filter matches to check in one database transaction. Each check reads one bucket of a hash
 * table from disk. A bucket has about 32 KiB, so one transaction reads up to about 16 MiB.
 */
const SUSPECTS_AT_ONCE = 512;

export interface Runs {
  readonly engine: Engine;
  readonly shape: Shape;
  readonly keyOf: (id: TxId) => Key;
  /**
   * The index's hash tables on disk (runs.ts). Each one covers a range of log positions. The ranges are in ascending
   * order, have no gaps, and the first range contains the position `from`.
   */
  runs: readonly Run[];
  /** The first log position that the store keeps. */
  from: number;
}

export interface Suspect {
  /** The ID's index in the list that is being looked up. */
  readonly at: number;
  readonly id: TxId;
  readonly key: Key;
  readonly run: Run;
}

export function suspectsOf(
  { runs, keyOf }: Runs,
  ids: readonly TxId[],
  places: readonly (TxPlace | null)[],
): Suspect[] {
  const suspects: Suspect[] = [];
  ids.forEach((id, at) => {
    if (places[at] !== null || runs.length === 0) return;
    const key = keyOf(id);
    for (const run of runs) if (mayHold(run.filter, key[0], key[1])) suspects.push({ at, id, key, run });
  });
  return suspects;
}

/**
 * Checks on disk whether each suspect is really in the log. A suspect is a transaction ID that matched a run's Bloom
 * filter, and may be a false positive. For each ID in the log, writes the height and log position of its newest
 * occurrence into `places`.
 * @returns undefined if all suspects were checked. If a bucket cannot be read, stops and returns its suspect. The run
 *   is then damaged, or was merged or pruned during the look-up.
 */
export async function confirm(
  index: Runs,
  suspects: readonly Suspect[],
  places: (TxPlace | null)[],
): Promise<Suspect | undefined> {
  const { engine } = index;
  const lost: number[] = [];
  for (let from = 0; from < suspects.length; from += SUSPECTS_AT_ONCE) {
    const some = suspects.slice(from, from + SUSPECTS_AT_ONCE);
    const damaged = await engine.read(["buckets", "ids"], (reader) => lookUp(reader, index, some, places, lost));
    if (damaged !== undefined) return damaged;
  }
  if (lost.length === 0) return undefined;
  // The index pointed to the log positions in `lost`, but no ID is stored there. That is expected if pruning deleted
  // the IDs during the look-up. For a position that has not been pruned, it is an error.
  const { logIndex } = await engine.read(["marks"], readKept);
  const position = lost.find((at) => at >= logIndex);
  if (position !== undefined) throw new StorageError("failed", `got no id at log position ${position}, want one`);
  return undefined;
}

/**
 * Checks whether each ID of one batch is really in the log, and writes the positions that it finds into `places`. A
 * database record that several of the IDs need is read only once.
 * @param lost receives a log position whenever the index points to that position, but no ID is stored there
 */
async function lookUp(
  reader: Reader,
  { shape, from }: Runs,
  suspects: readonly Suspect[],
  places: (TxPlace | null)[],
  lost: number[],
): Promise<Suspect | undefined> {
  const bucketFor = ({ run, key }: Suspect): number => bucketOf(shape, run, key[0]);
  const buckets = await readEach(
    suspects.map((suspect) => [bucketKey(suspect.run, bucketFor(suspect)), suspect] as const),
    (suspect) => readBucket(reader, suspect.run, bucketFor(suspect)),
  );
  const hits: { readonly suspect: Suspect; readonly spot: Spot }[] = [];
  for (const suspect of suspects) {
    const bucket = buckets.get(bucketKey(suspect.run, bucketFor(suspect)));
    if (bucket === undefined) return suspect;
    for (const spot of spotsIn(bucket, suspect.key, firstOf(shape, suspect.run)))
      if (spot.first + spot.offset >= from) hits.push({ suspect, spot });
  }
  const records = await readEach(
    hits.map(({ spot }) => [spot.first, spot.first] as const),
    (first) => readIds(reader, first),
  );
  for (const { suspect, spot } of hits) {
    const index = spot.first + spot.offset;
    // Look for the ID in the record with the key `spot.first`. If that record does not cover the position, search by
    // log position instead. The key can be outdated, because restore.ts replaces a damaged record with one record per
    // block.
    const found = spotIn(records.get(spot.first), spot) ?? (await recordsAt(reader, index, index + 1))[0];
    if (found === undefined) lost.push(index);
    else if (index > (places[suspect.at]?.index ?? -1) && idIn(found.record.ids, index - found.first) === suspect.id)
      places[suspect.at] = { height: heightAt(found.record.filled, index - found.first), index };
  }
  return undefined;
}

async function readEach<K, Q, T>(
  questions: readonly (readonly [key: K, question: Q])[],
  read: (question: Q) => Promise<T>,
): Promise<Map<K, T>> {
  const distinct = [...new Map(questions)];
  return new Map(await Promise.all(distinct.map(async ([key, question]) => [key, await read(question)] as const)));
}

async function readIds(reader: Reader, first: number): Promise<IdsRecord | undefined> {
  const key = numberKey(first);
  const record = open("ids", key, idsRecord, await reader.get("ids", key));
  return record === "damaged" ? undefined : record;
}

const spotIn = (record: IdsRecord | undefined, { first, offset }: Spot): PlacedRecord | undefined =>
  record !== undefined && offset < countOf(record) ? { first, record } : undefined;
