/** The archive as its operator sees it: which tables it holds, and which have been deleted (extras/gateway/deletion.ts). */
import { setTimeout as sleep } from "node:timers/promises";
import { fromHex, toHex } from "@/lib/base/bytes";
import { headerCodec } from "@/lib/protocol/chain/header";
import type { Height, NetworkId } from "@/lib/protocol/chain/ids";
import { signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { type ArchiveTables, bytesOf, type Database, query, type Storage, type Stored } from "./database";

export interface NamedTable {
  readonly room: string;
  readonly networkId: NetworkId;
}

export interface StoredTable extends NamedTable {
  /** Of the last block; 0 if there is none. */
  readonly height: Height;
  /** The Unix time of that block, or else of the genesis. Null if the row is damaged. */
  readonly lastBlockMs: number | null;
}

export interface Inventory {
  /** Includes a deleted table until all of its rows are gone. */
  tables(): Promise<readonly StoredTable[]>;
  /** The size of a table's blocks and transactions, without indexes. */
  bytes(networkId: NetworkId): Promise<number>;
  /** False for a table in a shared database that no web server's gateway has served. */
  isHosted(networkId: NetworkId): Promise<boolean>;
  markHosted(networkId: NetworkId): Promise<void>;
  deleted(): Promise<readonly NamedTable[]>;
  isDeleted(networkId: NetworkId): Promise<boolean>;
  /** Changes whenever the result of `deleted` does, and costs less to read. */
  revision(): Promise<string>;
  markDeleted(table: NamedTable): Promise<void>;
  unmarkDeleted(networkId: NetworkId): Promise<void>;
  /** Removes a table's rows, a few at a time and while `isWanted` holds. Can be repeated after a failure. */
  erase(networkId: NetworkId, isWanted: () => Promise<boolean>): Promise<void>;
}

export function createInventory(storage: Storage): Inventory {
  const { database, slow, isPrivate } = storage;
  return {
    tables: () => readTables(slow),
    async bytes(networkId) {
      const text = `select sum(body_bytes + length(header) + coalesce(length(certificate), 0)) as bytes
        from blocks where network_id = $1`;
      return Number((await query<{ bytes: unknown }>(slow, text, [fromHex(networkId)])).rows[0]?.bytes);
    },
    isHosted: async (networkId) =>
      isPrivate ||
      (await query(database, "select 1 from hosted where network_id = $1", [fromHex(networkId)])).rows.length > 0,
    async markHosted(networkId) {
      if (!isPrivate)
        await query(database, "insert into hosted values ($1) on conflict do nothing", [fromHex(networkId)]);
    },
    deleted: async () => (await database.selectFrom("deletions").selectAll().execute()).map(nameIn),
    isDeleted: async (networkId) =>
      (await query(database, "select 1 from deletions where network_id = $1", [fromHex(networkId)])).rows.length > 0,
    revision: async () =>
      JSON.stringify((await query(database, "select count(*), max(deleted_ms) from deletions", [])).rows),
    async markDeleted({ room, networkId }) {
      const text = "insert into deletions (network_id, room, deleted_ms) values ($1, $2, $3) on conflict do nothing";
      await query(database, text, [fromHex(networkId), room, Date.now()]);
      await storage.persist();
    },
    async unmarkDeleted(networkId) {
      await database.deleteFrom("deletions").where("network_id", "=", fromHex(networkId)).execute();
    },
    erase: (networkId, isWanted) => erase(storage, networkId, isWanted),
  };
}

const nameIn = (row: { readonly room: string; readonly network_id: Stored }): NamedTable => ({
  room: row.room,
  networkId: toHex(bytesOf(row.network_id)) as NetworkId,
});

async function readTables(database: Database): Promise<readonly StoredTable[]> {
  const text = `select network_id, room, sealed,
    (select header from blocks where blocks.network_id = tables.network_id order by height desc limit 1) as header
    from tables`;
  const { rows } = await query<ArchiveTables["tables"] & { header: Stored | null }>(database, text, []);
  return rows.map((row) => {
    const last = row.header && headerCodec.decode(bytesOf(row.header));
    if (last?.ok) return { ...nameIn(row), height: last.value.height, lastBlockMs: last.value.timestampMs };
    const record = last === null ? signedGenesisCodec.decode(bytesOf(row.sealed)) : null;
    return { ...nameIn(row), height: 0, lastBlockMs: record?.ok ? record.value.genesis.genesisTimeMs : null };
  });
}

/** The column by which each database table is cut into batches. `tables` is last, so that its row shows unfinished work. */
const BATCH_COLUMNS: Record<Exclude<keyof ArchiveTables, "deletions">, string> = {
  transactions: "log_index",
  namespaces: "height",
  tiles: "idx",
  anchors: "height",
  blocks: "height",
  refusals: "refused_ms",
  tables: "room",
};
/** A statement on SQLite holds up the writes of all other tables. */
const BATCH_ROWS = 500;

async function erase(
  { slow, health, isPrivate }: Storage,
  networkId: NetworkId,
  isWanted: () => Promise<boolean>,
): Promise<void> {
  for (const [name, column] of Object.entries({
    ...(!isPrivate && { pending: "tx_id", hosted: "network_id" }),
    ...BATCH_COLUMNS,
  })) {
    const own = `from ${name} where network_id = $1`;
    const text = `delete ${own} and ${column} in (select ${column} ${own} limit ${BATCH_ROWS})`;
    // The number of deleted rows proves nothing, because another process may have taken the same batch.
    while ((await query(slow, `select 1 ${own} limit 1`, [fromHex(networkId)])).rows.length > 0) {
      if (!(await isWanted())) return;
      const fromMs = performance.now();
      await query(slow, text, [fromHex(networkId)]);
      // Other writers get at least half of the time.
      await sleep(performance.now() - fromMs);
    }
  }
  // A read may have taken the deletion for a loss (tableArchive.ts).
  health.report(`archive ${networkId}`, null);
}
