/**
 * The encoding of the log's transaction IDs on disk. An ID record's key is the log position of its first ID. A record
 * has one of two forms, which its first byte tells apart:
 * - The IDs of one block. The record begins with the block's 64-bit height, so its first byte is 0.
 * - The IDs of several skipped blocks, downloaded ahead of the blocks themselves (P22). The first byte is 1.
 */
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { bytesUpTo, codec, listUpTo, type Part, struct, u8, u64 } from "@/lib/protocol/chain/codec";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { cut, type Filled, filledPart, type LogPart } from "@/lib/protocol/chain/logPart";
import { PARAMS } from "@/lib/protocol/chain/params";

export const TX_ID_BYTES = 32;
const BLOCK_TXS_MAX = PARAMS.maxBlockTxs.max;
/**
 * The maximum number of IDs in one record of skipped blocks. A node that is far behind skips blocks: it stores their
 * transaction IDs first, and downloads the blocks later. The limit keeps the record, including its block heights,
 * smaller than 64 KiB, because Chromium is slow to store larger values.
 */
const SKIPPED_IDS_MAX = 1_408;

export interface IdsRecord {
  readonly filled: readonly Filled[];
  /** The concatenated IDs, 32 bytes each. */
  readonly ids: Bytes;
}

export const idsPart = bytesUpTo(TX_ID_BYTES * BLOCK_TXS_MAX);

const ofOne = struct<{ height: Height; ids: Bytes }>({ height: u64, ids: idsPart });
const ofSeveral = struct<IdsRecord>({ filled: listUpTo(SKIPPED_IDS_MAX, filledPart), ids: idsPart });
const SEVERAL = 1;

const recordPart: Part<IdsRecord> = {
  write(writer, record) {
    const [first, ...others] = record.filled;
    if (first !== undefined && others.length === 0)
      return ofOne.write(writer, { height: first.height, ids: record.ids });
    u8.write(writer, SEVERAL);
    ofSeveral.write(writer, record);
  },
  read(reader) {
    if (reader.bytes[reader.at] !== SEVERAL) {
      const { height, ids } = ofOne.read(reader);
      return { filled: [{ height, count: ids.length / TX_ID_BYTES }], ids };
    }
    u8.read(reader);
    return ofSeveral.read(reader);
  },
};

export const idsRecord = codec("ids", recordPart);

export const packIds = (ids: readonly TxId[]): Bytes => fromHex(ids.join(""));

export const idIn = (packed: Bytes, index: number): TxId =>
  toHex(packed.subarray(index * TX_ID_BYTES, (index + 1) * TX_ID_BYTES)) as TxId;

export const unpackIds = (packed: Bytes): TxId[] =>
  Array.from({ length: packed.length / TX_ID_BYTES }, (_, index) => idIn(packed, index));

export const recordOf = ({ filled, ids }: LogPart): IdsRecord => ({ filled, ids: packIds(ids) });

/** Splits a part of the log, which begins at position `first`, into pieces that each fit one record. */
export function pieces(part: LogPart, first: number): { readonly first: number; readonly part: LogPart }[] {
  const count = Math.ceil(part.ids.length / SKIPPED_IDS_MAX);
  return Array.from({ length: count }, (_, i) => {
    const begin = i * SKIPPED_IDS_MAX;
    return { first: first + begin, part: cut(part, begin, begin + SKIPPED_IDS_MAX) };
  });
}
