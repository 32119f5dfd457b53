/**
 * Corrects one flipped bit in a record. This is needed because some records cannot be downloaded again. For example,
 * no peer has a validator's unsent submissions.
 *
 * The checksum could mistake heavier damage for one flipped bit (checksum.ts), so a correction is accepted only if
 * hashes or signatures confirm it. Votes and the metadata about votes are never corrected, because a validator recovers
 * safely from their loss (P17).
 */

import { type Bytes, equalBytes, fromHex } from "@/lib/base/bytes";
import { votesIn } from "@/lib/protocol/chain/certificate";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { TxId } from "@/lib/protocol/chain/ids";
import { openSignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { provesParams } from "@/lib/protocol/chain/stamp";
import { type Transaction, txIdsOf } from "@/lib/protocol/chain/transaction";
import { setHashOf } from "@/lib/protocol/chain/validatorSet";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { coverage, EMPTY_RANGE, rootOf } from "@/lib/protocol/merkle/range";
import { appendToTiles, readNode, TILE_ENTRIES_MAX, tileKey, tileOf } from "@/lib/protocol/merkle/tiles";
import { unflip } from "./checksum";
import type { Put, Reader, TableName } from "./engine";
import { idsRecord, unpackIds } from "./idsRecord";
import { EVERYTHING, numberKey, numberOf, SETS, tileRecordKey, within } from "./keys";
import { readSets, readSignedGenesis } from "./readSet";
import { blockRecord, open, openBody, plainRecord, poolRecord, put, setRecord, signedGenesisRecord } from "./records";
import { stepKey } from "./steps";
import { StorageError } from "./store";

/**
 * Corrects one flipped bit in a damaged record, and returns the change that writes the corrected record. Returns
 * undefined if no single bit explains the damage, or if hashes or signatures do not confirm the result.
 */
export async function corrected(reader: Reader, table: TableName, key: string): Promise<Put | undefined> {
  const guarded = await reader.get(table, key);
  const bytes = guarded && unflip(`${table}/${key}`, guarded);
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
    case "tiles":
      return isTileOfLog(reader, record.key, bytes);
    case "bodies":
      return isFinalBody(reader, record);
    case "blocks":
      return isSignedBlock(reader, bytes);
    case "marks":
      if (record.key === "sealed") return isSignedGenesis(bytes);
      return record.key.startsWith(`${SETS}/`) && isNamedSet(reader, bytes);
    default:
      return false;
  }
}

/**
 * Whether a tile is valid after a flipped bit in it was corrected. A tile is a stored piece of the log's Merkle tree,
 * with several rows of hashes. Two checks must pass:
 * - Hashing the tile's lowest row must reproduce its upper rows.
 * - The right edge of the whole tree must hash to the log root in the newest header. This covers the last hashes of a
 *   partly filled tile, which the first check misses because they have no parent hash yet.
 *
 * Correcting a tile matters because a pruned store may lack the transaction IDs from which to rebuild it.
 */
async function isTileOfLog(reader: Reader, key: string, bytes: Bytes): Promise<boolean> {
  const entries = Array.from({ length: TILE_ENTRIES_MAX }, (_, index) => readNode(bytes, { level: 0, index }) ?? []);
  const again = appendToTiles(EMPTY_RANGE, entries.flat(), new Map()).tiles.get(tileKey({ tier: 0, column: 0 }));
  const tipKey = (await reader.lastKey("blocks", EVERYTHING)) ?? "";
  const tip = open("blocks", tipKey, blockRecord, await reader.get("blocks", tipKey));
  if (again === undefined || !equalBytes(again, bytes) || typeof tip !== "object") return false;
  const { logSize: size, logRoot } = tip.header;
  const hashes: Bytes[] = [];
  for (const node of coverage(0, size)) {
    const at = tileRecordKey(tileOf(node).tier, tileOf(node).column);
    const tile = at === key ? bytes : open("tiles", at, plainRecord, await reader.get("tiles", at));
    const hash = typeof tile === "object" ? readNode(tile, node) : undefined;
    if (hash === undefined) return false;
    hashes.push(hash);
  }
  return equalBytes(rootOf({ size, hashes }), fromHex(logRoot));
}

function isSignedGenesis(bytes: Bytes): boolean {
  const decoded = signedGenesisRecord.decode(bytes);
  if (!decoded.ok) return false;
  const opened = openSignedGenesis(decoded.value);
  return opened.ok && opened.value.toVerify.every((it) => verifyZip215(it.signature, it.bytes, it.key));
}

/**
 * Whether a stored header contains the hash of this corrected validator set. Tries the last header before the set took
 * effect, and then the newest header.
 */
async function isNamedSet(reader: Reader, bytes: Bytes): Promise<boolean> {
  const [set, signedGenesis] = [setRecord.decode(bytes), await readSignedGenesis(reader)];
  if (!set.ok || signedGenesis === null) return false;
  const hash = setHashOf(networkIdOf(signedGenesis.genesis), set.value);
  const { from, params } = set.value;
  for (const [table, key] of [
    ["blocks", numberKey(from - 1)],
    ["marks", stepKey(from - 1)],
    ["blocks", (await reader.lastKey("blocks", EVERYTHING)) ?? ""],
  ] as const) {
    const block = open(table, key, blockRecord, await reader.get(table, key));
    // P40: the set's hash does not cover amended parameters, so check those against the header's `seedAfter`. Only the
    // block that changed the set has the parameters' hash in that field.
    if (typeof block === "object" && block.header.seatsAfter === hash && provesParams(block.header.seedAfter, params))
      return true;
  }
  return false;
}

/** Whether the header hashes to the stored block ID, and every signature of the block's certificate verifies. */
async function isSignedBlock(reader: Reader, bytes: Bytes): Promise<boolean> {
  const [decoded, signedGenesis] = [blockRecord.decode(bytes), await readSignedGenesis(reader)];
  if (!decoded.ok || signedGenesis === null) return false;
  const { blockId, header, certificate, certified } = decoded.value;
  if (blockIdOf(header) !== blockId) return false;
  if (certificate === null) return !certified;
  const networkId = networkIdOf(signedGenesis.genesis);
  const seats = (await readSets(reader)).findLast(({ from }) => from <= header.height)?.seats;
  return votesIn(certificate).every((vote) => {
    const key = (seats ?? signedGenesis.genesis.validators)[vote.seat]?.signingKey;
    return key !== undefined && verifyZip215(vote.signature, signedBytes(networkId, vote), fromHex(key));
  });
}

/**
 * Whether this corrected piece of a block body is right. The piece is joined with the body's other pieces, and the
 * result must contain exactly the transactions of the final block at that height.
 */
async function isFinalBody(reader: Reader, piece: Put): Promise<boolean> {
  const heightKey = numberKey(numberOf(piece.key));
  const block = open("blocks", heightKey, blockRecord, await reader.get("blocks", heightKey));
  if (block === undefined || block === "damaged") return false;
  const pieces = await reader.entries("bodies", within(`${heightKey}/${block.blockId}`));
  try {
    const ids = await hashesOf(reader, openBody(pieces.map((other) => (other.key === piece.key ? piece : other))));
    const { txCount, logSize } = block.header;
    return ids.length === txCount && (await areInLog(reader, logSize - txCount, ids));
  } catch (error) {
    if (error instanceof StorageError) return false;
    throw error;
  }
}

/** Returns the IDs of the transactions, or an empty list if the store has no genesis. */
async function hashesOf(reader: Reader, txs: readonly Transaction[]): Promise<readonly TxId[]> {
  const signedGenesis = await readSignedGenesis(reader);
  return signedGenesis === null ? [] : txIdsOf(networkIdOf(signedGenesis.genesis), txs);
}

/** Whether the log's tiles hold the leaf hashes of these IDs, starting at log position `first`. */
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
