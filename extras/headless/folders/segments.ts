/**
 * Reads a folder's log as changes of an empty store: first what the index of the last segment lists, then the frames
 * written since. If no index is readable, all frames from the first one on.
 */
import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync } from "node:fs";
import { join } from "node:path";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { type Change, type Put, TABLES, type TableName } from "@/lib/validator/storage/engine";
import { EVERYTHING } from "@/lib/validator/storage/keys";
import { type Frame, readFrames } from "./frames";
import { DamagedIndex, keysOf, type Location } from "./indexPages";

/** Takes changes in their order. */
export type Take = (changes: readonly Change[]) => Promise<void>;

/** Changes that are taken together, unless their values are large. */
const CHANGES_AT_ONCE = 2_048;
const BYTES_AT_ONCE = 16 * 2 ** 20;

/**
 * Hands on all that the log holds.
 * @param secret of the seat, which goes into the checksums of frames
 * @returns false if durable frames are damaged or missing
 */
export async function readLog(folder: string, secret: Bytes, take: Take): Promise<boolean> {
  const numbers = readdirSync(folder)
    .map(Number)
    .sort((a, b) => b - a);
  const values = openValues(folder);
  try {
    let whole = true;
    for (const number of numbers) {
      const segment = readSegment(folder, number, secret);
      whole &&= segment.whole;
      if (await replayFromIndex(segment, values.read, take)) return whole;
      whole &&= segment.frames.length === 0;
    }
    // Records that were removed may come back if the frame that removed them is lost.
    await take(AFRESH);
    for (const number of numbers.toReversed()) await replay(readSegment(folder, number, secret), take);
    return whole && numbers.length === 0;
  } finally {
    values.close();
  }
}

/** What an attempt before this one has handed on. */
const AFRESH: readonly Change[] = TABLES.map((table) => ({ type: "remove", table, range: EVERYTHING }));

interface Segment {
  readonly number: number;
  readonly bytes: Bytes;
  readonly frames: readonly Frame[];
  readonly whole: boolean;
}

function readSegment(folder: string, number: number, secret: Bytes): Segment {
  const bytes = new Uint8Array(readFileSync(join(folder, `${number}`)));
  return { number, bytes, ...readFrames(bytes, (offset) => `${toHex(secret)}/${number}/${offset}`) };
}

/** False if the index in the segment's first frame is missing or damaged. */
async function replayFromIndex(segment: Segment, read: (at: Location) => Bytes, take: Take): Promise<boolean> {
  const [first, ...others] = segment.frames;
  if (first === undefined) return false;
  try {
    await take(AFRESH);
    await inParts(take, listed(segment, first, read));
    await replay({ ...segment, frames: others }, take);
    return true;
  } catch (error) {
    if (error instanceof DamagedIndex) return false;
    throw error;
  }
}

/** What the first frame of a segment says of all keys. */
function* listed({ number, bytes }: Segment, { lines, values, end }: Frame, read: (at: Location) => Bytes) {
  const [line] = lines;
  if (line?.type === "index") {
    const record = bytes.subarray(end - line.length, end);
    for (const { table, key, at } of keysOf(record, read)) yield putOf(table, key, read(at));
  } else yield* changesOf(lines, number, values, read);
}

const replay = (segment: Segment, take: Take): Promise<void> => inParts(take, written(segment));

function* written({ number, bytes, frames }: Segment): Generator<Change> {
  const read = ({ offset, length }: Location): Bytes => bytes.slice(offset, offset + length);
  for (const { lines, values } of frames) yield* changesOf(lines, number, values, read);
}

/** The changes of a frame whose values begin at `offset`; places in other segments are left to the index. */
function* changesOf(
  lines: Frame["lines"],
  segment: number,
  values: number,
  read: (at: Location) => Bytes,
): Generator<Change> {
  let offset = values;
  for (const line of lines) {
    if (line.type === "remove")
      yield { type: "remove", table: line.table, range: { from: line.from, until: line.until } };
    else if (line.type === "at") yield putOf(line.table, line.key, read(line));
    else if (line.type === "put") {
      yield putOf(line.table, line.key, read({ segment, offset, length: line.length }));
      offset += line.length;
    }
  }
}

const putOf = (table: TableName, key: string, value: Bytes): Put => ({ type: "put", table, key, value });

async function inParts(take: Take, changes: Iterable<Change>): Promise<void> {
  let part: Change[] = [];
  let bytes = 0;
  for (const change of changes) {
    part.push(change);
    bytes += change.type === "put" ? change.value.length : 0;
    if (part.length < CHANGES_AT_ONCE && bytes < BYTES_AT_ONCE) continue;
    await take(part);
    part = [];
    bytes = 0;
  }
  if (part.length > 0) await take(part);
}

/**
 * Reads values wherever they lie. What a segment lacks is left out, which the checksums of values notice. A whole segment
 * may be missing: all that it held was written again, after the index that still refers to it.
 */
function openValues(folder: string) {
  const files = new Map<number, number | null>();
  const fileOf = (segment: number): number | null => {
    const path = join(folder, `${segment}`);
    const file = files.get(segment) ?? (existsSync(path) ? openSync(path, "r") : null);
    files.set(segment, file);
    return file;
  };
  return {
    read({ segment, offset, length }: Location): Bytes {
      const bytes = new Uint8Array(length);
      const file = fileOf(segment);
      return bytes.subarray(0, file === null ? 0 : readSync(file, bytes, 0, length, offset));
    },
    close() {
      for (const file of files.values()) if (file !== null) closeSync(file);
    },
  };
}
