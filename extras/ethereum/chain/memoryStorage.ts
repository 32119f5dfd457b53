/** A `Storage` that lasts as long as the process or the tab. */
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import type { Storage, StorageTable } from "./types";

export function createMemoryStorage(): Storage {
  const tables = new Map<StorageTable, Map<string, Bytes>>();

  function rowsOf(table: StorageTable): Map<string, Bytes> {
    const rows = tables.get(table) ?? new Map<string, Bytes>();
    tables.set(table, rows);
    return rows;
  }

  return {
    get: (table, key) => rowsOf(table).get(toHex(key)),
    // Scans the whole table. Only a snapshot that replaces a chain lists the large tables, in large steps.
    entries(table, from, until, countMax) {
      const [first, end] = [toHex(from), toHex(until)];
      return [...rowsOf(table)]
        .filter(([key]) => key >= first && key < end)
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .slice(0, countMax)
        .map(([key, value]) => [fromHex(key), value] as const);
    },
    write(changes) {
      for (const [table, key, value] of changes) {
        if (value === null) rowsOf(table).delete(toHex(key));
        else rowsOf(table).set(toHex(key), value);
      }
    },
  };
}
