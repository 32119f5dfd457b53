/**
 * The key-value engine below durable.ts: ordered database tables of bytes, and atomic transactions that first read and
 * then write. There are two engines, IndexedDB (indexeddb.ts) and SQLite (extras/headless). An engine knows nothing of
 * votes and blocks, and leaves encodings and checksums to its caller.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { KeyRange } from "./keys";

/** The database tables. Add a new one at the end, because journal records identify each by its index in this list. */
export const TABLES = [
  /**
   * Named metadata records, such as the signed genesis and the vote floor (the lowest height at which the validator may
   * sign).
   */
  "marks",
  "slots",
  "certificates",
  "candidates",
  /**
   * The bodies of final blocks and of candidates. A candidate is a proposed block that is stored with a vote. The key
   * contains the height and the block ID, so a body need not move when its block becomes final.
   */
  "bodies",
  "blocks",
  /** The log's transaction IDs. A record usually holds one block's IDs, and its key is the first ID's log position. */
  "ids",
  "tiles",
  "pool",
  "evidence",
  /** `runs` and `buckets` hold the index from IDs to log positions (idIndex.ts). */
  "runs",
  "buckets",
] as const;
export type TableName = (typeof TABLES)[number];

export interface Entry {
  readonly key: string;
  readonly value: Bytes;
}

/**
 * The reads of one database transaction. While that transaction is open, the caller must await only these reads,
 * because IndexedDB commits as soon as no request is pending.
 */
export interface Reader {
  get(table: TableName, key: string): Promise<Bytes | undefined>;
  /** Returns the first `countMax` entries of the range, in key order. */
  entries(table: TableName, range: KeyRange, countMax?: number): Promise<readonly Entry[]>;
  keys(table: TableName, range: KeyRange): Promise<readonly string[]>;
  lastKey(table: TableName, range: KeyRange): Promise<string | undefined>;
}

export interface Put {
  readonly type: "put";
  readonly table: TableName;
  readonly key: string;
  readonly value: Bytes;
}

export interface Removal {
  readonly type: "remove";
  readonly table: TableName;
  readonly range: KeyRange;
}

export type Change = Put | Removal;

export interface Planned<T> {
  readonly changes: readonly Change[];
  readonly value: T;
}

/**
 * A `strict` write is on disk when its promise resolves. A `relaxed` write may be lost in a crash, and is for data that
 * can be derived again.
 */
export type Durability = "strict" | "relaxed";

/** A transactional key-value database. If a method fails, it rejects with a StorageError. */
export interface Engine {
  /** Set if no other tab or process can write to the same data. */
  readonly isAlone?: true;
  read<T>(tables: readonly TableName[], body: (reader: Reader) => Promise<T>): Promise<T>;
  /**
   * Runs `body`, and then applies the changes that `body` returns, in order and atomically. `body` may only read. No
   * other database transaction on the same `tables` runs in between.
   *
   * If `body` throws, nothing is changed. If the write fails with the code `failed`, its outcome is unknown. Any other
   * code means that nothing was changed.
   */
  write<T>(
    tables: readonly TableName[],
    durability: Durability,
    body: (reader: Reader) => Promise<Planned<T>>,
  ): Promise<T>;
  /**
   * Inserts the `fresh` records, applies `changes` and reads one record, all in one database transaction with `strict`
   * durability. This method needs one round trip to the database, and `write` needs two. An engine that would gain
   * nothing omits the method.
   * @param fresh records whose keys must not exist yet. If a key exists, the method changes nothing and returns
   *   undefined.
   * @param seen the record to read. The result holds its value from just before the write.
   */
  add?(
    tables: readonly TableName[],
    fresh: readonly Put[],
    changes: readonly Change[],
    seen: Pick<Put, "table" | "key">,
  ): Promise<{ readonly seen: Bytes | undefined } | undefined>;
  usage(): Promise<{ readonly usedBytes: number; readonly quotaBytes: number | null }>;
  close(): void;
}
