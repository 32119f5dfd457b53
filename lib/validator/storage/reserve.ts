/**
 * Room that is kept free for votes and blocks (P22): records without content. They are deleted when a vote or a block finds
 * the disk full, and then goes through. From a full disk on the store takes no submissions, until as much room is free
 * again. A browser may not say how much room a disk has; this notices all the same, before a vote is refused.
 */
import { sleep } from "@/lib/base/sleep";
import type { Change, Engine } from "./engine";
import { only, within } from "./keys";
import { StorageError } from "./store";

/** Votes and empty blocks of a day. */
const BYTES = 4 * 2 ** 20;
/** Written in some milliseconds. */
const PIECE_BYTES = 2 ** 18;
/** The mean pause after a piece, which takes a browser 18 ms of CPU time. It is random, so that the validators do not write together. */
const PAUSE_MS = 4_000;
/** Of a small quota, less. */
const QUOTA_FRACTION = 0.05;
const KEY = "reserve";
/** Earlier releases wrote one record in place of the pieces. */
const WHOLE = /^reserve\/[ab](\/0)?$/;
/** All keys that begin with that word. */
export const RESERVE_KEYS = { from: KEY, until: `${KEY}~` };
/** What one call of getRandomValues fills. */
const RANDOM_BYTES = 2 ** 16;

export interface Reserve {
  /** True since a write found no room, until there is some again. */
  isFull(): boolean;
  /** A submission found no room. */
  noteFull(): void;
  /** Keeps the room, if it is not kept, or looks whether there is as much again. Resolves to whether it is kept. */
  keep(): Promise<boolean>;
  /** Gives the room to a write that found none; false if it was spent before. */
  spend(): Promise<boolean>;
}

export function createReserve(engine: Engine, pauseMs = PAUSE_MS): Reserve {
  /** `full`: the room is still kept, and there is no other. */
  let state: "unknown" | "kept" | "full" | "spent" = "unknown";

  const isSpent = (): boolean => state === "spent";

  /**
   * Written beside the old records before those go, so that it fits only where there is room besides. In pieces: a vote
   * waits for the write before it.
   */
  async function write(): Promise<void> {
    const { quotaBytes } = await engine.usage();
    const bytes = Math.min(BYTES, Math.floor(QUOTA_FRACTION * (quotaBytes ?? Number.POSITIVE_INFINITY)));
    const old = await engine.read(["marks"], (reader) => reader.keys("marks", RESERVE_KEYS));
    const side = old.some((key) => key.startsWith(`${KEY}/a`)) ? `${KEY}/b` : `${KEY}/a`;
    try {
      // The first one last: where it is, all are.
      for (let at = bytes - (bytes % PIECE_BYTES || PIECE_BYTES); at >= 0; at -= PIECE_BYTES) {
        // Nobody reads it, so it has no checksum.
        const value = incompressible(Math.min(PIECE_BYTES, bytes - at));
        await change({ type: "put", table: "marks", key: `${side}/${at}`, value });
        // Submissions are refused until a room that was spent is there again, so that one is made at once.
        if (state !== "unknown") continue;
        await sleep(pauseMs * (0.5 + Math.random()));
        if (isSpent())
          throw new StorageError("quota", "the reserved disk space was needed before it was fully allocated");
      }
    } catch (error) {
      await change({ type: "remove", table: "marks", range: within(side) });
      throw error;
    }
    await change(...old.map((key): Change => ({ type: "remove", table: "marks", range: only(key) })));
  }

  const change = (...changes: readonly Change[]): Promise<void> =>
    engine.write(["marks"], "strict", async () => ({ changes, value: undefined }));

  return {
    isFull: () => state === "full" || state === "spent",
    noteFull() {
      if (state !== "spent") state = "full";
    },
    async keep() {
      if (state === "kept") return true;
      const before = state;
      const isThere =
        before === "unknown" &&
        (await engine.read(["marks"], (reader) => reader.keys("marks", RESERVE_KEYS))).some((key) => WHOLE.test(key));
      try {
        if (!isThere) await write();
        state = "kept";
      } catch (error) {
        if (!isQuota(error)) throw error;
        state = before === "full" ? "full" : "spent";
      }
      return state === "kept";
    },
    async spend() {
      if (state === "spent") return false;
      state = "spent";
      await change({ type: "remove", table: "marks", range: RESERVE_KEYS });
      return true;
    },
  };
}

export const isQuota = (error: unknown): boolean => error instanceof StorageError && error.code === "quota";

/** A file system may compress what it stores. */
function incompressible(length: number): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; at += RANDOM_BYTES) crypto.getRandomValues(bytes.subarray(at, at + RANDOM_BYTES));
  return bytes;
}
