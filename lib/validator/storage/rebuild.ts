/**
 * Rebuilds damaged records from other records. A block's transaction IDs come from its body. A tile is a stored piece
 * of the log's Merkle tree, and comes from the IDs or from the tiles below it. A validator cannot vote without these
 * records, so it does not wait for a peer to supply them.
 */
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Filled } from "@/lib/protocol/chain/logPart";
import { txIdsOf } from "@/lib/protocol/chain/transaction";
import { leafHash, nodeHash } from "@/lib/protocol/merkle/hasher";
import { EMPTY_RANGE } from "@/lib/protocol/merkle/range";
import { appendToTiles, readNode, TILE_ENTRIES_MAX, tileKey } from "@/lib/protocol/merkle/tiles";
import { corrected } from "./corrections";
import type { Engine, Put, Reader, TableName } from "./engine";
import { idsRecord, recordOf } from "./idsRecord";
import { keptFrom } from "./kept";
import { readKept, readSetChanges } from "./keptMark";
import { below, blockKey, EVERYTHING, type KeyRange, numberOf, onwards, tileRecordKey, within } from "./keys";
import { idsIn, recordsAt } from "./logReads";
import { readSignedGenesis } from "./readSet";
import {
  type BlockRecord,
  blockRecord,
  DamagedRecord,
  keptRecord,
  openBody,
  openWhole,
  plainRecord,
  put,
} from "./records";

/**
 * Runs `read`. Whenever `read` meets a damaged record, rebuilds that record and retries.
 * @throws the error of `read`, if rebuilding cannot fix it
 */
export async function rebuilding<T>(engine: Engine, read: () => Promise<T>): Promise<T> {
  for (const rebuilt = new Set<string>(); ; ) {
    try {
      return await read();
    } catch (error) {
      // If a record is damaged again right after it was rebuilt, the disk is broken, so do not retry.
      if (!(error instanceof DamagedRecord) || rebuilt.has(error.message)) throw error;
      if (!(await rebuild(engine, error))) throw error;
      rebuilt.add(error.message);
    }
  }
}

const REBUILT: readonly TableName[] = ["ids", "tiles", "bodies", "pool", "blocks", "marks"];

/**
 * Repairs one damaged record, either by correcting a flipped bit (corrections.ts) or by recomputing the record from
 * other records. Returns false if neither works.
 */
async function rebuild(engine: Engine, { table, key }: DamagedRecord): Promise<boolean> {
  if (!REBUILT.includes(table)) return false;
  return rebuilding(engine, () =>
    engine.write(REBUILT, "strict", async (reader) => {
      const record = (await corrected(reader, table, key)) ?? (await derived(reader, table, key));
      return { changes: record === undefined ? [] : [record], value: record !== undefined };
    }),
  );
}

const derived = (reader: Reader, table: TableName, key: string): Promise<Put | undefined> | undefined =>
  table === "ids"
    ? idsAnew(reader, key)
    : table === "tiles"
      ? tileAnew(reader, key)
      : table === "marks" && key === "kept"
        ? keptAnew(reader)
        : undefined;

/**
 * Rebuilds the record `kept`, which names the first block of the unpruned history. Picks the oldest stored block that
 * does not change the validator set, or the tip if there is none. Blocks that change the set survive pruning, so they
 * do not show where the unpruned history begins.
 *
 * The result is too high if the true first block changes the set. That loses no block, because such blocks are never
 * pruned.
 */
async function keptAnew(reader: Reader): Promise<Put | undefined> {
  const changes = new Set((await readSetChanges(reader)).map(({ height }) => height));
  const entries = await reader.entries("blocks", EVERYTHING, changes.size + 1);
  const first = entries.find(({ key }) => !changes.has(numberOf(key))) ?? entries.at(-1);
  if (first === undefined) return undefined;
  const { height, logIndex } = keptFrom(openBlock(first.key, first.value).header);
  return put("marks", "kept", keptRecord, { height, logIndex: await firstLogged(reader, logIndex) });
}

/**
 * Returns the log position at which the stored transaction IDs begin. It walks back from position `until` until an ID
 * is missing. The store may hold IDs that are older than its first block, because it needs them to detect duplicate
 * transactions.
 */
async function firstLogged(reader: Reader, until: number): Promise<number> {
  for (let at = until; ; ) {
    const [before] = at === 0 ? [] : await recordsAt(reader, at - 1, at);
    if (before === undefined) return at;
    at = before.first;
  }
}

/** The number of block records per read. */
const BLOCKS_AT_ONCE = 256;

/**
 * Rebuilds a record of transaction IDs by hashing the transactions in the stored block bodies. The record covers the
 * log from the position in its key to the position in the next record's key. It may span several blocks, and may begin
 * or end in the middle of a block (idsRecord.ts).
 */
async function idsAnew(reader: Reader, key: string): Promise<Put | undefined> {
  const first = numberOf(key);
  const signedGenesis = await readSignedGenesis(reader);
  const tip = await lastBlockIn(reader, EVERYTHING);
  if (signedGenesis === null || tip === undefined) return undefined;
  const networkId = networkIdOf(signedGenesis.genesis);
  const [next] = await reader.entries("ids", onwards(first + 1), 1);
  let from = await heightOfPosition(reader, first, tip.header.height);
  // Find `until`, the log position at which the ID record under `key` ends. Normally, that is where the next ID record
  // begins. In the pruned part of the chain, however, only blocks that change the validator set remain. If the record
  // under `key` belongs to such a block (`alone`), the record therefore ends with that block's last ID.
  const alone = from < (await readKept(reader)).height ? await lastBlockIn(reader, below(from + 1)) : undefined;
  const until = alone?.header.logSize ?? (next === undefined ? tip.header.logSize : numberOf(next.key));
  const filled: Filled[] = [];
  const ids: TxId[] = [];
  while (first + ids.length < until) {
    const entries = await reader.entries("blocks", onwards(from), BLOCKS_AT_ONCE);
    if (entries.length === 0) return undefined;
    for (const entry of entries) {
      const at = first + ids.length;
      if (at === until) break;
      const { header, blockId } = openBlock(entry.key, entry.value);
      from = header.height + 1;
      if (header.logSize <= at) continue;
      const begin = header.logSize - header.txCount;
      const pieces = await reader.entries("bodies", within(blockKey(header.height, blockId)));
      // The record cannot be rebuilt if an earlier block is not backfilled yet, or if this block's body was pruned.
      if (begin > at || pieces.length === 0) return undefined;
      const own = txIdsOf(networkId, openBody(pieces)).slice(at - begin, until - begin);
      filled.push({ height: header.height, count: own.length });
      for (const id of own) ids.push(id);
    }
  }
  return put("ids", key, idsRecord, recordOf({ filled, ids }));
}

/** Returns the height of the first stored block whose `logSize` exceeds this log position, by binary search. */
async function heightOfPosition(reader: Reader, position: number, tipHeight: Height): Promise<Height> {
  let [low, high] = [1, tipHeight];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const block = await lastBlockIn(reader, below(middle + 1));
    if (block !== undefined && block.header.logSize > position) high = middle;
    else low = middle + 1;
  }
  return low;
}

async function lastBlockIn(reader: Reader, range: KeyRange): Promise<BlockRecord | undefined> {
  const key = await reader.lastKey("blocks", range);
  return key === undefined ? undefined : openBlock(key, await reader.get("blocks", key));
}

const openBlock = (key: string, value: Bytes | undefined): BlockRecord =>
  present(openWhole("blocks", key, blockRecord, value), "a block under its key");

/**
 * Rebuilds a tile: appends the hashes of its lowest row to an empty tree, and takes that tree's first tile. This works
 * because a tile's bytes depend only on those hashes, and not on the tile's position in the tree.
 */
async function tileAnew(reader: Reader, key: string): Promise<Put | undefined> {
  const [tier = 0, column = 0] = key.split("/").map(numberOf);
  const logSize = (await lastBlockIn(reader, EVERYTHING))?.header.logSize ?? 0;
  const from = column * TILE_ENTRIES_MAX;
  const until = Math.min(from + TILE_ENTRIES_MAX, Math.floor(logSize / TILE_ENTRIES_MAX ** tier));
  const entries = await (tier === 0 ? leavesAt(reader, from, until) : rootsAt(reader, tier - 1, from, until));
  if (entries.length !== until - from) return undefined;
  const bytes = appendToTiles(EMPTY_RANGE, entries, new Map()).tiles.get(tileKey({ tier: 0, column: 0 }));
  return bytes && put("tiles", key, plainRecord, bytes);
}

const leavesAt = async (reader: Reader, from: number, until: number): Promise<readonly Bytes[]> =>
  idsIn(await recordsAt(reader, from, until), from, until).map((id) => leafHash(fromHex(id)));

/** Returns the root hashes of the full tiles in these columns, up to the first tile that is missing. */
async function rootsAt(reader: Reader, tier: number, from: number, until: number): Promise<readonly Bytes[]> {
  const topRow = Math.log2(TILE_ENTRIES_MAX) - 1;
  const roots: Bytes[] = [];
  for (let column = from; column < until; column++) {
    const key = tileRecordKey(tier, column);
    const tile = openWhole("tiles", key, plainRecord, await reader.get("tiles", key));
    const [left, right] = [0, 1].map((index) => tile && readNode(tile, { level: topRow, index }));
    if (left === undefined || right === undefined) break;
    roots.push(nodeHash(left, right));
  }
  return roots;
}
