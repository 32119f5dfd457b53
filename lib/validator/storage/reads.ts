/** Reads of final blocks, and of tiles, which are the stored pieces of the log's Merkle tree. */
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height } from "@/lib/protocol/chain/ids";
import type { FinalBlock, Span } from "@/lib/validator/records/blocks";
import type { Engine, Entry, Reader } from "./engine";
import { between, EVERYTHING, numberOf, tileRecordKey } from "./keys";
import { idsIn, type Placed, recordsAt } from "./logReads";
import {
  type BlockRecord,
  blockRecord,
  bodyBytes,
  missingRecord,
  open,
  openBody,
  openWhole,
  plainRecord,
} from "./records";
import { StorageError } from "./store";

export const readBlocks = (
  engine: Engine,
  from: Height,
  countMax: number,
  bytesMax: number,
): Promise<readonly FinalBlock[]> =>
  engine.read(["blocks", "ids", "bodies"], async (reader) => {
    const range = between(from, from + countMax);
    const [entries, pieceKeys] = await Promise.all([reader.entries("blocks", range), reader.keys("bodies", range)]);
    const blocks = entries.map(openBlock);
    const gap = blocks.findIndex(({ header }, i) => header.height !== from + i);
    const records = fitting(gap < 0 ? blocks : blocks.slice(0, gap), pieceKeys, bytesMax);
    const [first, last] = [records[0]?.header.height, records.at(-1)?.header.height];
    if (first === undefined || last === undefined) return [];
    return assemble(
      records,
      ...(await Promise.all([idsOf(reader, records), reader.entries("bodies", between(first, last + 1))])),
    );
  });

export const readHeaders = (engine: Engine, { from, until }: Span): Promise<readonly Header[]> =>
  engine.read(["blocks"], async (reader) => {
    const headers: Header[] = [];
    for (const { key, value } of (await reader.entries("blocks", between(from, until))).toReversed()) {
      const record = open("blocks", key, blockRecord, value);
      if (typeof record !== "object" || record.header.height !== until - 1 - headers.length) break;
      headers.push(record.header);
    }
    return headers.reverse();
  });

/** The last final block, without its body. */
export async function readTip(reader: Reader): Promise<FinalBlock | null> {
  const key = await reader.lastKey("blocks", EVERYTHING);
  const value = key && (await reader.get("blocks", key));
  if (!key || !value) return null;
  const records = [openBlock({ key, value })];
  const [tip] = assemble(records, await idsOf(reader, records), []);
  return tip ?? null;
}

/** Returns the longest prefix of these blocks whose bodies fit into `bytesMax`, but always at least one block. */
function fitting(records: readonly BlockRecord[], pieceKeys: readonly string[], bytesMax: number): BlockRecord[] {
  const keysAt = groupBy(pieceKeys, numberOf);
  const fits: BlockRecord[] = [];
  let size = 0;
  for (const record of records) {
    const keys = keysAt.get(record.header.height);
    size += keys === undefined ? 0 : bodyBytes(keys);
    if (fits.length > 0 && size > bytesMax) break;
    fits.push(record);
  }
  return fits;
}

/** Reads the ID records of these consecutive blocks. `records` must not be empty. */
function idsOf(reader: Reader, records: readonly BlockRecord[]): Promise<readonly Placed[]> {
  const [first, last] = [present(records[0], "a block").header, present(records.at(-1), "a block").header];
  return recordsAt(reader, first.logSize - first.txCount, last.logSize);
}

function assemble(records: readonly BlockRecord[], ids: readonly Placed[], pieces: readonly Entry[]): FinalBlock[] {
  const piecesAt = groupBy(pieces, ({ key }) => numberOf(key));
  return records.map((record) => {
    const { height, txCount, logSize } = record.header;
    const body = piecesAt.get(height);
    if (txCount === 0) return { ...record, txIds: [], body: [] };
    const txIds = idsIn(ids, logSize - txCount, logSize);
    if (txIds.length !== txCount)
      throw new StorageError("failed", `got ${txIds.length} ids of block ${height}, want ${txCount}`);
    return { ...record, txIds, body: body === undefined ? null : openBody(body) };
  });
}

/** Returns the last stored block in this span of heights whose `header.logSize` is at most `logSizeMax`. */
export const readLastBlock = (engine: Engine, { from, until }: Span, logSizeMax: number): Promise<FinalBlock | null> =>
  engine.read(["blocks", "ids", "bodies"], async (reader) => {
    let found: BlockRecord | null = null;
    // This is a binary search, which works because the log size never decreases with the height.
    for (let [low, high] = [from, until - 1]; low <= high; ) {
      // Try the highest block first, because it usually fits. The search continues only if that block exceeds
      // `logSizeMax`.
      const middle = found === null && high === until - 1 ? high : Math.ceil((low + high) / 2);
      const key = await reader.lastKey("blocks", between(low, middle + 1));
      const value = key && (await reader.get("blocks", key));
      if (!key || !value) {
        if (middle === high) break;
        low = middle + 1;
        continue;
      }
      const record = openBlock({ key, value });
      if (record.header.logSize > logSizeMax) high = record.header.height - 1;
      else {
        found = record;
        low = middle + 1;
      }
    }
    if (found === null) return null;
    const { height } = found.header;
    const [ids, pieces] = [await idsOf(reader, [found]), await reader.entries("bodies", between(height, height + 1))];
    return assemble([found], ids, pieces)[0] ?? null;
  });

/** Reads the span of heights whose blocks the node skipped and must still download. Returns null if there are none. */
export async function readMissing(reader: Reader): Promise<Span | null> {
  return openWhole("marks", "missing", missingRecord, await reader.get("marks", "missing")) ?? null;
}

export const readTile = (engine: Engine, tier: number, column: number): Promise<Bytes | null> =>
  engine.read(["tiles"], async (reader) => {
    const key = tileRecordKey(tier, column);
    return openWhole("tiles", key, plainRecord, await reader.get("tiles", key)) ?? null;
  });

const openBlock = ({ key, value }: Entry): BlockRecord => openWhole("blocks", key, blockRecord, value) as BlockRecord;

function groupBy<T>(items: readonly T[], keyOf: (item: T) => number): Map<number, T[]> {
  const groups = new Map<number, T[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}
