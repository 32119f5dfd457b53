/**
 * Copies a gateway's data folder, also while the gateway runs. The copy is a data folder itself. It includes the observers'
 * stores, because an observer with an empty store may join at an anchor above the archive's last block.
 */

import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { chmod, copyFile, open, rm } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import Sqlite from "libsql";
import { describeFileError } from "@/lib/base/fileError";
import { syncFolder } from "@/lib/base/files/durable";
import { FILE_MODE, makeFile, makeFolder } from "@/lib/base/files/privateFiles";
import { renameWithRetry } from "@/lib/base/files/rename";
import { err, ok, type Result } from "@/lib/base/result";
import { makeDataFolder } from "@/lib/cli/dataFolder";
import { KEY_FORMAT, readDocument } from "@/lib/cli/document";
import { tablesIn } from "./tableFolder";

export interface Backup {
  /** The names of the tables in the copy. */
  readonly tables: readonly string[];
  /** What the copy lacks, as sentences. */
  readonly omissions: readonly string[];
}

/**
 * Copies whatever the folder has, except the entries of {@link NOT_COPIED}, secrets and the folders of other nodes. The copy
 * gets its name only when it is complete and on the disk.
 * @param target a folder that does not exist yet
 */
export async function backUp(folder: string, target: string): Promise<Result<Backup, string>> {
  if (existsSync(target)) return err(`${target} already exists, and is not overwritten`);
  const draft = `${resolve(target)}.${randomUUID()}.partial`;
  let current = folder;
  try {
    const tables = tablesIn(folder).filter((name) => !isOfValidator(join(folder, name)));
    if (isOfValidator(folder) || (tables.length === 0 && !hasArchive(folder))) return err(notOfGateway(folder));
    const { folders, files, omissions } = contentsOf(folder);
    current = target;
    makeDataFolder(draft);
    for (const name of folders) makeFolder(join(draft, name));
    for (const file of files.toSorted((a, b) => turnOf(a) - turnOf(b))) {
      current = file;
      await copy(join(folder, file), join(draft, file));
    }
    current = target;
    for (const name of folders) await syncFolder(join(draft, name));
    await renameWithRetry(draft, target);
    await syncFolder(dirname(draft));
    return ok({ tables, omissions });
  } catch (error) {
    // The first fault is the one to report.
    await rm(draft, { recursive: true, force: true }).catch(() => undefined);
    return err(`${current}: ${describeFileError(error)}`);
  }
}

const ARCHIVE = "archive.db";
const hasArchive = (folder: string): boolean => existsSync(join(folder, ARCHIVE));

/**
 * A validator's folder, which holds votes, can have a table's name too. Only a gateway writes the note `sealed`, but not
 * in release 1.0.0. A validator of any release writes `memory.json` before it votes.
 */
function isOfValidator(folder: string): boolean {
  const has = (name: string): boolean => existsSync(join(folder, name));
  return !has("sealed") && (has("memory.json") || has("binding.json"));
}

function notOfGateway(folder: string): string {
  // A web server's gateway uses a folder inside the default one, and its name depends on the release that made it.
  const inner = readdirSync(folder)
    .map((name) => join(folder, name))
    .filter(hasArchive);
  const hint =
    inner.length > 0
      ? `Add ${inner.map((path) => `--data ${path}`).join(" or ")}`
      : "The web server's gateway uses a folder inside .data/gateway";
  return `${folder} is not a gateway's data folder. ${hint}. A validator's folder must never be backed up`;
}

/** The names of the entries that must not be restored. */
const NOT_COPIED = [
  // The locks of a running process, and the requests that a command is waiting for.
  /(^|\.)lock$|-guard$|\.request$/,
  // A database's snapshot includes its log.
  /\.db-(wal|shm|journal)$/,
  // Unfinished files and backups.
  /\.(new|partial)(-wal|-shm|-journal)?$/,
  // Old counts could delete a table that has been used since the backup.
  /^expiry\.json$/,
  // These belong to the folder's place. Only root can read a volume's `lost+found`.
  /^(\.gitignore|lost\+found)$/,
];

/** The folders and files to copy, as paths from the root. Follows symbolic links, and skips sockets. */
function contentsOf(root: string) {
  const folders: string[] = [];
  const files: string[] = [];
  const omissions = hasArchive(root)
    ? []
    : [`The copy has no archive, because ${root} has no ${ARCHIVE}. With DATABASE_URL, back up Postgres too.`];
  function visit(folder: string, parents: readonly string[]): void {
    const real = realpathSync(join(root, folder));
    if (parents.includes(real)) return;
    folders.push(folder);
    for (const name of readdirSync(real)) {
      if (NOT_COPIED.some((pattern) => pattern.test(name))) continue;
      const path = join(root, folder, name);
      const stats = statSync(path, { throwIfNoEntry: false });
      if (stats?.isFile()) {
        if (!isSecret(path, stats.size)) files.push(join(folder, name));
        else
          omissions.push(
            `The copy lacks ${path}, because it holds secrets. Back it up separately, and keep it when you restore.`,
          );
      }
      if (!stats?.isDirectory()) continue;
      if (hasArchive(path)) omissions.push(`The copy lacks the gateway in ${path}. Back it up with --data ${path}.`);
      else if (isOfValidator(path))
        omissions.push(`The copy lacks ${path}, because a validator's folder must never be backed up.`);
      else visit(join(folder, name), [...parents, real]);
    }
  }
  visit("", []);
  return { folders, files, omissions };
}

/** A key file has less than 1 KB. */
const KEY_FILE_BYTES_MAX = 16 * 1024;

/** Whether the file is a key file, a passphrase file or a file of variables, such as API_KEYS. */
function isSecret(path: string, size: number): boolean {
  const passphrases = process.env.ROUNDTABLE_PASSPHRASE_FILE;
  if (passphrases && existsSync(passphrases) && realpathSync(passphrases) === realpathSync(path)) return true;
  if (/^\.env(\.|$)|\.env$/.test(basename(path))) return true;
  return size <= KEY_FILE_BYTES_MAX && !path.endsWith(".db") && readDocument(path, KEY_FORMAT).ok;
}

/** The archive comes last: the Ethereum chains follow it, and the observers drop the bodies that it has. */
const turnOf = (file: string): number => (basename(file).startsWith("evm-") ? 0 : file === ARCHIVE ? 2 : 1);

/** A gateway replaces every file other than a database whole, so a plain copy of such a file is consistent. */
async function copy(from: string, to: string): Promise<void> {
  if (from.endsWith(".db")) snapshot(from, to);
  else await copyFile(from, to).then(() => chmod(to, FILE_MODE));
  const file = await open(to, "r+");
  await file.sync().finally(() => file.close());
}

/** A gateway locks readers out only while it opens or closes a file. */
const BUSY_MS = 5_000;

/** Reads one consistent state, including the write-ahead log, and blocks no writer. */
function snapshot(from: string, to: string): void {
  makeFile(to);
  const database = new Sqlite(from);
  try {
    database.exec(`pragma busy_timeout = ${BUSY_MS}; vacuum into '${to.replaceAll("'", "''")}'`);
  } finally {
    database.close();
  }
}
