/**
 * Copies a gateway's data folder, also while the gateway runs. The copy is a data folder itself. It includes the observers'
 * stores, because an observer with an empty store may join at an anchor above the archive's last block.
 */

import { randomUUID } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { open, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import Sqlite from "libsql";
import { describeFileError } from "@/lib/base/fileError";
import { syncFolder } from "@/lib/base/files/durable";
import { ignoreFolder } from "@/lib/base/files/gitIgnore";
import { FILE_MODE, makeFile, makeFolder } from "@/lib/base/files/privateFiles";
import { renameWithRetry } from "@/lib/base/files/rename";
import { err, ok, type Result } from "@/lib/base/result";
import { STORE_FILE } from "./releaseReserve";
import { tablesIn } from "./tableFolder";

/** The files of a table's folder that are replaced whole, so that a plain copy is consistent. */
const NOTES = ["sealed", "halted", "memory.json", "peers.json"];
/** A gateway locks readers out only while it opens or closes a file. */
const BUSY_MS = 5_000;

/**
 * Resolves to the names of the tables in the copy. The copy gets its name only when it is complete and on the disk.
 * @param target a folder that does not exist yet
 */
export async function backUp(folder: string, target: string): Promise<Result<readonly string[], string>> {
  if (existsSync(target)) return err(`${target} already exists, and is not overwritten`);
  const draft = `${resolve(target)}.${randomUUID()}.partial`;
  let current = folder;
  try {
    const tables = tablesIn(folder).filter((name) => isOfGateway(join(folder, name)));
    if (tables.length === 0) return err(notOfGateway(folder));
    current = target;
    for (const name of tables) makeFolder(join(draft, name));
    ignoreFolder(draft);
    for (const file of filesOf(folder, tables)) {
      current = file;
      await copy(join(folder, file), join(draft, file));
    }
    current = target;
    for (const name of [...tables, ""]) await syncFolder(join(draft, name));
    await renameWithRetry(draft, target);
    await syncFolder(dirname(draft));
    return ok(tables);
  } catch (error) {
    // The first fault is the one to report.
    await rm(draft, { recursive: true, force: true }).catch(() => undefined);
    return err(`${current}: ${describeFileError(error)}`);
  }
}

/**
 * A validator's folder, which holds votes, can have a table's name too. Only a gateway writes the note `sealed`, but not
 * in release 1.0.0. A validator of any release writes `memory.json` before it votes.
 */
function isOfGateway(table: string): boolean {
  const has = (name: string): boolean => existsSync(join(table, name));
  return has("sealed") || !(has("memory.json") || has("binding.json"));
}

/** What a copy of the folder lacks, as sentences. */
export const omissionsOf = (folder: string): readonly string[] => [
  ...(existsSync(join(folder, "archive.db"))
    ? []
    : [`The copy has no archive, because ${folder} has no archive.db. With DATABASE_URL, back up Postgres too.`]),
  ...innerGateways(folder).map((path) => `The copy lacks the gateway in ${path}. Back it up with --data ${path}.`),
];

/** A web server's gateway uses a folder inside the default one, and its name depends on the release that made it. */
const innerGateways = (folder: string): readonly string[] =>
  readdirSync(folder)
    .map((name) => join(folder, name))
    .filter((path) => existsSync(join(path, "archive.db")));

function notOfGateway(folder: string): string {
  const inner = innerGateways(folder);
  const hint =
    inner.length > 0
      ? `Add ${inner.map((path) => `--data ${path}`).join(" or ")}`
      : "The web server's gateway uses a folder inside .data/gateway";
  return `${folder} holds no table of a gateway. ${hint}. A validator's folder must never be backed up`;
}

/** The archive comes last: the Ethereum chains follow it, and the observers drop the bodies that it has. */
function filesOf(folder: string, tables: readonly string[]): readonly string[] {
  const inTables = (isWanted: (name: string) => boolean): string[] =>
    tables.flatMap((table) =>
      readdirSync(join(folder, table))
        .filter(isWanted)
        .map((name) => join(table, name)),
    );
  return [
    ...inTables((name) => /^evm-\w+\.db$/.test(name)),
    ...inTables((name) => STORE_FILE.test(name) || NOTES.includes(name)),
    ...["archive.db"].filter((name) => existsSync(join(folder, name))),
  ];
}

async function copy(from: string, to: string): Promise<void> {
  if (from.endsWith(".db")) snapshot(from, to);
  else await writeFile(to, await readFile(from), { mode: FILE_MODE });
  const file = await open(to, "r+");
  await file.sync().finally(() => file.close());
}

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
