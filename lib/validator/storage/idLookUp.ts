/** Confirms the possible hits of the ID index (idIndex.ts) by reading their buckets and the records of IDs. */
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

/** Maximum number of possible hits to check in one transaction. Their buckets take at most 16 MiB. */
const SUSPECTS_AT_ONCE = 512;

export interface Runs {
  readonly engine: Engine;
  readonly shape: Shape;
  readonly keyOf: (id: TxId) => Key;
  /** The runs, which cover the log without gaps, starting with the run that contains `from`. */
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
 * Checks each suspect, an ID that a run's Bloom filter may contain, against the stored records. Writes the height and
 * log position of each confirmed ID's newest occurrence into `places`. Returns the first suspect whose bucket cannot be
 * read, if there is one.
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
  // Pruning may have deleted these IDs during the look-up.
  const { logIndex } = await engine.read(["marks"], readKept);
  const position = lost.find((at) => at >= logIndex);
  if (position !== undefined) throw new StorageError("failed", `got no id at log position ${position}, want one`);
  return undefined;
}

/**
 * Checks one batch of suspects. Each bucket and each ID record is read once, however many suspects it holds.
 * @param lost collects the log positions that a bucket points to but that no record holds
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
    // If the record that the bucket points to lacks this ID, search by log position. This happens when a damaged record
    // of several blocks was replaced with one record per block (restore.ts).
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
