/**
 * The folder of a devnet: a lock, `devnet.json`, and subfolders for the validators, the gateway and shared moments.
 * `devnet.json` is written once the table has started. A folder without that file gets a new table.
 */

import { existsSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { l1Conflict } from "@/extras/devnet/ethereum/layer1";
import { acquireLock } from "@/extras/headless/fileLock";
import { describeFileError } from "@/lib/base/fileError";
import { writeDurablySync } from "@/lib/base/files/durable";
import { FILE_MODE } from "@/lib/base/files/privateFiles";
import { removeFileSync, removeTreeSync } from "@/lib/base/files/rename";
import { OWNED_FOLDER_VARIABLE } from "@/lib/base/owned";
import { err, ok, type Result } from "@/lib/base/result";
import { makeDataFolder } from "@/lib/cli/dataFolder";
import { StorageError } from "@/lib/validator/storage/store";
import { type KeptTable, keptText, readKept } from "./keptTable";
import type { CommandOptions } from "./options";

export interface DevnetFolder {
  readonly path: string;
  readonly isTemporary: boolean;
  /** The table to resume; null if there is none. */
  readonly kept: KeptTable | null;
  keep(table: KeptTable): void;
  /** Unlocks the folder, and deletes it if it is temporary. */
  close(): Promise<void>;
}

const FILE = "devnet.json";
const ELSEWHERE = "Choose another folder with --data.";

export const validatorFolder = (root: string, index: number): string => join(root, "validators", String(index));

/** Resolves to an error message if the folder cannot be used, or if its table contradicts the command line. */
export async function openDevnetFolder(options: CommandOptions): Promise<Result<DevnetFolder, string>> {
  try {
    return await open(options);
  } catch (error) {
    const shown = options.folder ?? tmpdir();
    if (error instanceof StorageError && error.code === "blocked")
      return err(
        `${shown} is in use by another devnet: ${error.message.replace(/^blocked: /, "")}. Stop that process first. A different devnet needs its own --data.`,
      );
    return err(`The folder ${shown} cannot be used: ${describeFileError(error)}. ${ELSEWHERE}`);
  }
}

async function open(options: CommandOptions): Promise<Result<DevnetFolder, string>> {
  const isTemporary = options.folder === null;
  const owned = process.env[OWNED_FOLDER_VARIABLE] || undefined;
  const path = resolve(options.folder ?? owned ?? mkdtempSync(join(tmpdir(), "roundtable-devnet-")));
  makeDataFolder(path);
  const lock = await acquireLock(join(path, "devnet.lock"));
  const file = join(path, FILE);
  const kept = existsSync(file) ? readResumed(path, options) : ok(null);
  if (!kept.ok) {
    await lock.release();
    return kept;
  }
  const keep = (table: KeptTable): void => writeDurablySync(file, keptText(table), FILE_MODE);
  if (kept.value !== null) forgetPeers(path);
  return ok({
    path,
    isTemporary,
    kept: kept.value,
    keep,
    async close() {
      await lock.release();
      const temporary = isTemporary ? path : owned;
      // In Bun, `bytesRead` stays 0.
      const isRestarting = owned !== undefined && process.stdin.readableDidRead;
      if (temporary !== undefined && !isRestarting) removeTreeSync(temporary);
    },
  });
}

/**
 * Copies of a folder have the same keys, so with the remembered ports they would link with each other and share one chain. A
 * devnet's nodes need no remembered address, because their server always runs.
 */
function forgetPeers(root: string): void {
  for (const nodes of [join(root, "validators"), join(root, "gateway")].filter((path) => existsSync(path)))
    for (const node of readdirSync(nodes, { withFileTypes: true }))
      if (node.isDirectory()) removeFileSync(join(nodes, node.name, "peers.json"));
}

function readResumed(path: string, options: CommandOptions): Result<KeptTable, string> {
  const kept = readKept(readFileSync(join(path, FILE)));
  if (!kept.ok) return err(`${join(path, FILE)} cannot be read: ${kept.error}. ${ELSEWHERE}`);
  const table = kept.value;
  const other = options.given.find(({ field }) => options[field] !== table[field]);
  if (other !== undefined) {
    const { option, field } = other;
    const made = table[field] === undefined ? "without that option" : `with --${option} ${table[field]}`;
    return err(
      `Got --${option} ${options[field]}, but the table in ${path} was made ${made}. Omit the option to resume that table, or choose another folder with --data.`,
    );
  }
  if (options.evm && !table.evm)
    return err(`Got --evm, but the table in ${path} was made without that option. ${ELSEWHERE}`);
  const conflict = l1Conflict(options, table);
  if (conflict !== undefined)
    return err(`The table in ${path} ${conflict}. For a new table, choose another folder with --data.`);
  const lost = Array.from({ length: table.seats }, (_, at) => validatorFolder(path, at)).find((it) => !existsSync(it));
  return lost === undefined ? kept : err(`The table cannot be resumed, because ${lost} is missing. ${ELSEWHERE}`);
}
