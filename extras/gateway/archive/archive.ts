/**
 * The archive: every final block of the tables that a gateway serves, with the Merkle log over their transactions. A
 * database transaction writes whole blocks, so a crash leaves whole blocks, and the gateway goes on behind the last one.
 * Gateways may share a database: the second to write a block finds it there, and it has to be the same block.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { DatabaseStatus } from "@/extras/postgres/client/health";
import { TIMING } from "@/extras/postgres/client/postgres";
import { fromHex } from "@/lib/base/bytes";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { type SignedGenesis, signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { bytesOf, type Database, openShared, openSqlite, type StorageOptions } from "./database";
import { createInventory, type Inventory } from "./inventory";
import { createPendingList, type PendingList } from "./pending";
import { createRefusals, type Refusals } from "./refusals";
import { Gap, openTable, type TableArchive } from "./tableArchive";
import { type ArchivableBlock, Contradiction } from "./writes";

export { type ArchivableBlock, Contradiction, Gap, type TableArchive };

export const ARCHIVE_FILE = "archive.db";

/** While the database fails, every call except `close` rejects with a DatabaseFailure. */
export interface Archive {
  /** The signed geneses of a room code or a network id, the newest first. No table is opened. */
  records(of: { readonly room: string } | { readonly networkId: NetworkId }): Promise<readonly SignedGenesis[]>;
  /** The table of this record, made if it is new. The caller has checked the signatures. */
  open(signedGenesis: SignedGenesis): Promise<TableArchive>;
  /** Whether it has no table at all. */
  isEmpty(): Promise<boolean>;
  /** Null for a SQLite file, which belongs to one gateway. */
  readonly pending: PendingList | null;
  readonly inventory: Inventory;
  readonly refusals: Refusals;
  readonly status: DatabaseStatus;
  close(): Promise<void>;
}

interface ArchiveOptions extends Partial<StorageOptions> {
  /** A web server's gateway marks the tables that it opens as hosted, so that they can expire after its folder is gone. */
  readonly isOfServer?: boolean;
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
  { log = (line) => console.warn(line), timing = TIMING, onWait, isOfServer }: ArchiveOptions = {},
): Promise<Archive> {
  const storage = await (url === undefined
    ? openSqlite(resolve(folder, ARCHIVE_FILE), { log, timing, onWait })
    : openShared(url, { log, timing }));
  const { database } = storage;
  const inventory = createInventory(storage);
  const refusals = createRefusals(storage);
  return {
    records: (of) => readRecords(database, of),
    async open(signedGenesis) {
      await refusals.follow();
      const table = await openTable(storage, signedGenesis);
      // A full or read-only database must still serve the table. The next start tries again.
      if (isOfServer) await inventory.markHosted(networkIdOf(signedGenesis.genesis)).catch(() => undefined);
      return table;
    },
    isEmpty: async () => (await database.selectFrom("tables").select("room").limit(1).executeTakeFirst()) === undefined,
    pending: url === undefined ? null : createPendingList(database),
    inventory,
    refusals,
    status: storage.health,
    close() {
      refusals.close();
      return storage.close();
    },
  };
}

/** The SQLite archive of a gateway that has moved to Postgres. If it is damaged, the observers download what they lack. */
export async function openFormerArchive(folder: string, url: string | undefined): Promise<Archive | undefined> {
  const hasMoved = url !== undefined && existsSync(resolve(folder, ARCHIVE_FILE));
  return hasMoved ? openArchive(folder, undefined).catch(() => undefined) : undefined;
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
