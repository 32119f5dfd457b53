/**
 * Creates, opens and deletes the seats that are stored in this browser. A stored seat is one IndexedDB database with a
 * node's key, votes and chain. One database transaction creates its database tables, key and initial metadata (P17).
 *
 * The database's name consists of the schema version, the room code and the public signing key. A new schema therefore
 * gets a new database, and no database is ever upgraded while another tab uses it.
 */

import { deleteDB, type IDBPDatabase } from "idb";
import { assert } from "@/lib/base/assert";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { STORE_PREFIX, storeNameOf } from "@/lib/base/storeNames";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { ROOM_CODE } from "@/lib/protocol/chain/names";
import { birthMark, FIRST_MARKS, retiredIdentity } from "./birth";
import type { DurableStore } from "./durable";
import { TABLES } from "./engine";
import type { Schema } from "./indexeddb";
import { openBrowserFiles } from "./journal/browserFiles";
import { connect, openConnected, type SeatOptions, type Upgrade } from "./seatDatabase";
import { type Identity, StorageError } from "./store";

const NAME = new RegExp(`^${STORE_PREFIX}([^/]+)/([0-9a-f]{64})$`);

export interface SeatName {
  /** The name of the seat's database. */
  readonly name: string;
  readonly roomCode: string;
  readonly signingKey: PublicKey;
}

export function seatName(roomCode: string, publicKey: Bytes): string {
  assert(ROOM_CODE.test(roomCode), "a seat belongs to a room");
  return storeNameOf(roomCode, toHex(publicKey));
}

/**
 * Creates the database of a new seat in this browser, and returns the seat's open store.
 * @param publicKey the public key of the identity's signing key
 * @throws StorageError `conflict` if the seat already exists, or `blocked`, `newer`, `quota`, `failed`. If the browser
 *   cannot store this kind of key, `isKeyRefused` (keyRefusal.ts) is true for the error.
 */
export async function createSeat(
  identity: Identity,
  publicKey: Bytes,
  options: SeatOptions = {},
): Promise<DurableStore> {
  const name = seatName(identity.roomCode, publicKey);
  let created = false;
  let refusal: unknown;
  const connecting = connect(name, options, (database, upgrade) => {
    created = true;
    fill(database, upgrade, identity, (cause) => {
      refusal ??= cause;
    });
  });
  const connected = await connecting.catch((error) => {
    throw refusal === undefined
      ? error
      : new StorageError("failed", `${name} could not be initialized`, { cause: refusal });
  });
  if (created) return openConnected(connected, options);
  connected.database.close();
  throw new StorageError("conflict", `seat ${name} already exists`);
}

/**
 * Opens an existing seat.
 * @throws StorageError `lost` if no seat has this name or its key is gone, `newer` if the seat needs a newer software
 *   release, or `blocked`, `quota`, `failed`.
 */
export async function openSeat(name: string, options: SeatOptions = {}): Promise<DurableStore> {
  const connected = await connect(name, options, (_, upgrade) => upgrade.abort());
  return openConnected(connected, { openFiles: openBrowserFiles, ...options });
}

/** The seats of a room in this browser, or of all rooms. */
export async function listSeats(roomCode?: string): Promise<readonly SeatName[]> {
  const names = (await indexedDB.databases()).map(({ name = "" }) => name);
  return names
    .flatMap((name) => readSeatName(name) ?? [])
    .filter((seat) => roomCode === undefined || seat.roomCode === roomCode);
}

/** Parses the name of a seat's database. Returns null for any other name. */
export function readSeatName(name: string): SeatName | null {
  const [, roomCode, signingKey] = NAME.exec(name) ?? [];
  return roomCode === undefined ? null : { name, roomCode, signingKey: signingKey as PublicKey };
}

/**
 * P32: turns a validator's store into an observer's store, after the validator was replaced or removed. The
 * signing key is replaced with a random key. The VRF secret is kept, because it is also the hash key of the store's
 * index of transaction IDs (runs.ts).
 */
export async function retireSeat(name: string): Promise<void> {
  const { database } = await connect(name, {}, (_, upgrade) => upgrade.abort());
  try {
    const transaction = database.transaction("seat", "readwrite", { durability: "strict" });
    const identity = (await transaction.store.get("identity")) as Identity | undefined;
    if (identity !== undefined) {
      const retired = retiredIdentity(identity);
      await transaction.store.put(retired, "identity");
      await transaction.store.put(birthMark(retired), "born");
    }
    await transaction.done;
  } finally {
    database.close();
  }
}

/**
 * Deletes the database of a seat, with its key, votes and chain. The caller then deletes the journal. Tabs that have
 * the database open lose their connection.
 * @throws StorageError `blocked` if a tab does not close its connection. The browser still deletes the seat once that
 *   tab closes the connection.
 */
export async function deleteSeat(name: string): Promise<void> {
  let timeout: ReturnType<typeof setTimeout> | undefined;
  await new Promise<void>((resolve, reject) => {
    // IndexedDB calls `blocked` if another tab's connection is still open. Wait before failing, because that tab may
    // already have called `close`. Its connection then ends as soon as its last database transaction is done.
    const blocked = (): void => {
      const refuse = (): void => reject(new StorageError("blocked", `another tab keeps ${name} open`));
      timeout = setTimeout(refuse, TIMEOUT_MS);
    };
    deleteDB(name, { blocked }).then(resolve, (cause) => reject(new StorageError("failed", String(cause), { cause })));
  }).finally(() => clearTimeout(timeout));
}

/**
 * How long a deletion waits for other tabs to close the database. A write takes milliseconds, or a few hundred on a
 * busy disk, so a tab that needs longer than this is stuck.
 */
const TIMEOUT_MS = 2_000;

/**
 * P17: creates the database tables, the identity and the initial metadata records (marks) atomically.
 * @param onRefused called with the cause if a write fails, because the open request only reports that it was aborted
 */
function fill(
  database: IDBPDatabase<Schema>,
  upgrade: Upgrade,
  identity: Identity,
  onRefused: (cause: unknown) => void,
): void {
  for (const table of TABLES) database.createObjectStore(table);
  const seat = database.createObjectStore("seat");
  try {
    const writes: Promise<unknown>[] = [seat.put(identity, "identity"), seat.put(birthMark(identity), "born")];
    for (const { table, key, value } of FIRST_MARKS) writes.push(upgrade.objectStore(table).put(value, key));
    // If a write fails, only pass its error to `onRefused`. There is no need to throw, because a failed write also
    // fails the request that opens the database, and the caller awaits that request.
    for (const write of writes) write.catch(onRefused);
  } catch (cause) {
    // `put` throws if a value cannot be cloned (https://w3c.github.io/IndexedDB/#clone).
    onRefused(cause);
    upgrade.abort();
  }
}
