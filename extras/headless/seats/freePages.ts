/**
 * Returns the free pages of a seat's SQLite file to the file system. Each step is a small transaction of its own, so a
 * vote waits for at most one step, and a step that fails on a full disk takes no other write with it.
 */
import { statfs } from "node:fs/promises";
import { dirname } from "node:path";

/** Runs a statement to its end, and resolves to the first value of its result. */
export type Ask = (sql: string) => Promise<number>;

export interface Shrinker {
  /** Call when records were removed. */
  wake(): void;
  stop(): void;
}

const PAGE_BYTES = 4_096;
/** A validator that prunes steadily reuses its free pages, so it keeps 4 MiB of them, or a sixteenth of a larger file. */
const SPARE_PAGES = 1_024;
const SPARE_SHARE = 1 / 16;
/** A step moves at most 256 KiB, which costs about as much as the commit of a block. */
const STEP_PAGES = 64;
const WAKE_MS = 1_000;
/** The pause after a step, as a multiple of the step's duration. */
const PAUSE_FACTOR = 9;
const INCREMENTAL = 2;

/** @param inTurn runs a task between two transactions */
export function createShrinker(ask: Ask, inTurn: (task: () => Promise<void>) => Promise<void>): Shrinker {
  let timer: NodeJS.Timeout | undefined;
  let hasShrunk = false;
  let isStopped = false;

  function schedule(delayMs: number): void {
    // After a failed step, the next removal starts another attempt.
    if (!isStopped) timer ??= setTimeout(() => void inTurn(step).catch(() => undefined), delayMs).unref();
  }

  async function step(): Promise<void> {
    timer = undefined;
    const startedMs = performance.now();
    const { all, free, isIncremental } = await countPages(ask);
    if (isIncremental && free > Math.max(SPARE_PAGES, all * SPARE_SHARE)) {
      await ask(`pragma seat.incremental_vacuum(${STEP_PAGES})`);
      hasShrunk = true;
      schedule(PAUSE_FACTOR * (performance.now() - startedMs));
    } else if (hasShrunk) {
      hasShrunk = false;
      // SQLite truncates the file only in a checkpoint.
      await ask("pragma seat.wal_checkpoint(PASSIVE)");
    }
  }

  return {
    wake: () => schedule(WAKE_MS),
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}

/**
 * A file of release 1.1.0 or earlier cannot shrink in steps until it has been rewritten. A rewrite blocks all other access,
 * so it runs only while the file is being opened, and only if at least half of the file is free.
 */
export async function convertIfSparse(ask: Ask, path: string): Promise<void> {
  const { all, free, isIncremental } = await countPages(ask);
  if (isIncremental || free <= SPARE_PAGES || free < all / 2) return;
  const { bavail, bsize } = await statfs(dirname(path));
  // The records are copied to a temporary file, and from there to the write-ahead log.
  if (bavail * bsize < 3 * (all - free) * PAGE_BYTES) return;
  try {
    await ask("pragma temp_store = FILE");
    // The copy takes this setting from the main database. Without it, a split page keeps a second copy of the key (P32).
    await ask("pragma main.secure_delete = FAST");
    await ask("vacuum seat");
  } catch {
    // The rewrite is one transaction, so the file is as before.
  }
  // A vote's commit must not depend on a folder for temporary files.
  await ask("pragma temp_store = DEFAULT");
  await ask("pragma seat.wal_checkpoint(TRUNCATE)").catch(() => undefined);
}

const countPages = async (ask: Ask) => ({
  all: await ask("pragma seat.page_count"),
  free: await ask("pragma seat.freelist_count"),
  isIncremental: (await ask("pragma seat.auto_vacuum")) === INCREMENTAL,
});
