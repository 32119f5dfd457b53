/**
 * Rebuilds damaged records that are derived from other records: the IDs of blocks from their bodies, and the tiles of the
 * log from the IDs or from the tiles below. A validator cannot vote without them, so it does not wait for a peer.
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

/** Runs `read`, and again after each damaged record that it met has been rebuilt. @throws what `read` throws otherwise */
export async function rebuilding<T>(engine: Engine, read: () => Promise<T>): Promise<T> {
  for (const rebuilt = new Set<string>(); ; ) {
    try {
      return await read();
    } catch (error) {
      // A record that is damaged again right after it was written lies on a broken disk.
      if (!(error instanceof DamagedRecord) || rebuilt.has(error.message)) throw error;
      if (!(await rebuild(engine, error))) throw error;
      rebuilt.add(error.message);
    }
  }
}

const REBUILT: readonly TableName[] = ["ids", "tiles", "bodies", "pool", "blocks", "marks"];

/** False if neither a correction (corrections.ts) nor other records give the record back. */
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
 * The history begins at the first stored block that does not change the set, or else at the tip. The blocks just before it
 * may change the set and have been kept too; they stay in any case.
 */
async function keptAnew(reader: Reader): Promise<Put | undefined> {
  const changes = new Set((await readSetChanges(reader)).map(({ height }) => height));
  const entries = await reader.entries("blocks", EVERYTHING, changes.size + 1);
  const first = entries.find(({ key }) => !changes.has(numberOf(key))) ?? entries.at(-1);
  if (first === undefined) return undefined;
  const { height, logIndex } = keptFrom(openBlock(first.key, first.value).header);
  return put("marks", "kept", keptRecord, { height, logIndex: await firstLogged(reader, logIndex) });
}

/** The position from which the stored IDs reach up to `until` without a gap. The window may begin among them. */
async function firstLogged(reader: Reader, until: number): Promise<number> {
  for (let at = until; ; ) {
    const [before] = at === 0 ? [] : await recordsAt(reader, at - 1, at);
    if (before === undefined) return at;
    at = before.first;
  }
}

/** Block records read at once. */
const BLOCKS_AT_ONCE = 256;

/** The record reaches up to the next one. It may hold several blocks, and begin or end within a block (idsRecord.ts). */
async function idsAnew(reader: Reader, key: string): Promise<Put | undefined> {
  const first = numberOf(key);
  const signedGenesis = await readSignedGenesis(reader);
  const tip = await lastBlockIn(reader, EVERYTHING);
  if (signedGenesis === null || tip === undefined) return undefined;
  const networkId = networkIdOf(signedGenesis.genesis);
  const [next] = await reader.entries("ids", onwards(first + 1), 1);
  let from = await heightOfPosition(reader, first, tip.header.height);
  // Pruning leaves a gap after a block that changes the set.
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
      // A block before this one is not backfilled yet, or the body was pruned.
      if (begin > at || pieces.length === 0) return undefined;
      const own = txIdsOf(networkId, openBody(pieces)).slice(at - begin, until - begin);
      filled.push({ height: header.height, count: own.length });
      for (const id of own) ids.push(id);
    }
  }
  return put("ids", key, idsRecord, recordOf({ filled, ids }));
}

/** The height of the first stored block whose log reaches beyond this position. */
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

/** Every tile has the format of the first tile of a log whose leaves are its entries. */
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

/** The roots above the full tiles of these columns, up to the first tile that is missing. */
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
