/**
 * Opens the database of a seat, and translates the browser's events and errors into StorageErrors. seats.ts decides the
 * database's name and the contents of a new seat.
 */
import { type IDBPDatabase, type IDBPTransaction, openDB, type StoreNames } from "idb";
import type { Bytes } from "@/lib/base/bytes";
import { bornWhole } from "./birth";
import { type DurableOptions, type DurableStore, openDurableStore } from "./durable";
import { createIndexedDbEngine, type IndexedDbEngine, type Schema } from "./indexeddb";
import type { JournalFiles } from "./journal/journal";
import { openJournaled } from "./journal/journaled";
import { type Identity, StorageError } from "./store";

export interface SeatOptions extends DurableOptions {
  /** Opens the files of the seat's journal. Resolves to null if the browser does not support them. */
  readonly openFiles?: (seat: string) => Promise<JournalFiles | null>;
  /**
   * Called if the browser closes the database, or if another tab asks to delete it. From then on, every read and write
   * rejects with a StorageError whose code is `lost`.
   */
  readonly onLost?: (why: string) => void;
}

export type Upgrade = IDBPTransaction<Schema, StoreNames<Schema>[], "versionchange">;

/** The IndexedDB version. It never changes, because a new schema gets a new database name instead (seats.ts). */
const VERSION = 1;

/**
 * Opens a seat's IndexedDB database. Returns the connection, and an engine (engine.ts) that uses that connection.
 * @param whenNew called if the database does not exist yet. It must initialize the database or abort the upgrade.
 * @throws StorageError `lost` if `whenNew` aborted, `newer` if the database's IndexedDB version is above
 *   {@link VERSION}, or `blocked`, `quota`, `failed`.
 */
export function connect(
  name: string,
  { onLost }: SeatOptions,
  whenNew: (database: IDBPDatabase<Schema>, upgrade: Upgrade) => void,
): Promise<{ readonly engine: IndexedDbEngine; readonly database: IDBPDatabase<Schema> }> {
  let engine: IndexedDbEngine | undefined;
  const lose = (why: string): void => {
    engine?.lose(why);
    onLost?.(why);
  };
  return new Promise((resolve, reject) => {
    let refused = false;
    const opening = openDB<Schema>(name, VERSION, {
      upgrade(database, _old, _new, upgrade) {
        upgrade.done.catch(ignore);
        whenNew(database, upgrade);
      },
      blocked() {
        refused = true;
        reject(new StorageError("blocked", `${name} is held open by a tab that runs another version`));
      },
      // Another tab wants to delete the seat, and can only do so once this connection is closed.
      blocking: () => lose("another tab claimed the database"),
      terminated: () => lose("the browser closed the database"),
    });
    opening.then(
      (database) => {
        if (refused) return database.close();
        engine = createIndexedDbEngine(database);
        resolve({ engine, database });
      },
      (cause) => reject(openingError(name, cause)),
    );
  });
}

/**
 * Opens a seat's store on its connected database.
 * @throws StorageError `lost` if the signing key is gone, `newer` if the store's format version is too high
 *   (format.ts), or an error of the database or the journal.
 */
export async function openConnected(
  { engine, database }: { readonly engine: IndexedDbEngine; readonly database: IDBPDatabase<Schema> },
  options: SeatOptions,
): Promise<DurableStore> {
  try {
    const [identity, mark] = await Promise.all([database.get("seat", "identity"), database.get("seat", "born")]);
    if (identity === undefined) throw new StorageError("lost", `${database.name} holds no key`);
    const birth = { identity: identity as Identity, whole: bornWhole(identity as Identity, mark as Bytes | undefined) };
    const files = await options.openFiles?.(database.name);
    return await openDurableStore(files ? await openJournaled(engine, files) : engine, birth, options);
  } catch (error) {
    database.close();
    throw error;
  }
}

function openingError(name: string, cause: unknown): StorageError {
  const error = cause instanceof DOMException ? cause.name : "";
  if (error === "QuotaExceededError") return new StorageError("quota", "the disk is full", { cause });
  if (error === "VersionError") return new StorageError("newer", `${name} was written by a newer release`, { cause });
  if (error === "AbortError") return new StorageError("lost", `there is no seat ${name}`, { cause });
  return new StorageError("failed", `${name} cannot be opened: ${String(cause)}`, { cause });
}

/** Prevents an additional `unhandledrejection` event. The open request reports the error. */
function ignore(): void {}
