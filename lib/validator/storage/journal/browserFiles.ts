/**
 * The journal's two files in the browser's private file system. Only a worker on https, or on the machine itself, can write
 * there and wait for the disk; elsewhere a seat has no journal.
 */
import { assert } from "@/lib/base/assert";
import { sleep } from "@/lib/base/sleep";
import { StorageError } from "@/lib/validator/storage/store";
import type { JournalFile, JournalFiles } from "./journal";

export const JOURNAL_FOLDER = "roundtable";
/** The worker of a page that was reloaded needs a moment to let go of them. */
const WAIT_MS = 2_000;
const ASK_MS = 20;
/** The standard's error for a file that is open, and WebKit's (`FileSystemStorageHandle::createSyncAccessHandle`). */
const STILL_OPEN: readonly string[] = ["NoModificationAllowedError", "InvalidStateError"];

/** Null where the browser has no such files. @throws StorageError `blocked`, `quota`, `failed` */
export async function openBrowserFiles(seat: string): Promise<JournalFiles | null> {
  const folder = await openFolder();
  if (folder === null) return null;
  const [first, second] = namesOf(seat);
  let one: JournalFile | undefined;
  try {
    one = await openFile(folder, first);
    return [one, await openFile(folder, second)];
  } catch (error) {
    one?.close();
    if (await opensNoFile(folder)) return null;
    throw error;
  }
}

/**
 * Outside Apple's systems, WebKit can have the method without its implementation (`IPC::SharedFileHandle::create`). Only a new
 * file shows that, because a file that WebKitGTK 2.50 has refused once counts as open from then on.
 */
async function opensNoFile(folder: FileSystemDirectoryHandle): Promise<boolean> {
  const name = `probe-${crypto.randomUUID()}`;
  try {
    (await openFile(folder, name)).close();
    return false;
  } catch (error) {
    return error instanceof StorageError && nameOf(error.cause) === "NotSupportedError";
  } finally {
    await folder.removeEntry(name).catch(() => undefined);
  }
}

/** Deletes a file or a folder, if it exists. @throws StorageError `blocked` if a worker keeps it open */
export async function removeWhenFree(folder: FileSystemDirectoryHandle, name: string): Promise<void> {
  await untilFree(name, () => folder.removeEntry(name, { recursive: true })).catch((error: unknown) => {
    if (nameOf(error) !== "NotFoundError") throw error;
  });
}

/** The inverse of {@link namesOf}. */
export const seatOfFile = (file: string): string => file.replace(/-[01]$/, "").replaceAll("-", "/");

/** A seat's name has slashes, and a file's has none. */
const namesOf = (seat: string): readonly [string, string] => {
  const name = seat.replaceAll("/", "-");
  return [`${name}-0`, `${name}-1`];
};

async function openFolder(): Promise<FileSystemDirectoryHandle | null> {
  if (typeof FileSystemFileHandle === "undefined" || !isWritable(FileSystemFileHandle.prototype)) return null;
  try {
    return await (await navigator.storage.getDirectory()).getDirectoryHandle(JOURNAL_FOLDER, { create: true });
  } catch {
    return null; // Private windows of some browsers refuse.
  }
}

/** The types of a page lack what only workers have. */
interface Writable {
  createSyncAccessHandle(): Promise<JournalFile>;
}

const isWritable = (file: FileSystemFileHandle): file is FileSystemFileHandle & Writable =>
  "createSyncAccessHandle" in file;

async function openFile(folder: FileSystemDirectoryHandle, name: string): Promise<JournalFile> {
  try {
    const file = await folder.getFileHandle(name, { create: true });
    assert(isWritable(file), "this is a worker");
    return await untilFree(name, () => file.createSyncAccessHandle());
  } catch (cause) {
    if (cause instanceof StorageError) throw cause;
    const code = nameOf(cause) === "QuotaExceededError" ? "quota" : "failed";
    throw new StorageError(code, `${name} cannot be opened: ${String(cause)}`, { cause });
  }
}

/** @throws StorageError `blocked` if another worker keeps the file open */
async function untilFree<T>(name: string, act: () => Promise<T>): Promise<T> {
  for (const endMs = performance.now() + WAIT_MS; ; ) {
    try {
      return await act();
    } catch (error) {
      if (!STILL_OPEN.includes(nameOf(error))) throw error;
      if (performance.now() > endMs) throw new StorageError("blocked", `${name} is open elsewhere`, { cause: error });
      await sleep(ASK_MS);
    }
  }
}

const nameOf = (error: unknown): string => (error instanceof DOMException ? error.name : "");
