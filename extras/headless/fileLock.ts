/**
 * Keeps a folder to one process, and to one opener within that process. The lock is SQLite's lock on an empty guard file,
 * which the system releases when the process ends. Node.js has no file locks of its own. Beside the guard, a note has the
 * owner's process id, for messages.
 *
 * The guard is never deleted, because two processes could then lock two files of one name. Only SQLite may open it in
 * this process: closing any other descriptor of the file releases a POSIX lock (https://sqlite.org/howtocorrupt.html).
 */
import { accessSync, constants } from "node:fs";
import * as fs from "node:fs/promises";
import { resolve } from "node:path";
import type Sqlite from "libsql";
import { FILE_MODE, makeFile, makePrivate } from "@/lib/base/files/privateFiles";
import { codeOf } from "@/lib/base/files/processes";
import { removeFile } from "@/lib/base/files/rename";
import { StorageError } from "@/lib/validator/storage/store";

export interface FileLock {
  release(): Promise<void>;
}

export const guardOf = (path: string): string => `${path}-guard`;

/** The garbage collector would close a connection whose lock the caller has dropped. */
const held = new Set<Sqlite.Database>();

/**
 * @param path the note
 * @throws StorageError `blocked` while another process holds the folder, or this one; errors of the file system
 */
export async function acquireLock(path: string): Promise<FileLock> {
  const unlock = await holdGuard(path);
  if (unlock === null) {
    const [owner] = (await readNote(path)).split(" ");
    throw new StorageError("blocked", `the folder is open in ${owner ? `process ${owner}` : "another process"}`);
  }
  try {
    await fs.writeFile(path, String(process.pid), { mode: FILE_MODE });
    return { release: () => removeFile(path).finally(unlock) };
  } catch (error) {
    unlock();
    throw error;
  }
}

/** The lock without its note, which a full disk would refuse. Resolves to a function that unlocks; null if it is locked. */
export async function holdGuard(path: string): Promise<(() => void) | null> {
  const guard = await lockGuard(resolve(guardOf(path)));
  if (guard === null) return null;
  held.add(guard);
  return () => void (held.delete(guard) && guard.close());
}

/** Null if the guard is locked. The transaction writes nothing, so it also begins on a full disk. */
async function lockGuard(path: string): Promise<Sqlite.Database | null> {
  // A web server also starts where this native module cannot be loaded.
  const { default: Database } = await import("libsql");
  let guard: Sqlite.Database | undefined;
  try {
    guard = new Database(path);
    makePrivate(path);
    // SQLite opens a write-protected file read-only. `begin immediate` then succeeds with a lock that any number can share.
    accessSync(path, constants.W_OK);
    guard.exec("pragma journal_mode = MEMORY; begin immediate");
    return guard;
  } catch (error) {
    guard?.close();
    if (codeOf(error)?.startsWith("SQLITE_BUSY")) return null;
    // SQLite does not say why it cannot open a file. These calls throw the system's error.
    makeFile(path);
    accessSync(path, constants.R_OK | constants.W_OK);
    throw error;
  }
}

/** Empty if there is none. */
async function readNote(path: string): Promise<string> {
  try {
    return await fs.readFile(path, "utf8");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return "";
    throw error;
  }
}
