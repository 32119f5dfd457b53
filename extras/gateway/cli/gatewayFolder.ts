/**
 * Chooses the data folder of a web server's gateway, so that the data follows the server to another port. Several servers
 * may run in one working folder. Beside each data folder, a lock therefore says whether its server runs, and a note has
 * that server's last port. Earlier releases named the folder after the port. No folder is ever renamed, so that an
 * operator's scripts still find it.
 */

import { existsSync, readdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { takeRestored } from "@/extras/ethereum/snapshotFile/restored";
import { tablesIn } from "@/extras/gateway/tableFolder";
import { acquireLock, type FileLock } from "@/extras/headless/fileLock";
import { ignoreFolder } from "@/lib/base/files/gitIgnore";
import { makeFolder } from "@/lib/base/files/privateFiles";
import { StorageError } from "@/lib/validator/storage/store";

export interface GatewayFolder extends FileLock {
  readonly path: string;
}

/** The root also holds a standalone gateway's tables, whose names are longer than a port. */
const NAME = /^(server(-\d+)?|\d{1,5})$/;
const NOTE = ".port";
const NO_LOCK: FileLock = { release: async () => undefined };

/**
 * Takes the folder that was last used on this port, or else the only folder unless its server runs, or else a new folder.
 * @param warn called if the server starts with a new folder although other folders exist
 * @param onMoved called with the server's last port, before the note changes, so that a crash only repeats the call
 */
export async function takeGatewayFolder(
  root: string,
  port: number,
  warn: (text: string) => void,
  onMoved: (lastPort: number) => void = () => undefined,
): Promise<GatewayFolder> {
  const names = namesIn(root);
  const folders = serverFoldersIn(root);
  // A server whose gateway has never been needed has only a note.
  const noted = names.flatMap((name) => (name.endsWith(NOTE) ? [join(root, basename(name, NOTE))] : []));
  const own = [...folders, ...noted].find((path) => lastPortOf(path) === port);
  // The previous server on this port may still be exiting.
  if (own !== undefined) return (await take(root, own, port)) ?? { path: own, ...NO_LOCK };
  const [only] = folders;
  // If several servers have run here, it is unknown which of them has moved.
  const emit = new Set([...folders, ...noted]).size === 1 ? onMoved : undefined;
  const moved = only !== undefined && folders.length === 1 && (await take(root, only, port, emit));
  if (moved) return moved;
  for (let count = 1; ; count++) {
    const path = join(root, count === 1 ? "server" : `server-${count}`);
    const taken = folders.includes(path) ? null : await take(root, path, port, emit);
    if (taken === null) continue;
    if (only !== undefined)
      warn(`The gateway uses the new folder ${path}. To use another folder in ${root}, set GATEWAY_DATA.`);
    return taken;
  }
}

export const serverFoldersIn = (root: string): readonly string[] =>
  namesIn(root).flatMap((name) => (NAME.test(name) ? [join(root, name)] : []));

/** Whether the web server's settings describe this folder. @param chosen the server's GATEWAY_DATA */
export function isServerFolder(folder: string, root: string, chosen: string | undefined): boolean {
  const real = (path: string): string => (existsSync(path) ? realpathSync(path) : resolve(path));
  return (chosen ? [chosen] : serverFoldersIn(root)).some((path) => real(path) === real(folder));
}

/** Moves the chains that were restored into the root, unless the root is a standalone gateway's. @throws the errors of the file system */
export function takeRestoredChains(root: string, folder: string): void {
  if (!existsSync(root) || existsSync(join(root, "archive.db"))) return;
  for (const name of tablesIn(root)) takeRestored(join(root, name), join(folder, name));
}

function namesIn(root: string): readonly string[] {
  try {
    return readdirSync(root);
  } catch {
    return [];
  }
}

function lastPortOf(path: string): number {
  try {
    return Number(readFileSync(path + NOTE, "utf8"));
  } catch {
    return Number(basename(path));
  }
}

/** Null if another server has the folder. */
async function take(
  root: string,
  path: string,
  port: number,
  onMoved?: (lastPort: number) => void,
): Promise<GatewayFolder | null> {
  try {
    makeFolder(root);
    ignoreFolder(root);
    const lock = await acquireLock(`${path}.lock`);
    const lastPort = lastPortOf(path);
    if (lastPort > 0) onMoved?.(lastPort);
    if (lastPort !== port) writeFileSync(path + NOTE, String(port));
    return { path, ...lock };
  } catch (error) {
    // A server must start on a disk that it cannot write to. Its gateway reports the fault when it is needed.
    return error instanceof StorageError ? null : { path, ...NO_LOCK };
  }
}
