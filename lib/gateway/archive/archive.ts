/**
 * The archive: every final block of the tables that a gateway serves, with the Merkle log over their transactions. A
 * database transaction writes whole blocks, so a crash leaves whole blocks, and the gateway goes on behind the last one.
 * Gateways may share a database: the second to write a block finds it there, and it has to be the same block.
 */
import { resolve } from "node:path";
import { fromHex } from "@/lib/base/bytes";
import type { DatabaseStatus } from "@/lib/network/postgres/health";
import { TIMING } from "@/lib/network/postgres/postgres";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { type SignedGenesis, signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { bytesOf, type Database, openShared, openSqlite, type StorageOptions } from "./database";
import { createPendingList, type PendingList } from "./pending";
import { Gap, openTable, type TableArchive } from "./tableArchive";
import { type ArchivableBlock, Contradiction } from "./writes";

export { type ArchivableBlock, Contradiction, Gap, type TableArchive };

export const ARCHIVE_FILE = "archive.db";

/** While the database fails, every call except `close` rejects with a DatabaseFault. */
export interface Archive {
  /** The signed geneses of a room code or a network id, the newest first. No table is opened. */
  records(of: { readonly room: string } | { readonly networkId: NetworkId }): Promise<readonly SignedGenesis[]>;
  /** The table of this record, made if it is new. The caller has checked the signatures. */
  open(signedGenesis: SignedGenesis): Promise<TableArchive>;
  /** Whether it has no table at all. */
  isEmpty(): Promise<boolean>;
  /** Null for a SQLite file, which belongs to one gateway. */
  readonly pending: PendingList | null;
  readonly status: DatabaseStatus;
  close(): Promise<void>;
}

/**
 * Waits while the database is down, locked or full.
 * @param folder for the SQLite file
 * @param url of a Postgres database that takes its place
 */
export async function openArchive(
  folder: string,
  url: string | undefined,
  // biome-ignore lint/suspicious/noConsole: the command directs the console to its log (lib/cli/log.ts).
  { log = (line) => console.warn(line), timing = TIMING, onWait }: Partial<StorageOptions> = {},
): Promise<Archive> {
  const storage = await (url === undefined
    ? openSqlite(resolve(folder, ARCHIVE_FILE), { log, timing, onWait })
    : openShared(url, { log, timing }));
  const { database } = storage;
  return {
    records: (of) => readRecords(database, of),
    open: (signedGenesis) => openTable(storage, signedGenesis),
    isEmpty: async () => (await database.selectFrom("tables").select("room").limit(1).executeTakeFirst()) === undefined,
    pending: url === undefined ? null : createPendingList(database),
    status: storage.health,
    close: storage.close,
  };
}

async function readRecords(database: Database, of: Parameters<Archive["records"]>[0]): Promise<SignedGenesis[]> {
  const all = database.selectFrom("tables").select("sealed");
  const wanted = "room" in of ? all.where("room", "=", of.room) : all.where("network_id", "=", fromHex(of.networkId));
  return (await wanted.execute())
    .flatMap(({ sealed: signedGenesis }) => {
      const record = signedGenesisCodec.decode(bytesOf(signedGenesis));
      return record.ok ? [record.value] : [];
    })
    .toSorted((a, b) => b.genesis.genesisTimeMs - a.genesis.genesisTimeMs);
}
