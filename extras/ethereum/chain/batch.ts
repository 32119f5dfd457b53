/** Collects changes for one atomic write, and reads as if they had been written. */
import { type Bytes, toHex } from "@/lib/base/bytes";
import type { Change, Storage, StorageTable } from "./types";

export type Source = Pick<Storage, "get">;

export interface Batch extends Source {
  /** Null deletes. */
  set(table: StorageTable, key: Bytes, value: Bytes | null): void;
  /** The last change of each key. */
  changes(): readonly Change[];
}

export function createBatch(source: Source): Batch {
  const changes = new Map<string, Change>();
  return {
    get(table, key) {
      const change = changes.get(table + toHex(key));
      return change === undefined ? source.get(table, key) : (change[2] ?? undefined);
    },
    set(table, key, value) {
      changes.set(table + toHex(key), [table, key, value]);
    },
    changes: () => [...changes.values()],
  };
}
