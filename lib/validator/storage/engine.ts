/**
 * The key-value engine below durable.ts: ordered tables of bytes, and atomic transactions that first read and then
 * write. There are two: IndexedDB (indexeddb.ts) and SQLite (extras/headless). An engine knows nothing of votes and
 * blocks; encodings and checksums are the caller's.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { KeyRange } from "./keys";

/** A new one goes to the end: journals name a table by its place here. */
export const TABLES = [
  /** The vote floor, the promised attempt, the signed genesis. */
  "marks",
  "slots",
  "certificates",
  "candidates",
  /** By height and block, for final blocks and candidates alike: a decided block's body stays where it is. */
  "bodies",
  "blocks",
  /** By the log position of its first id: the ids of one block. */
  "ids",
  "tiles",
  "pool",
  "evidence",
  /** The index from ids to log positions (idIndex.ts). */
  "runs",
  "buckets",
] as const;
export type TableName = (typeof TABLES)[number];

export interface Entry {
  readonly key: string;
  readonly value: Bytes;
}

/**
 * Reads of one transaction. Nothing else may be awaited in it: IndexedDB commits a transaction without open requests.
 */
export interface Reader {
  get(table: TableName, key: string): Promise<Bytes | undefined>;
  /** In the order of keys, the first `countMax` of the range. */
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
 * `strict`: on the disk when the promise resolves. `relaxed`: may be lost in a crash, for data that can be derived
 * again.
 */
export type Durability = "strict" | "relaxed";

/** Every promise rejects with a StorageError. */
export interface Engine {
  /** Set if nobody else can write to the same data. */
  readonly isAlone?: true;
  read<T>(tables: readonly TableName[], body: (reader: Reader) => Promise<T>): Promise<T>;
  /**
   * Reads, then makes the changes in their order: all of them or, if it rejects, none; after `failed` it is unknown.
   * No other transaction on these tables runs in between. If `body` throws, nothing is changed.
   */
  write<T>(
    tables: readonly TableName[],
    durability: Durability,
    body: (reader: Reader) => Promise<Planned<T>>,
  ): Promise<T>;
  /**
   * Writes strictly without reading first: half the way where every request is a message to another process. Absent where
   * it would gain nothing. @returns the record that was there just before; undefined, and nothing is changed, if one of
   * `fresh` is there already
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
