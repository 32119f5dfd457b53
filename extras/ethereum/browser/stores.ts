/**
 * The stores of a browser: folders in the origin private file system (OPFS), numbered per table. Only one worker can have
 * a store open, so each tab takes a free slot and holds its Web Lock until the worker ends.
 */
import { sleep } from "@/lib/base/sleep";
import { holdLock } from "@/lib/validator/worker/browserSeats";
import { type StoreMode, storeName } from "./messages";

export interface Slot {
  readonly number: number;
  readonly name: string;
}

/** Further tabs of one table keep their chains in memory. */
const SLOTS_MAX = 64;
/** After a reload the earlier worker may live this long: Chromium gives a busy worker two seconds to end. */
const HANDOVER_MS = 3_000;
const HANDOVER_STEP_MS = 50;

/**
 * Null if the chain must be in memory. Plain http has neither locks nor OPFS, and a private window may refuse OPFS.
 * @param before the slot that this tab had
 */
export async function takeSlot(networkId: string, before: number | null, mode: StoreMode): Promise<Slot | null> {
  const { locks, storage }: Partial<typeof navigator> = navigator;
  const root = await storage?.getDirectory?.().catch(() => undefined);
  if (mode === "beside" || locks === undefined || root === undefined) return null;
  const others = mode === "memory" ? [] : Array.from({ length: SLOTS_MAX }, (_, number) => number);
  /** One deadline for all slots, because a failing disk refuses every slot. */
  let untilMs: number | undefined;
  for (const [attempt, number] of [before, ...others].entries()) {
    if (number === null) continue;
    const name = storeName(networkId, number);
    const release = await holdLock(locks, name, attempt === 0 ? HANDOVER_MS : 0);
    if (release === null) continue;
    untilMs ??= performance.now() + HANDOVER_MS;
    if (await isReleased(root, name, untilMs)) return { number, name };
    release();
  }
  return null;
}

/** Waits until the earlier worker has closed its files, which may happen after it has lost the lock. */
async function isReleased(root: FileSystemDirectoryHandle, name: string, untilMs: number): Promise<boolean> {
  for (;;) {
    try {
      // SQLite deletes a store whose files it cannot open.
      await probe(await root.getDirectoryHandle(name));
      return true;
    } catch (error) {
      if (error instanceof DOMException && error.name === "NotFoundError") return true;
      if (performance.now() >= untilMs) return false;
      await sleep(HANDOVER_STEP_MS);
    }
  }
}

/** @throws if a file in the folder is open */
async function probe(folder: FileSystemDirectoryHandle): Promise<void> {
  for await (const entry of folder.values()) {
    if (entry instanceof FileSystemDirectoryHandle) await probe(entry);
    else if (isFile(entry)) (await entry.createSyncAccessHandle()).close();
  }
}

/** Declares the method itself, because tests are compiled with a page's types, which lack it. */
const isFile = (entry: object): entry is { createSyncAccessHandle(): Promise<{ close(): void }> } =>
  "createSyncAccessHandle" in entry;

/** The largest snapshots that a tab loads. In memory, a row takes several times its bytes. */
const SNAPSHOT_BYTES_MAX = { stored: 512 * 2 ** 20, inMemory: 64 * 2 ** 20 };
/** SQLite needs twice the bytes of a snapshot, and half of the free space is left for the validator. */
const FREE_SPACE_SHARE = 1 / 4;

/** E18. The store's own bytes count as free, so that a reload in the middle of a download does not lower the limit. */
export async function snapshotBytesMax(slot: Slot | null): Promise<number> {
  if (slot === null) return SNAPSHOT_BYTES_MAX.inMemory;
  try {
    const { quota = Number.POSITIVE_INFINITY, usage = 0 } = await navigator.storage.estimate();
    const root = await navigator.storage.getDirectory();
    const own = await root.getDirectoryHandle(slot.name).then(bytesIn, () => 0);
    return Math.min(SNAPSHOT_BYTES_MAX.stored, Math.floor(Math.max(0, quota - usage + own) * FREE_SPACE_SHARE));
  } catch {
    return SNAPSHOT_BYTES_MAX.stored;
  }
}

async function bytesIn(folder: FileSystemDirectoryHandle): Promise<number> {
  let bytes = 0;
  for await (const entry of folder.values()) {
    if (entry instanceof FileSystemDirectoryHandle) bytes += await bytesIn(entry);
    else if (entry instanceof FileSystemFileHandle) bytes += (await entry.getFile()).size;
  }
  return bytes;
}
