/**
 * The index of a folder's log: a B+ tree for each table, from keys to the places of their values. Its pages lie in the
 * log too. A page is its level, a count, that many places and keys, and a checksum that covers its own place.
 */
import type { Bytes } from "@/lib/base/bytes";
import { codec, listUpTo, nullable, struct, u32, u64 } from "@/lib/protocol/chain/codec";
import { unguard } from "@/lib/validator/storage/checksum";
import { TABLES, type TableName } from "@/lib/validator/storage/engine";

/** A stretch of bytes in a segment of the log. */
export interface Location {
  readonly segment: number;
  readonly offset: number;
  readonly length: number;
}

export interface Located {
  readonly table: TableName;
  readonly key: string;
  readonly at: Location;
}

/** A page, or what a page says, is not as it was written. */
export class DamagedIndex extends Error {
  override readonly name = "DamagedIndex";
}

interface TreeRecord {
  readonly roots: readonly (Location | null)[];
  readonly live: readonly { readonly segment: number; readonly bytes: number }[];
}

const SEGMENTS_MAX = 2 ** 24;
const recordCodec = codec(
  "index",
  struct<TreeRecord>({
    roots: listUpTo(TABLES.length, nullable(struct<Location>({ segment: u32, offset: u32, length: u32 }))),
    live: listUpTo(SEGMENTS_MAX, struct({ segment: u32, bytes: u64 })),
  }),
);

/** Every key with its place, by table and in order. @throws DamagedIndex */
export function* keysOf(record: Bytes, read: (at: Location) => Bytes): Generator<Located> {
  const bytes = unguard("index", record);
  const tree = bytes && recordCodec.decode(bytes);
  if (!tree?.ok) throw new DamagedIndex("got a damaged record of the index");
  for (const [i, root] of tree.value.roots.entries())
    if (root !== null) yield* keysUnder(TABLES[i] as TableName, root, read);
}

function* keysUnder(table: TableName, page: Location, read: (at: Location) => Bytes): Generator<Located> {
  const { level, keys, places } = decodePage(read(page), page);
  for (const [i, at] of places.entries())
    if (level === 0) yield { table, key: keys[i] as string, at };
    else yield* keysUnder(table, at, read);
}

const HEAD_BYTES = 5;
const PLACE_BYTES = 12;
const decoder = new TextDecoder();

function decodePage(guarded: Bytes, { segment, offset }: Location) {
  const bytes = unguard(`page/${segment}/${offset}`, guarded);
  if (bytes === undefined) throw new DamagedIndex(`got a damaged page at ${segment}/${offset}`);
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const count = words.getUint32(1);
  const places = Array.from({ length: count }, (_, i): Location => {
    const at = HEAD_BYTES + PLACE_BYTES * i;
    return { segment: words.getUint32(at), offset: words.getUint32(at + 4), length: words.getUint32(at + 8) };
  });
  const text = decoder.decode(bytes.subarray(HEAD_BYTES + PLACE_BYTES * count));
  return { level: words.getUint8(0), keys: count === 0 ? [] : text.split("\n"), places };
}
