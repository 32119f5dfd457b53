/**
 * The reserve: disk space that is set aside for votes and blocks by occupying it with filler records (P22). If the
 * write of a vote or a block finds the disk full, the filler is deleted and the write is retried. Once the disk is
 * full, the store rejects submissions until there is again enough free space for a whole reserve. Writing the filler
 * also detects a full disk before a vote fails, even in a browser that does not report the free disk space.
 */
import { sleep } from "@/lib/base/sleep";
import type { Change, Engine } from "./engine";
import { only, within } from "./keys";
import { StorageError } from "./store";

/** The size of the reserve, which is enough for a day of votes and empty blocks. */
const BYTES = 4 * 2 ** 20;
/** The size of one filler record, which takes a few milliseconds to write. */
const PIECE_BYTES = 2 ** 18;
/**
 * The mean pause after writing one filler record. Each such write costs a browser 18 ms of CPU time. The pause is
 * random, so that the validators do not all write at the same time.
 */
const PAUSE_MS = 4_000;
/** The reserve takes at most this fraction of the storage quota. */
const QUOTA_FRACTION = 0.05;
const KEY = "reserve";
/**
 * Matches the keys that prove that a reserve is complete:
 * - `reserve/a/0` and `reserve/b/0`. Record 0 is the last filler record to be written.
 * - `reserve/a` and `reserve/b`. Earlier releases stored the whole reserve in one such record.
 */
const WHOLE = /^reserve\/[ab](\/0)?$/;
/** The key range of all filler records. */
export const RESERVE_KEYS = { from: KEY, until: `${KEY}~` };
/** The most bytes that one call of `getRandomValues` can fill. */
const RANDOM_BYTES = 2 ** 16;

export interface Reserve {
  /** True from the moment a write finds the disk full until there is free space again. */
  isFull(): boolean;
  /** Marks the disk as full, without deleting the reserve. Call this if writing a submission fails with `quota`. */
  noteFull(): void;
  /**
   * Allocates the reserve if it does not exist. If the disk was full, checks whether there is again enough free space
   * for a whole reserve. Resolves to true if the reserve exists and the disk no longer counts as full.
   */
  keep(): Promise<boolean>;
  /**
   * Deletes the reserve to make space for a write that found the disk full. Returns false if there is no reserve to
   * delete, because it was already deleted or could not be allocated.
   */
  spend(): Promise<boolean>;
}

export function createReserve(engine: Engine, pauseMs = PAUSE_MS): Reserve {
  /**
   * - `unknown`: the reserve has not been checked or allocated since the store was opened.
   * - `kept`: the reserve exists.
   * - `full`: the disk is full, but the reserve has not been deleted.
   * - `spent`: the disk is full, and the reserve was deleted or could not be allocated.
   */
  let state: "unknown" | "kept" | "full" | "spent" = "unknown";

  /**
   * Counts the deletions of the reserve. A deletion also removes the pieces of a half-written reserve, so `keep`
   * watches this counter, and gives up if it changes.
   */
  let deletions = 0;
  /**
   * The promise of the `keep` call that is in progress. Concurrent calls share this promise, because two calls that
   * both wrote a reserve would delete each other's records.
   */
  let keeping: Promise<boolean> | null = null;

  /**
   * Writes a new reserve, and only then deletes the old one. Success therefore proves that the disk had enough free
   * space for a whole reserve. The reserve is written in small pieces, because a vote has to wait for any write in
   * progress.
   */
  async function write(throwIfDeleted: () => void): Promise<void> {
    const { quotaBytes } = await engine.usage();
    const bytes = Math.min(BYTES, Math.floor(QUOTA_FRACTION * (quotaBytes ?? Number.POSITIVE_INFINITY)));
    const old = await engine.read(["marks"], (reader) => reader.keys("marks", RESERVE_KEYS));
    // A reserve is stored under one of two key prefixes. Use the prefix that does not hold the old reserve, because a
    // failed write deletes everything under the chosen prefix.
    const side = old.some((key) => WHOLE.test(key) && key.startsWith(`${KEY}/a`)) ? `${KEY}/b` : `${KEY}/a`;
    try {
      // Write the piece at offset 0 last, so that its presence shows that all pieces exist.
      for (let at = bytes - (bytes % PIECE_BYTES || PIECE_BYTES); at >= 0; at -= PIECE_BYTES) {
        // Filler is never read, so it has no checksum.
        const value = incompressible(Math.min(PIECE_BYTES, bytes - at));
        await change({ type: "put", table: "marks", key: `${side}/${at}`, value });
        // Pause only during the first allocation. Once the disk has been full, submissions are rejected until the
        // reserve is complete again, so it is written without pauses.
        if (state === "unknown") await sleep(pauseMs * (0.5 + Math.random()));
        throwIfDeleted();
      }
    } catch (error) {
      await change({ type: "remove", table: "marks", range: within(side) });
      throw error;
    }
    // Delete the old reserve. `old` may also list leftovers of an interrupted attempt under the new prefix, `side`. Do
    // not delete those keys, because they now hold pieces of the new reserve.
    const replaced = old.filter((key) => !key.startsWith(side));
    await change(...replaced.map((key): Change => ({ type: "remove", table: "marks", range: only(key) })));
  }

  async function keep(): Promise<boolean> {
    if (state === "kept") return true;
    const [before, deletionsBefore] = [state, deletions];
    function throwIfDeleted(): void {
      if (deletions > deletionsBefore)
        throw new StorageError("quota", "the reserved disk space was needed before it was fully allocated");
    }
    const isThere =
      before === "unknown" &&
      (await engine.read(["marks"], (reader) => reader.keys("marks", RESERVE_KEYS))).some((key) => WHOLE.test(key));
    try {
      if (!isThere) await write(throwIfDeleted);
      throwIfDeleted();
      state = "kept";
    } catch (error) {
      if (!isQuota(error)) throw error;
      // The disk has no room for a new reserve. Mark the reserve as spent, unless the state was `full`. In that state
      // the old reserve may still exist, and `spend` must be able to delete it.
      if (before !== "full") state = "spent";
    }
    return state === "kept";
  }

  const change = (...changes: readonly Change[]): Promise<void> =>
    engine.write(["marks"], "strict", async () => ({ changes, value: undefined }));

  return {
    isFull: () => state === "full" || state === "spent",
    noteFull() {
      if (state !== "spent") state = "full";
    },
    keep() {
      keeping ??= keep().finally(() => {
        keeping = null;
      });
      return keeping;
    },
    async spend() {
      if (state === "spent") return false;
      state = "spent";
      deletions++;
      await change({ type: "remove", table: "marks", range: RESERVE_KEYS });
      return true;
    },
  };
}

export const isQuota = (error: unknown): boolean => error instanceof StorageError && error.code === "quota";

/** Returns random bytes, because a file system may compress what it stores. */
function incompressible(length: number): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; at += RANDOM_BYTES) crypto.getRandomValues(bytes.subarray(at, at + RANDOM_BYTES));
  return bytes;
}
