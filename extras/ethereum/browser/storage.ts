/**
 * Opens the storage of a tab's chain in one of the modes of `StoreMode`. The table's blocks yield the chain again, but not the
 * pool, so the pool is at all times either in the store or with the page.
 */
import type { SAHPoolUtil, Sqlite3Static } from "@sqlite.org/sqlite-wasm";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import type { Change, Storage, StorageTable } from "@/extras/ethereum/chain/types";
import type { Engine } from "@/extras/ethereum/engine/types";
import { rescuePool } from "@/extras/ethereum/host/rescuePool";
import { type OnError, openSqlStorage } from "@/extras/ethereum/host/sqlStorage";
import type { StoreMode } from "./messages";
import { openFiles, sqlDatabaseOf } from "./sqlite";

export interface StorageDeps {
  readonly engine: Engine;
  readonly onError: OnError;
  /** Changes the pool that the page keeps. */
  tellPage(changes: readonly Change[]): void;
  /** Resolves at the page's next confirmation of such changes. */
  confirmation(): Promise<void>;
}

/** @throws if the store is damaged or the disk is full */
export async function openStore(
  sqlite: Sqlite3Static,
  directory: string,
  mode: StoreMode,
  deps: StorageDeps,
): Promise<Storage> {
  const opening = openFiles(sqlite, directory);
  if (mode === "memory") {
    // This mode is the last resort on a failing disk, so it must start without the files too.
    const files = await opening.catch(() => null);
    const pool = files === null ? [] : await takePool(files, deps);
    await files?.removeVfs();
    return openInMemory(pool, deps);
  }
  const files = await opening;
  if (mode === "stored") return openSqlStorage(connect(files), deps.onError);
  const pool = await takePool(files, deps);
  // The browser counts a file's former size against the quota until the file is closed.
  await files.pauseVfs().unpauseVfs();
  const store = openSqlStorage(connect(files), deps.onError);
  store.write(pool, true);
  deps.tellPage(pool.map(([table, key]) => [table, key, null]));
  return mode === "pool" ? withPoolIn(store) : store;
}

/** @param pool what the page keeps at present */
export function openInMemory(pool: readonly Change[], { tellPage }: StorageDeps): Storage {
  const copy = createMemoryStorage();
  copy.write(pool);
  return withPoolIn({
    ...copy,
    write(changes) {
      copy.write(changes);
      tellPage(changes);
    },
  });
}

/** Hands the pool to the page, and empties the store. */
async function takePool(
  files: SAHPoolUtil,
  { engine, tellPage, confirmation }: StorageDeps,
): Promise<readonly Change[]> {
  const pool = rescuePool(() => connect(files), engine);
  tellPage(pool);
  // The page may be replacing this worker, and then never gets the message.
  await confirmation();
  for (const name of files.getFileNames()) files.unlink(name);
  return pool;
}

function connect(files: SAHPoolUtil) {
  const database = new files.OpfsSAHPoolDb("/chain.db");
  try {
    return sqlDatabaseOf(database);
  } catch (error) {
    database.close();
    throw error;
  }
}

/** A storage in memory, except for the table `pending`. The pool and the chain never share a write. */
function withPoolIn(other: Storage): Storage {
  const memory = createMemoryStorage();
  const holderOf = (table: StorageTable | undefined): Storage => (table === "pending" ? other : memory);
  return {
    get: (table, key) => holderOf(table).get(table, key),
    entries: (table, ...range) => holderOf(table).entries(table, ...range),
    write: (changes, durable) => holderOf(changes[0]?.[0]).write(changes, durable),
  };
}
