/**
 * Files and folders that hold keys are accessible to their owner only: mode 600 and 700. Windows has no such modes; there
 * a file inherits the access rights of its folder.
 */
import { chmodSync, existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { codeOf } from "./processes";

export const FILE_MODE = 0o600;
const FOLDER_MODE = 0o700;
const OWNER_BITS = 0o700;
const OTHERS_BITS = 0o077;

/**
 * Creates a folder and its missing parents. Node's option `recursive` never returns where the system reports a missing
 * folder although its parent exists, as /proc does.
 */
export function makeFolder(path: string): void {
  if (isFolder(path)) return;
  const parent = dirname(path);
  if (parent !== path) makeFolder(parent);
  try {
    mkdirSync(path, { mode: FOLDER_MODE });
  } catch (fault) {
    if (codeOf(fault) !== "EEXIST" || !isFolder(path)) throw fault; // Another process was faster.
  }
}

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/**
 * Creates an empty file if there is none. An existing file is not opened: closing any descriptor of a file releases the
 * locks that SQLite holds on it in this process.
 */
export function makeFile(path: string): void {
  if (!existsSync(path)) writeFileSync(path, "", { flag: "wx", mode: FILE_MODE });
}

/** Errors of a path that is gone, belongs to another user, or lies on a file system that cannot change modes. */
const UNCHANGEABLE: readonly (string | undefined)[] = ["ENOENT", "EPERM", "EROFS", "ENOTSUP", "ENOSYS"];

/** Removes all rights of group and others from a file or folder, where the file system allows it. */
export function makePrivate(path: string): void {
  try {
    const { mode } = statSync(path);
    if ((mode & OTHERS_BITS) !== 0) chmodSync(path, mode & OWNER_BITS);
  } catch (fault) {
    if (!UNCHANGEABLE.includes(codeOf(fault))) throw fault;
  }
}
