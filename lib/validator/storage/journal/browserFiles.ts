/**
 * Keeps the journal's two files in the browser's origin private file system (OPFS). Only a worker in a secure context
 * (HTTPS or localhost) can write to OPFS and flush to disk. A validator that runs anywhere else in a browser has no
 * journal.
 */
import { assert } from "@/lib/base/assert";
import { sleep } from "@/lib/base/sleep";
import { StorageError } from "@/lib/validator/storage/store";
import type { JournalFile, JournalFiles } from "./journal";

export const JOURNAL_FOLDER = "roundtable";
/** How long to wait for a file that is open elsewhere. After a reload, the old worker needs a moment to close it. */
const WAIT_MS = 2_000;
const ASK_MS = 20;
/**
 * The errors for a file that is already open: the standard one, and the one that WebKit throws
 * (`FileSystemStorageHandle::createSyncAccessHandle`).
 */
const STILL_OPEN: readonly string[] = ["NoModificationAllowedError", "InvalidStateError"];

/**
 * Opens a seat's journal files. Returns null if the browser does not support such files.
 * @throws StorageError `blocked`, `quota`, `failed`
 */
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
 * True if the browser cannot open journal files at all. On systems other than Apple's, WebKit may offer the method
 * `createSyncAccessHandle` without implementing it (see `IPC::SharedFileHandle::create` in WebKit).
 *
 * To find out, this function tries to open a new, temporary file. Trying a journal file again would give a misleading
 * error: after a file has failed to open once, WebKitGTK 2.50 reports that file as already open.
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

/** Given the name of a journal file, returns the name of its seat. This is the inverse of {@link namesOf}. */
export const seatOfFile = (file: string): string => file.replace(/-[01]$/, "").replaceAll("-", "/");

/** Returns the names of a seat's two files. A seat's name contains slashes, which a file name must not. */
const namesOf = (seat: string): readonly [string, string] => {
  const name = seat.replaceAll("/", "-");
  return [`${name}-0`, `${name}-1`];
};

async function openFolder(): Promise<FileSystemDirectoryHandle | null> {
  if (typeof FileSystemFileHandle === "undefined" || !isWritable(FileSystemFileHandle.prototype)) return null;
  try {
    return await (await navigator.storage.getDirectory()).getDirectoryHandle(JOURNAL_FOLDER, { create: true });
  } catch {
    return null; // Some browsers deny access to the file system in a private window.
  }
}

/** Declares a method that only workers have, and that TypeScript's DOM types therefore lack. */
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

/**
 * Runs `act`, an operation on the file `name`. While the file is open elsewhere, retries for up to {@link WAIT_MS}.
 * @throws StorageError `blocked` if another worker keeps the file open
 */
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
