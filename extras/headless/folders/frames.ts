/**
 * The frames of a folder's log. A segment is a file of frames, and a frame is one transaction: a head with checksums, a
 * directory that lists the changed keys, and the values. A segment's first frame holds the index of all keys as it was
 * when the segment began.
 */
import type { Bytes } from "@/lib/base/bytes";
import { codec, listUpTo, literal, mapped, struct, textUpTo, u8, u32, union } from "@/lib/protocol/chain/codec";
import { ascii } from "@/lib/protocol/crypto/hash";
import { crc32 } from "@/lib/validator/storage/checksum";
import { TABLES, type TableName } from "@/lib/validator/storage/engine";
import type { Location } from "./indexPages";

export type Line =
  /** The next `length` bytes of the frame's values. */
  | { readonly type: "put"; readonly table: TableName; readonly key: string; readonly length: number }
  | { readonly type: "remove"; readonly table: TableName; readonly from: string; readonly until: string }
  /** The frame's values are pages of the index, followed by its record of `length` bytes. */
  | { readonly type: "index"; readonly length: number }
  /** A value in an earlier segment. Older logs list all keys in the first frame of a segment, with such lines. */
  | ({ readonly type: "at"; readonly table: TableName; readonly key: string } & Location);

export interface Frame {
  readonly lines: readonly Line[];
  /** Where the values begin and the frame ends, in its segment. */
  readonly values: number;
  readonly end: number;
  readonly valuesSum: number;
}

/** "RTF1". */
const MAGIC = 0x52544631;
/** Magic, bytes of the directory, bytes of the values, checksum of head and directory, checksum of the values. */
const HEAD_BYTES = 20;
const KEY_BYTES_MAX = 256;
const LINES_MAX = 2 ** 24;

const tablePart = mapped<number, TableName>(
  u8,
  (number) => {
    const table = TABLES[number];
    if (table === undefined) throw new RangeError(`got table ${number}, want one below ${TABLES.length}`);
    return table;
  },
  (table) => TABLES.indexOf(table),
);
const keyPart = textUpTo(KEY_BYTES_MAX);
const directoryCodec = codec(
  "directory",
  listUpTo(
    LINES_MAX,
    union<Line>({
      put: [1, struct({ type: literal("put"), table: tablePart, key: keyPart, length: u32 })],
      remove: [2, struct({ type: literal("remove"), table: tablePart, from: keyPart, until: keyPart })],
      at: [3, struct({ type: literal("at"), table: tablePart, key: keyPart, segment: u32, offset: u32, length: u32 })],
      index: [4, struct({ type: literal("index"), length: u32 })],
    }),
  ),
);

/** Names the frame at an offset of a segment; the name goes into its checksums. */
export type PlaceAt = (offset: number) => string;

export interface Frames {
  readonly frames: readonly Frame[];
  /** False if durable frames are damaged, and so everything after them in this segment is lost. */
  readonly whole: boolean;
}

/**
 * The frames of a segment up to the first damaged one. If no frame follows that one, it was torn by a crash, and its
 * write was never reported as durable; if one does, durable data is damaged.
 */
export function readFrames(segment: Bytes, placeAt: PlaceAt): Frames {
  const frames: Frame[] = [];
  let end = 0;
  for (let frame = readFrame(segment, placeAt(0), 0); frame !== undefined; ) {
    frames.push(frame);
    end = frame.end;
    frame = readFrame(segment, placeAt(end), end);
  }
  const whole = !hasFrameAfter(segment, placeAt, end);
  // Only the values of the last frame can be torn.
  const last = frames.at(-1);
  if (last !== undefined && !areValuesWhole(segment, placeAt(frames.at(-2)?.end ?? 0), last)) frames.pop();
  return { frames, whole };
}

/** The frame at this offset; undefined if there is none, or its head or directory is damaged. */
function readFrame(segment: Bytes, place: string, offset: number): Frame | undefined {
  if (offset + HEAD_BYTES > segment.length) return undefined;
  const words = new DataView(segment.buffer, segment.byteOffset + offset, HEAD_BYTES);
  const [directoryBytes, valuesBytes, sum, valuesSum] = [4, 8, 12, 16].map((at) => words.getUint32(at)) as [
    number,
    number,
    number,
    number,
  ];
  const values = offset + HEAD_BYTES + directoryBytes;
  const end = values + valuesBytes;
  if (words.getUint32(0) !== MAGIC || end > segment.length) return undefined;
  const directory = segment.subarray(offset + HEAD_BYTES, values);
  const head = ascii(`${place}/${directoryBytes}/${valuesBytes}/${valuesSum}`);
  if (crc32(directory, crc32(head)) !== sum) return undefined;
  const lines = directoryCodec.decode(directory);
  return lines.ok ? { lines: lines.value, values, end, valuesSum } : undefined;
}

const areValuesWhole = (segment: Bytes, place: string, { values, end, valuesSum }: Frame): boolean =>
  crc32(segment.subarray(values, end), crc32(ascii(place))) === valuesSum;

function hasFrameAfter(segment: Bytes, placeAt: PlaceAt, from: number): boolean {
  const words = new DataView(segment.buffer, segment.byteOffset, segment.length);
  for (let at = from + 1; at + HEAD_BYTES <= segment.length; at++)
    if (words.getUint32(at) === MAGIC && readFrame(segment, placeAt(at), at) !== undefined) return true;
  return false;
}
