/** Reads the transaction IDs in a range of log positions. The range may span several database records. */
import type { Bytes } from "@/lib/base/bytes";
import type { TxId } from "@/lib/protocol/chain/ids";
import { cutFilled, type LogPart } from "@/lib/protocol/chain/logPart";
import type { Engine, Reader } from "./engine";
import { type IdsRecord, idsRecord, TX_ID_BYTES, unpackIds } from "./idsRecord";
import { readKept } from "./keptMark";
import { below, between, numberKey, numberOf } from "./keys";
import { DamagedRecord, open } from "./records";

export interface Placed {
  /** The log position of the record's first ID. */
  readonly first: number;
  readonly record: IdsRecord;
}

interface Found {
  readonly records: readonly Placed[];
  /** Keys of records that cannot be read. */
  readonly damaged: readonly string[];
}

/**
 * Returns the ID records that cover log positions [from, until), in order. The first record may begin before `from`,
 * and the last may end after `until`.
 */
export async function findRecords(reader: Reader, from: number, until: number): Promise<Found> {
  if (from >= until) return { records: [], damaged: [] };
  const entries = await reader.entries("ids", between(from, until));
  // If no record begins exactly at `from`, also read the preceding record, which may contain that position. This is
  // rare, because `from` is usually a block's first position, where a record begins too.
  const before = entries[0]?.key === numberKey(from) ? undefined : await reader.lastKey("ids", below(from));
  const value = before === undefined ? undefined : await reader.get("ids", before);
  const all = before === undefined || value === undefined ? entries : [{ key: before, value }, ...entries];
  const opened = all.map(({ key, value }) => ({ key, record: open("ids", key, idsRecord, value) }));
  return {
    records: opened.flatMap(({ key, record }) => {
      const first = numberOf(key);
      return record === undefined || record === "damaged" || first + countOf(record) <= from ? [] : [{ first, record }];
    }),
    damaged: opened.flatMap(({ key, record }) => (record === "damaged" ? [key] : [])),
  };
}

/** Like {@link findRecords}, but returns only the records. @throws StorageError `failed` if a record is damaged */
export async function recordsAt(reader: Reader, from: number, until: number): Promise<readonly Placed[]> {
  const { records, damaged } = await findRecords(reader, from, until);
  if (damaged[0] !== undefined) throw new DamagedRecord("ids", damaged[0]);
  return records;
}

export const countOf = ({ ids }: { readonly ids: Bytes }): number => ids.length / TX_ID_BYTES;

interface Piece {
  readonly record: IdsRecord;
  /** The piece consists of the record's IDs at offsets [begin, end). */
  readonly begin: number;
  readonly end: number;
}

/**
 * Returns the slices of these ID records that cover log positions [from, until). Stops at the first position that no
 * record holds.
 *
 * Each position is covered only once, although stored records can overlap. An overlap arises if a block's IDs are split
 * between two records and one of the two is damaged: restore.ts then writes all of the block's IDs to a new record, and
 * keeps the undamaged record too.
 */
function piecesOf(records: readonly Placed[], from: number, until: number): Piece[] {
  const found: Piece[] = [];
  let at = from;
  for (const { first, record } of records) {
    if (first > at) break;
    const end = Math.min(until, first + countOf(record));
    if (end <= at) continue;
    found.push({ record, begin: at - first, end: end - first });
    at = end;
  }
  return found;
}

/** Returns the IDs at log positions [from, until), up to the first position that these records lack. */
export const idsIn = (records: readonly Placed[], from: number, until: number): TxId[] =>
  piecesOf(records, from, until).flatMap(({ record, begin, end }) =>
    unpackIds(record.ids.subarray(begin * TX_ID_BYTES, end * TX_ID_BYTES)),
  );

/** Reads the IDs at log positions [from, until) and their blocks' heights, up to the first ID that is not stored. */
export const readLogPart = (engine: Engine, from: number, until: number): Promise<LogPart> =>
  engine.read(["ids", "marks"], async (reader) => {
    if (from < (await readKept(reader)).logIndex) return { filled: [], ids: [] };
    const records = await recordsAt(reader, from, until);
    const filled = piecesOf(records, from, until).flatMap(({ record, begin, end }) =>
      cutFilled(record.filled, begin, end),
    );
    return { filled: joined(filled), ids: idsIn(records, from, until) };
  });

/** Merges adjacent entries of the same height, which occur when a block's IDs are split across two records. */
function joined(filled: LogPart["filled"]): LogPart["filled"] {
  const blocks: { height: number; count: number }[] = [];
  for (const { height, count } of filled) {
    const last = blocks.at(-1);
    if (last?.height === height) last.count += count;
    else blocks.push({ height, count });
  }
  return blocks;
}
