/**
 * The data folder of a headless validator: a lock for one process at a time, a file for each seat, and the file that
 * stands for a tab's session storage.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { toHex } from "@/lib/base/bytes";
import { writeDurablySync } from "@/lib/base/files/durable";
import { FILE_MODE, makePrivate } from "@/lib/base/files/privateFiles";
import { makeDataFolder } from "@/lib/cli/dataFolder";
import type { TabMemory } from "@/lib/client/seatMemory";
import { StorageError } from "@/lib/validator/storage/store";
import type { Seats } from "@/lib/validator/worker/seats";
import { acquireLock } from "./fileLock";
import { importFolder } from "./folders/importFolder";
import { createSqliteSeat, openSqliteSeat, type SqliteOptions, type SqliteStore } from "./seats/sqliteSeat";

export interface SeatFolder {
  readonly seats: Seats;
  readonly memory: TabMemory;
  /**
   * Closes all seats, then unlocks the folder.
   * @param graceMs how long a stopping validator may take to finish its writes and to close its seat itself
   */
  release(graceMs?: number): Promise<void>;
}

/**
 * Opens the folder, and takes over seats that earlier versions kept in folders of their own.
 * @throws StorageError `blocked` while another process uses it, `quota`, `failed`; errors of the file system
 */
export async function openFolder(path: string, options: SqliteOptions = {}): Promise<SeatFolder> {
  const root = resolve(path);
  makeDataFolder(root);
  const lock = await acquireLock(join(root, "lock"));
  try {
    tighten(root);
    for (const seat of seatsIn(root, /(\.imported)?$/)) await importFolder(join(root, seat));
  } catch (error) {
    await lock.release();
    throw error;
  }
  const open = new Map<string, OpenSeat>();
  let isReleased = false;
  return {
    seats: createSeats(root, open, () => isReleased, options),
    memory: createMemory(join(root, "memory.json")),
    async release(graceMs = 0) {
      isReleased = true;
      await Promise.all(Array.from(open.values(), (seat) => closeWithin(seat, graceMs)));
      await lock.release();
    },
  };
}

interface OpenSeat extends SqliteStore {
  /** Resolves when `close` is called. */
  readonly closing: Promise<void>;
}

async function closeWithin(seat: OpenSeat, graceMs: number): Promise<void> {
  const timer = setTimeout(seat.close, graceMs);
  await seat.closing;
  clearTimeout(timer);
  await seat.closed();
}

function watched(store: SqliteStore): OpenSeat {
  let emit = (): void => {};
  const closing = new Promise<void>((done) => {
    emit = done;
  });
  const close = (): void => {
    store.close();
    emit();
  };
  return { ...store, closing, close };
}

/** The names of seats, each once, of which there is an entry with such an ending. */
function seatsIn(root: string, ending: RegExp): readonly string[] {
  const pattern = new RegExp(`^([0-9A-Z]{8}-[0-9a-f]{64})${ending.source}`);
  return [...new Set(readdirSync(root).flatMap((name) => pattern.exec(name)?.[1] ?? []))].toSorted();
}

/** The entries that a validator, or a gateway for its observer, creates in the folder. */
const OWN_ENTRY =
  /^([0-9A-Z]{8}-[0-9a-f]{64}|evm-[0-9a-f]{64}\.db|[0-9a-f]{64}\.founded$|(memory|peers|binding)\.json(\.new)?$|control$|\.gitignore$|(sealed|halted)(\.new)?$|lock(-guard)?$|lock\.[0-9a-f]{32}$)/;

/** Earlier releases left keys readable by all users. A folder that also holds other files, such as /tmp, keeps its mode. */
function tighten(root: string): void {
  const entries = readdirSync(root);
  const own = entries.filter((name) => OWN_ENTRY.test(name));
  for (const name of own) makePrivate(join(root, name));
  if (own.length === entries.length) makePrivate(root);
}

/** Names a seat after its room and key. The lock of the data folder covers all seats. */
function createSeats(
  root: string,
  open: Map<string, OpenSeat>,
  isReleased: () => boolean,
  options: SqliteOptions,
): Seats {
  /** A validator that waits for a store may outlive its session. */
  const refuseReleased = (): void => {
    if (isReleased()) throw new StorageError("lost", "the folder was released");
  };
  const keep = (name: string, opened: SqliteStore): SqliteStore => {
    const store = watched(opened);
    open.set(name, store);
    if (isReleased()) store.close();
    refuseReleased();
    return store;
  };
  const nameOf: Seats["nameOf"] = (roomCode, publicKey) => join(root, `${roomCode}-${toHex(publicKey)}`);
  return {
    // Files hold raw bytes only.
    subtle: undefined,
    isOfProcess: true,
    nameOf,
    list: async (roomCode) =>
      seatsIn(root, /(\.db)?$/)
        .filter((name) => name.startsWith(`${roomCode}-`))
        .map((name) => join(root, name))
        // A folder of an earlier version that still has a key file was not imported, because that file is damaged.
        .filter((name) => existsSync(`${name}.db`) || existsSync(join(name, "identity"))),
    async open(name) {
      // Waits for the writes under way.
      await open.get(name)?.closed();
      refuseReleased();
      return keep(name, await openSqliteSeat(`${name}.db`, options));
    },
    async create(identity, publicKey) {
      refuseReleased();
      const name = nameOf(identity.roomCode, publicKey);
      return keep(name, await createSqliteSeat(`${name}.db`, identity, options));
    },
    retire: async (name) => open.get(name)?.retire(),
    hold: async () => () => {},
  };
}

/** A tab's session storage, in a file: small, read once, replaced whole. */
function createMemory(path: string): TabMemory {
  const kept = new Map(readMemory(path));
  const save = (): void => writeDurablySync(path, JSON.stringify([...kept]), FILE_MODE);
  return {
    getItem: (key) => kept.get(key) ?? null,
    setItem(key, value) {
      if (kept.get(key) === value) return;
      kept.set(key, value);
      save();
    },
    removeItem(key) {
      if (kept.delete(key)) save();
    },
  };
}

/** An unreadable file counts as empty: the seats have folders of their own. */
function readMemory(path: string): readonly (readonly [string, string])[] {
  try {
    const entries: unknown = JSON.parse(readFileSync(path, "utf8"));
    return Array.isArray(entries) ? entries.filter(isEntry) : [];
  } catch {
    return [];
  }
}

const isEntry = (entry: unknown): entry is readonly [string, string] =>
  Array.isArray(entry) && entry.length === 2 && entry.every((part) => typeof part === "string");
