/**
 * Files and folders that hold keys are accessible to their owner only: mode 600 and 700. Windows has no such modes; there
 * a file inherits the access rights of its folder.
 */
import { accessSync, chmodSync, constants, existsSync, mkdirSync, type Stats, statSync, writeFileSync } from "node:fs";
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
  } catch (error) {
    if (codeOf(error) !== "EEXIST" || !isFolder(path)) throw error; // Another process was faster.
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
  } catch (error) {
    if (!UNCHANGEABLE.includes(codeOf(error))) throw error;
  }
}

/**
 * Who can use a secret file.
 * - `private`: its owner, or also a group with which the file was shared on purpose: the file is read-only or belongs to
 *   root, as with systemd's credentials and Kubernetes' `fsGroup`.
 * - `mounted`: every user can read it, but it belongs to root and this process cannot change it. Kubernetes and Docker
 *   mount secrets like this by default, in a container that has no other users.
 * - `open`: anything else.
 */
export function exposureOf(
  path: string,
  { mode, uid }: Pick<Stats, "mode" | "uid">,
  canWrite = isWritable,
): "private" | "mounted" | "open" {
  if (process.platform === "win32" || (mode & OTHERS_BITS) === 0) return "private";
  if ((mode & (constants.S_IWGRP | constants.S_IWOTH)) !== 0) return "open";
  if ((mode & constants.S_IRWXO) === 0) return uid === 0 || (mode & constants.S_IWUSR) === 0 ? "private" : "open";
  return uid === 0 && !canWrite(path) ? "mounted" : "open";
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
