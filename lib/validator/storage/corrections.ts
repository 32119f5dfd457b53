/**
 * Corrects one flipped bit in a large record. Its checksum alone could mistake heavier damage for one bit (checksum.ts), so
 * the result counts only if transaction hashes confirm it.
 */
import { type Bytes, equalBytes, fromHex } from "@/lib/base/bytes";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { TxId } from "@/lib/protocol/chain/ids";
import { type Transaction, txIdsOf } from "@/lib/protocol/chain/transaction";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { readNode, tileOf } from "@/lib/protocol/merkle/tiles";
import { correct } from "./checksum";
import type { Put, Reader, TableName } from "./engine";
import { idsRecord, unpackIds } from "./idsRecord";
import { numberKey, numberOf, tileRecordKey, within } from "./keys";
import { readSealed } from "./readSet";
import { blockRecord, open, openBody, plainRecord, poolRecord, put } from "./records";
import { StorageError } from "./store";

/** The record as it was written; undefined if that is not certain. */
export async function corrected(reader: Reader, table: TableName, key: string): Promise<Put | undefined> {
  const guarded = await reader.get(table, key);
  const bytes = guarded && correct(`${table}/${key}`, guarded, Number.POSITIVE_INFINITY);
  if (bytes === undefined) return undefined;
  const record = put(table, key, plainRecord, bytes);
  return (await isConfirmed(reader, record, bytes)) ? record : undefined;
}

async function isConfirmed(reader: Reader, record: Put, bytes: Bytes): Promise<boolean> {
  switch (record.table) {
    case "ids": {
      const decoded = idsRecord.decode(bytes);
      return decoded.ok && areInLog(reader, numberOf(record.key), unpackIds(decoded.value.ids));
    }
    case "pool": {
      const decoded = poolRecord.decode(bytes);
      if (!decoded.ok) return false;
      const ids = await hashesOf(
        reader,
        decoded.value.map(({ tx }) => tx),
      );
      return decoded.value.every(({ id }, i) => id === ids[i]);
    }
    case "bodies":
      return isFinalBody(reader, record);
    default:
      return false;
  }
}

/** Whether the body with this piece has the transactions of the final block of its height. */
async function isFinalBody(reader: Reader, piece: Put): Promise<boolean> {
  const heightKey = numberKey(numberOf(piece.key));
  const block = open("blocks", heightKey, blockRecord, await reader.get("blocks", heightKey));
  if (block === undefined || block === "damaged") return false;
  const pieces = await reader.entries("bodies", within(`${heightKey}/${block.blockId}`));
  try {
    const ids = await hashesOf(reader, openBody(pieces.map((other) => (other.key === piece.key ? piece : other))));
    const { txCount, logSize } = block.header;
    return ids.length === txCount && (await areInLog(reader, logSize - txCount, ids));
  } catch (fault) {
    if (fault instanceof StorageError) return false;
    throw fault;
  }
}

/** None in a store that has no genesis. */
async function hashesOf(reader: Reader, txs: readonly Transaction[]): Promise<readonly TxId[]> {
  const sealed = await readSealed(reader);
  return sealed === null ? [] : txIdsOf(networkIdOf(sealed.genesis), txs);
}

/** Whether the tiles have the hashes of these IDs from this log position on. */
async function areInLog(reader: Reader, first: number, ids: readonly TxId[]): Promise<boolean> {
  const tiles = new Map<number, Bytes | "damaged" | undefined>();
  for (const [i, id] of ids.entries()) {
    const leaf = { level: 0, index: first + i };
    const { column } = tileOf(leaf);
    const key = tileRecordKey(0, column);
    if (!tiles.has(column)) tiles.set(column, open("tiles", key, plainRecord, await reader.get("tiles", key)));
    const tile = tiles.get(column);
    const hash = typeof tile === "object" ? readNode(tile, leaf) : undefined;
    if (hash === undefined || !equalBytes(hash, leafHash(fromHex(id)))) return false;
  }
  return true;
}
