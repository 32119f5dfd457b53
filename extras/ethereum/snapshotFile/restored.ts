/**
 * An empty data folder does not say which kind of node will use it, so `snapshot restore` lays it out for a standalone
 * gateway. The other kinds move the chain from there when they start.
 */
import { existsSync, readdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { makeFolder } from "@/lib/base/files/privateFiles";
import { removeFileSync, renameWithRetrySync } from "@/lib/base/files/rename";

/**
 * Moves the chain, unless a gateway has used it or the node has its own.
 * @param from the folder of a table
 * @throws the errors of the file system
 */
export function takeRestored(from: string, to: string): void {
  const names = existsSync(from) ? readdirSync(from) : [];
  const [name = ""] = names;
  if (names.length !== 1 || !/^evm-[0-9a-f]{64}\.db$/.test(name) || existsSync(join(to, name))) return;
  makeFolder(to);
  // SQLite would apply the write-ahead log of a deleted database to this one.
  for (const ending of ["-wal", "-shm"]) removeFileSync(join(to, name + ending));
  renameWithRetrySync(join(from, name), join(to, name));
  rmdirSync(from);
}
