/**
 * The format of the ID index (idIndex.ts). The index consists of runs. A run is an immutable hash table of the IDs at
 * consecutive log positions. A run of level 0 covers `runIds` positions, and each further level covers four times as
 * many. The runs cover the log without gaps, larger runs first. For example, 6 · `runIds` positions are covered by one
 * run of level 1 and two runs of level 0.
 *
 * On disk, a run consists of buckets, each an unordered list of (key, position). Only the run's Bloom filter is kept in
 * memory.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { TxId } from "@/lib/protocol/chain/ids";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import { numberKey } from "./keys";

export interface Shape {
  /** The number of IDs in the smallest kind of run (level 0). New IDs stay in memory until there are this many. */
  readonly runIds: number;
  /** The average number of IDs in a bucket. runIds / bucketIds must be a power of two. */
  readonly bucketIds: number;
  /** The number of levels. Runs of the last level are not merged further. */
  readonly levels: number;
}

/**
 * The default sizes of the ID index:
 * - Up to 2¹⁴ new IDs (about 4 MB) stay in memory before they are written to disk as a hash table (a run).
 * - A bucket has about 32 KiB, because Chromium is slow to store values above 64 KiB.
 * - The largest run holds 2²² IDs.
 */
export const SHAPE: Shape = { runIds: 2 ** 14, bucketIds: 2 ** 11, levels: 5 };

/** The number of runs of one level that are merged into one run of the next level. */
export const FANOUT = 4;

export interface RunId {
  readonly level: number;
  /** The run's index among the runs of its level, counted from the beginning of the log. */
  readonly number: number;
}

export interface Run extends RunId {
  readonly filter: Bytes;
}

export const idsOf = ({ runIds }: Shape, { level }: Pick<RunId, "level">): number => runIds * FANOUT ** level;
export const firstOf = (shape: Shape, run: RunId): number => run.number * idsOf(shape, run);
export const endOf = (shape: Shape, run: RunId): number => firstOf(shape, run) + idsOf(shape, run);
export const bucketsOf = (shape: Shape, run: Pick<RunId, "level">): number => idsOf(shape, run) / shape.bucketIds;
export const bucketOf = (shape: Shape, run: Pick<RunId, "level">, a: number): number =>
  Math.floor((a / 2 ** 32) * bucketsOf(shape, run));

/**
 * Returns the number of Bloom filter bits per ID for a run of this level.
 * - The highest level holds nearly all IDs of a large log, so it gets only 10 bits, to save memory. The filters of 2²⁴
 *   IDs then take less than 24 MiB.
 * - The lower levels hold at most 4.2 million IDs in total, so they can afford 16 bits. False positives, which each
 *   cost a disk read, are then very rare.
 */
export const filterBits = ({ levels }: Shape, { level }: Pick<RunId, "level">): number =>
  level < levels - 1 ? 16 : 10;

export const runKey = ({ level, number }: RunId): string => `${numberKey(level)}/${numberKey(number)}`;
export const bucketKey = (run: RunId, bucket: number): string => `${runKey(run)}/${numberKey(bucket)}`;

export function runOfKey(key: string): RunId {
  const [level, number] = key.split("/") as [string, string];
  return { level: Number.parseInt(level, 16), number: Number.parseInt(number, 16) };
}

/** The key of a transaction ID in the index's hash tables: 64 bits, as two 32-bit words. */
export type Key = readonly [a: number, b: number];

/**
 * Returns a function that maps a transaction ID to its key in the hash tables. The key is the ID's first 64 bits,
 * encrypted under `secret` with a four-round Feistel network. Without the encryption, an attacker could overfill one
 * bucket, by searching for transactions whose IDs begin with the same bits.
 */
export function keyMaker(secret: Bytes): (id: TxId) => Key {
  const words = new DataView(taggedHash("rt/index/v1", secret).buffer);
  const keys = [0, 4, 8, 12].map((at) => words.getUint32(at)) as [number, number, number, number];
  return (id) => {
    let a = wordAt(id, 0);
    let b = wordAt(id, 8);
    a = (a ^ scramble(b ^ keys[0])) >>> 0;
    b = (b ^ scramble(a ^ keys[1])) >>> 0;
    a = (a ^ scramble(b ^ keys[2])) >>> 0;
    b = (b ^ scramble(a ^ keys[3])) >>> 0;
    return [a, b];
  };
}

/**
 * Parses eight hexadecimal digits of an ID. `parseInt` is too slow here, because a joining node reads every ID of the
 * deduplication window twice.
 */
function wordAt(id: TxId, from: number): number {
  let word = 0;
  for (let at = from; at < from + 8; at++) {
    const code = id.charCodeAt(at);
    word = (word << 4) | ((code & 15) + 9 * (code >> 6));
  }
  return word;
}

/** Mixes the bits of a 32-bit word. This is the last step of MurmurHash3 (`fmix32`). */
function scramble(word: number): number {
  let hash = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/**
 * Says where a transaction ID is stored. The log's IDs are stored in records of consecutive IDs. `first` is the log
 * position of the record's first ID, and `offset` is this ID's index within the record.
 */
export interface Spot {
  readonly first: number;
  readonly offset: number;
}

/**
 * One bucket of a hash table, as 32-bit words in this machine's byte order. Each transaction ID has an entry of four
 * words:
 * - Words 0 and 1: the ID's {@link Key}.
 * - Word 2: the low 32 bits of `Spot.first`, which identifies the record that holds the ID. `spotsIn` restores the high
 *   bits.
 * - Word 3: `Spot.offset`, the ID's index within that record.
 */
export type Bucket = Uint32Array<ArrayBuffer>;
const ENTRY_WORDS = 4;

export const bucketFrom = (bytes: Bytes): Bucket => new Uint32Array(bytes.slice().buffer);
export const bucketBytes = (bucket: Bucket): Bytes => new Uint8Array(bucket.buffer);

/** Appends an entry to the words of a {@link Bucket}. */
export function addEntry(words: number[], key: Key, first: number, offset: number): void {
  words.push(key[0] | 0, key[1] | 0, first | 0, offset);
}

/**
 * Searches a bucket for a key, and returns where each matching ID is stored. Usually at most one ID matches. Several
 * can match, because an ID may recur after the deduplication window, and because an attacker can find two IDs with the
 * same first 64 bits in 2³² trials.
 * @param runFirst the first log position that the bucket's hash table (its run) covers
 */
export function spotsIn(bucket: Bucket, [a, b]: Key, runFirst: number): Spot[] {
  const spots: Spot[] = [];
  for (let at = 0; at < bucket.length; at += ENTRY_WORDS)
    if (bucket[at] === a && bucket[at + 1] === b) {
      // Restore `Spot.first` from its low 32 bits, as a distance from `runFirst`. The distance fits in 32 bits. It can
      // be negative, because the ID's record may begin shortly before the run.
      const distance = ((bucket[at + 2] as number) - (runFirst % 2 ** 32)) | 0;
      spots.push({ first: runFirst + distance, offset: bucket[at + 3] as number });
    }
  return spots;
}

export function forEachKey(bucket: Bucket, visit: (a: number, b: number) => void): void {
  for (let at = 0; at < bucket.length; at += ENTRY_WORDS) visit(bucket[at] as number, bucket[at + 1] as number);
}

/**
 * Distributes the entries of the `from` buckets among `count` new buckets, by key ({@link bucketOf}).
 * @param count the number of new buckets, which are adjacent in their run
 * @param total the number of buckets in that run
 */
export function redistribute(from: readonly Bucket[], count: number, total: number): Bucket[] {
  const into = Array.from({ length: count }, (): number[] => []);
  for (const bucket of from)
    for (let at = 0; at < bucket.length; at += ENTRY_WORDS) {
      const words = into[Math.floor(((bucket[at] as number) / 2 ** 32) * total) % count] as number[];
      for (let word = 0; word < ENTRY_WORDS; word++) words.push((bucket[at + word] as number) | 0);
    }
  return into.map((words) => new Uint32Array(words));
}
