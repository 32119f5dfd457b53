/**
 * The stores that run wherever IndexedDB does, set up for the contract checks. The store on files is set up in its own
 * test.
 */
import { openDB } from "idb";
import { slotKey } from "@/lib/validator/storage/keys";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import type { Shape } from "@/lib/validator/storage/runs";
import { createSeat, deleteSeat, openSeat, seatName } from "@/lib/validator/storage/seats";
import { StorageError } from "@/lib/validator/storage/store";
import { copyTables, damageSlot, emptyTables } from "@/lib/validator/storage/tables";
import type { Subject } from "./check";
import { createMemoryFiles } from "./files";
import { sampleIdentity, samplePublicKey } from "./samples";

export const memorySubject: Subject = {
  kind: "in memory",
  exclusive: false,
  async create(name) {
    let tables = emptyTables(sampleIdentity(name));
    return {
      store: createMemoryStore(tables),
      async crash() {
        tables = structuredClone(copyTables(tables));
        return createMemoryStore(tables);
      },
      second: async () => createMemoryStore(tables),
      async damage(slot) {
        damageSlot(tables, slot);
        return createMemoryStore(tables);
      },
      remove: async () => {},
    };
  },
};

/** @param shape the sizes of the ID index. Pass small sizes, so that even a short log fills several index runs. */
export const indexedDbSubject = (shape: Shape): Subject => ({
  kind: "in IndexedDB",
  exclusive: false,
  async create(name) {
    const identity = sampleIdentity(name);
    const publicKey = samplePublicKey(name);
    const database = seatName(identity.roomCode, publicKey);
    const reopen = () => openSeat(database, { shape });
    return {
      store: await createSeat(identity, publicKey, { shape }),
      crash: reopen,
      second: reopen,
      async damage(slot) {
        await flipBits(database, "slots", slotKey(slot));
        return reopen();
      },
      remove: () => deleteSeat(database),
    };
  },
});

/**
 * Flips bits in a record's first byte, bypassing the store. The default flips two bits, because a store can correct a
 * single flipped bit.
 */
export async function flipBits(database: string, table: string, key: string, bits = 0b11): Promise<void> {
  const connection = await openDB(database);
  const record: unknown = await connection.get(table, key);
  if (!(record instanceof Uint8Array)) throw new Error(`there is no record ${table}/${key}`);
  const flipped = record.slice();
  flipped[0] = (flipped[0] ?? 0) ^ bits;
  await connection.put(table, flipped, key);
  connection.close();
}

/**
 * The IndexedDB store with a journal in front of the database. Only one store can be open at a time, because browsers
 * lock the journal's files.
 */
export const journaledSubject = (shape: Shape): Subject => ({
  kind: "in IndexedDB behind a journal",
  exclusive: true,
  async create(name) {
    const identity = sampleIdentity(name);
    const publicKey = samplePublicKey(name);
    const database = seatName(identity.roomCode, publicKey);
    const options = { shape, openFiles: createMemoryFiles() };
    let store = await createSeat(identity, publicKey, options);
    const crash = async () => {
      store.close();
      store = await openSeat(database, options);
      return store;
    };
    return {
      store,
      crash,
      second: () => Promise.reject(new StorageError("blocked", "its files are locked")),
      async damage(slot) {
        // Reopen the store first, which replays the journal, so that the slot's record is in the database.
        (await crash()).close();
        await flipBits(database, "slots", slotKey(slot));
        return crash();
      },
      remove: () => deleteSeat(database),
    };
  },
});
