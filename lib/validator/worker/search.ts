/**
 * Opens the stores of a room on behalf of identity.ts. A store that does not open may hold a seat or accepted transactions,
 * so it is never passed over in silence: the search waits for it, or reports it.
 */
import { messageOf } from "@/lib/base/messageOf";
import type { StorageWarning } from "@/lib/validator/port/port";
import { type BootImage, StorageError, type Store } from "@/lib/validator/storage/store";
import type { Seats } from "./seats";

export interface SearchDeps {
  readonly seats: Seats;
  /** Shows a warning; null ends a wait that was shown. */
  readonly warn: (warning: StorageWarning | null) => void;
  /** Resolves when it is time for the next attempt. */
  readonly pause: () => Promise<void>;
}

export interface Booted {
  readonly store: Store;
  readonly image: BootImage;
}

/** A store with its lock. */
export interface Held extends Booted {
  readonly name: string;
  readonly release: () => void;
}

export interface Search {
  /** Repeats an attempt on a store for as long as the store is locked or its disk is full. */
  withRetries<T>(name: string, attempt: () => Promise<T>): Promise<T>;
  /** The stores of the room that no worker holds, opened one at a time. The caller closes and releases each. */
  free(except?: string): AsyncGenerator<Held>;
  /** Call before a store is created. @throws StorageError `failed` if a store of a process did not open */
  refuseNew(): void;
  /** Call when a store is chosen: warns of the stores that did not open. */
  report(): void;
}

/** @param waitsForRoom false for a tab that can watch from memory instead */
export function createSearch(roomCode: string, deps: SearchDeps, waitsForRoom: boolean): Search {
  const { seats, warn } = deps;
  const unreadable = new Map<string, string>();
  let hasNewer = false;
  const details = (): string => [...unreadable].map(([name, why]) => `${name} cannot be opened (${why})`).join("; ");

  async function withRetries<T>(name: string, attempt: () => Promise<T>): Promise<T> {
    for (let isWaiting = false; ; isWaiting = true) {
      try {
        const value = await attempt();
        if (isWaiting) warn(null);
        return value;
      } catch (error) {
        const code = error instanceof StorageError ? error.code : null;
        if (code === "blocked" && seats.isOfProcess) warn({ code: "store-busy", detail: `${name} is locked` });
        else if (code === "quota" && waitsForRoom) warn({ code: "disk-full", detail: `${name} cannot be written` });
        else {
          if (isWaiting) warn(null);
          throw error;
        }
      }
      await deps.pause();
    }
  }

  async function tryToOpen(name: string): Promise<Held | null> {
    const release = await seats.hold(name, 0);
    if (release === null) return null;
    try {
      return { ...(await withRetries(name, () => boot(seats, name))), name, release };
    } catch (error) {
      release();
      // A browser may still list a database that it has deleted.
      const isGone = !seats.isOfProcess && error instanceof StorageError && error.code === "lost";
      hasNewer ||= error instanceof StorageError && error.code === "newer";
      if (!isGone) unreadable.set(name, messageOf(error));
      return null;
    }
  }

  return {
    withRetries,
    async *free(except) {
      for (const name of await namesIn(seats, roomCode)) {
        const held = name === except || unreadable.has(name) ? null : await tryToOpen(name);
        if (held !== null) yield held;
      }
    },
    refuseNew() {
      if (!seats.isOfProcess || unreadable.size === 0) return;
      const way = hasNewer
        ? "Keep the file, and install the release that wrote it or a later one"
        : "Move the file out of its folder to start with an empty store. Do not restore an older copy: the validator could vote twice";
      throw new StorageError("failed", `${details()}. ${way}`);
    },
    report() {
      if (unreadable.size > 0) warn({ code: "store-unreadable", detail: details() });
    },
  };
}

/** Opens a store and reads its image. If that fails the store is closed, so that the next attempt can open it. */
export async function boot(seats: Seats, name: string): Promise<Booted> {
  const store = await seats.open(name);
  try {
    return { store, image: await store.boot() };
  } catch (error) {
    store.close();
    throw error;
  }
}

async function namesIn(seats: Seats, roomCode: string): Promise<readonly string[]> {
  try {
    return await seats.list(roomCode);
  } catch (cause) {
    if (seats.isOfProcess) throw new StorageError("failed", String(cause), { cause });
    return []; // The browser forbids storage, so there are no stores.
  }
}
