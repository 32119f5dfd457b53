/**
 * Implements the store's key-value engine (engine.ts) on IndexedDB. Each engine transaction is one IndexedDB
 * transaction, and `strict` writes wait for the disk. If the browser closes the connection, or another tab asks to
 * delete the database, the engine becomes unusable. seats.ts names and creates the databases.
 */
import { type DBSchema, type IDBPDatabase, type IDBPTransaction, unwrap } from "idb";
import type { Bytes } from "@/lib/base/bytes";
import type { Change, Engine, Put, Reader, TableName } from "./engine";
import type { KeyRange } from "./keys";
import { type Identity, StorageError } from "./store";

export interface Schema extends DBSchema, Record<TableName, { key: string; value: Bytes }> {
  /**
   * This database table has two records:
   * - `identity`: the node's keys and role. It is stored as an object, because a CryptoKey cannot be serialized to
   *   bytes.
   * - `born`: a hash of the identity, written when the store was created. It reveals a key that was copied in from
   *   elsewhere (birth.ts).
   */
  seat: { key: "identity" | "born"; value: Identity | Bytes };
}

export interface IndexedDbEngine extends Engine {
  /** Registers a listener that is called once, when the connection closes for any reason. */
  onClosed(listener: (error: StorageError) => void): void;
  /** Closes the connection. Every later read or write rejects with a StorageError whose code is `lost`. */
  lose(why: string): void;
}

export function createIndexedDbEngine(database: IDBPDatabase<Schema>): IndexedDbEngine {
  let lost: StorageError | undefined;
  const listeners: ((error: StorageError) => void)[] = [];

  /** Translates a database error into a StorageError; other errors pass unchanged. */
  function explain(error: unknown): unknown {
    if (!(error instanceof DOMException)) return error;
    if (lost !== undefined) return lost;
    if (error.name === "QuotaExceededError") return new StorageError("quota", "the disk is full", { cause: error });
    // This error means that the connection is closing: https://w3c.github.io/IndexedDB/#dom-idbdatabase-transaction
    if (error.name === "InvalidStateError") return new StorageError("lost", error.message, { cause: error });
    return new StorageError("failed", `${error.name}: ${error.message}`, { cause: error });
  }

  function lose(why: string): void {
    if (lost !== undefined) return;
    lost = new StorageError("lost", why);
    database.close();
    for (const listener of listeners) listener(lost);
  }

  return {
    async read(tables, body) {
      if (lost !== undefined) throw lost;
      try {
        const transaction = database.transaction(tables, "readonly");
        transaction.done.catch(ignore);
        return await body(readerOf(transaction));
      } catch (error) {
        throw explain(error);
      }
    },

    async write(tables, durability, body) {
      if (lost !== undefined) throw lost;
      try {
        const transaction = database.transaction(tables, "readwrite", { durability });
        return await carryOut(transaction, () => body(readerOf(transaction)));
      } catch (error) {
        throw explain(error);
      }
    },

    async add(tables, fresh, changes, seen) {
      if (lost !== undefined) throw lost;
      try {
        const transaction = database.transaction(tables, "readwrite", { durability: "strict" });
        const record = transaction.objectStore(seen.table).get(seen.key);
        record.catch(ignore);
        await finish(transaction, changes, fresh);
        return { seen: await record };
      } catch (error) {
        // Return undefined if the key of a `fresh` record already exists. Nothing was written in that case. IndexedDB
        // normally reports a `ConstraintError`. Treat every `AbortError` alike, because Chromium may omit the reason.
        if (lost === undefined && error instanceof DOMException && UNDONE.includes(error.name)) return undefined;
        throw explain(error);
      }
    },

    async usage() {
      const { usage = 0, quota = null } = (await globalThis.navigator?.storage?.estimate?.()) ?? {};
      return { usedBytes: usage, quotaBytes: quota };
    },

    onClosed: (listener) => void listeners.push(listener),
    lose,
    close: () => lose("the store was closed"),
  };
}

type Reading = IDBPTransaction<Schema, TableName[], "readonly" | "readwrite">;
type Writing = IDBPTransaction<Schema, TableName[], "readwrite">;

const readerOf = (transaction: Reading): Reader => ({
  get: (table, key) => transaction.objectStore(table).get(key),
  async entries(table, range, countMax) {
    if (isEmpty(range)) return [];
    const store = transaction.objectStore(table);
    const [keys, values] = await Promise.all([
      store.getAllKeys(bound(range), countMax),
      store.getAll(bound(range), countMax),
    ]);
    return keys.map((key, i) => ({ key, value: values[i] as Bytes }));
  },
  keys: async (table, range) => (isEmpty(range) ? [] : transaction.objectStore(table).getAllKeys(bound(range))),
  async lastKey(table, range) {
    if (isEmpty(range)) return undefined;
    return (await transaction.objectStore(table).openKeyCursor(bound(range), "prev"))?.key;
  },
});

/**
 * Runs `body`, applies the changes that it returns, and awaits the commit. If anything fails, aborts the transaction.
 */
async function carryOut<T>(
  transaction: Writing,
  body: () => Promise<{ readonly changes: readonly Change[]; readonly value: T }>,
): Promise<T> {
  transaction.done.catch(ignore);
  try {
    const { changes, value } = await body();
    await finish(transaction, changes);
    return value;
  } catch (error) {
    abort(transaction);
    throw error;
  }
}

/**
 * Inserts the `fresh` records, applies the changes, and commits.
 * @param fresh records to insert. If one of their keys already exists, the whole transaction fails.
 */
async function finish(transaction: Writing, changes: readonly Change[], fresh: readonly Put[] = []): Promise<void> {
  const errors: unknown[] = [];
  transaction.done.catch(ignore);
  // Use the native IndexedDB transaction, because the `idb` wrapper would create a promise for each change. Writing a
  // range of blocks can take a thousand changes.
  const raw = unwrap(transaction);
  raw.addEventListener("error", ({ target }) => errors.push((target as IDBRequest).error));
  try {
    for (const { table, key, value } of fresh) raw.objectStore(table).add(value, key);
    for (const change of changes) perform(raw, change);
    transaction.commit();
    await transaction.done;
  } catch (error) {
    abort(transaction);
    // Throw the specific cause (a full disk or a duplicate key) if one of the transaction's requests reported it. The
    // caught `error` may only say that the transaction was aborted.
    throw [...errors, transaction.error].find(isTelling) ?? error;
  }
}

function perform(transaction: IDBTransaction, change: Change): void {
  const store = transaction.objectStore(change.table);
  if (change.type === "put") store.put(change.value, change.key);
  else if (!isEmpty(change.range)) store.delete(bound(change.range));
}

function abort(transaction: Writing): void {
  try {
    transaction.abort();
  } catch {
    // `abort` throws if the transaction has already ended, and then there is nothing to abort.
  }
}

const UNDONE: readonly string[] = ["ConstraintError", "AbortError"];
const TELLING: readonly string[] = ["QuotaExceededError", "ConstraintError"];
const isTelling = (error: unknown): boolean => error instanceof DOMException && TELLING.includes(error.name);
// `IDBKeyRange.bound` throws on an empty range, so check `isEmpty` before calling `bound`.
const isEmpty = ({ from, until }: KeyRange): boolean => from >= until;
const bound = ({ from, until }: KeyRange): IDBKeyRange => IDBKeyRange.bound(from, until, false, true);

/** Prevents an additional `unhandledrejection` event. The error is handled where the transaction is awaited. */
function ignore(): void {}
