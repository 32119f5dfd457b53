/**
 * The in-memory store, for tests and for validators that persist nothing. It wraps the synchronous functions of
 * tables.ts in promises. Two stores that share one `MemoryTables` act like two browser tabs that share one database.
 * Tests simulate a restart with `copyTables`.
 */
import { StorageError, type Store } from "./store";
import {
  blockIn,
  blocksIn,
  bootImageOf,
  fillIn,
  findIn,
  headersIn,
  held,
  lastBlockIn,
  logIn,
  type MemoryTables,
  pruneIn,
  restoreIn,
  tileIn,
  writeTo,
} from "./tables";

export function createMemoryStore(tables: MemoryTables): Store {
  let closed = false;
  async function whileOpen<T>(operation: () => T): Promise<T> {
    if (closed) throw new StorageError("lost", "the store was closed");
    return operation();
  }
  return {
    boot: () => whileOpen(() => bootImageOf(tables)),
    write: (batch) => whileOpen(() => writeTo(tables, batch)),
    block: (height) => whileOpen(() => blockIn(tables, height)),
    blocks: (from, countMax, bytesMax) => whileOpen(() => blocksIn(tables, from, countMax, bytesMax)),
    find: (ids) => whileOpen(() => findIn(tables, ids)),
    headers: (span) => whileOpen(() => headersIn(tables, span)),
    lastBlock: (span, logSizeMax) => whileOpen(() => lastBlockIn(tables, span, logSizeMax)),
    log: (from, until) => whileOpen(() => logIn(tables, from, until)),
    tile: (tier, column) => whileOpen(() => tileIn(tables, tier, column)),
    prune: (height) => whileOpen(() => pruneIn(tables, height)),
    kept: () => whileOpen(() => tables.kept),
    restore: (block) => whileOpen(() => restoreIn(tables, block)),
    missing: () => whileOpen(() => tables.missing),
    fill: (blocks, whole) => whileOpen(() => fillIn(tables, blocks, whole)),
    usage: () => whileOpen(() => ({ usedBytes: usedBytes(tables), quotaBytes: null })),
    close() {
      closed = true;
    },
  };
}

/** Estimates the store's size from its bodies, IDs and tiles, which make up nearly all of the data. */
function usedBytes({ blocks, tiles, ids }: MemoryTables): number {
  let bytes = 32 * ids.length;
  for (const { body } of held(blocks)) for (const tx of body ?? []) bytes += tx.payload.length + tx.salt.length;
  for (const tile of tiles.values()) bytes += tile.length;
  return bytes;
}
