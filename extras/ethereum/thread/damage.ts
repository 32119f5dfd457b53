/** Replaces a chain's damaged or outdated file. The archive yields all of its content again, except the pool's rows. */
import { existsSync, statSync } from "node:fs";
import type { Change } from "@/extras/ethereum/chain/types";
import { Damage } from "@/extras/ethereum/engine/damage";
import type { Engine } from "@/extras/ethereum/engine/types";
import { rescuePool } from "@/extras/ethereum/host/rescuePool";
import { removeFileSync, renameWithRetrySync } from "@/lib/base/files/rename";
import { openChainFile } from "./chainFile";

/**
 * Renames the file to `<file>.damaged`, in place of an earlier such file.
 * @returns the changes that give a new file the pending transactions that are still readable
 */
export function setAside(file: string, engine: Engine): readonly Change[] {
  const aside = `${file}.damaged`;
  if (!existsSync(file)) return [];
  // The database comes last, so that a new file never meets the old write-ahead log.
  for (const ending of ["-shm", "-wal", ""]) {
    removeFileSync(aside + ending);
    if (existsSync(file + ending)) renameWithRetrySync(file + ending, aside + ending);
  }
  return rescuePool(() => openChainFile(aside), engine);
}

/**
 * SQLite reads the missing end of a page as zeros, so only a later read of that page would find the damage. A write-ahead log
 * may hold the whole page, after a crash during a checkpoint.
 * @throws Damage
 */
export function checkLength(file: string): void {
  const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (sizeOf(file) % PAGE_BYTES !== 0 && sizeOf(`${file}-wal`) === 0)
    throw new Damage("the file of the Ethereum chain is damaged: it ends within a page");
}

const PAGE_BYTES = 4_096;
