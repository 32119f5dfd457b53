/** Replaces a chain's damaged or outdated file. The archive yields all of its content again, except the pool's rows. */
import { existsSync, statSync } from "node:fs";
import { NUMBER } from "@/extras/ethereum/chain/records";
import type { Change } from "@/extras/ethereum/chain/types";
import { Damage } from "@/extras/ethereum/engine/damage";
import type { Engine } from "@/extras/ethereum/engine/types";
import { salvage } from "@/extras/ethereum/host/sqlStorage";
import { entriesInRow, poolRow } from "@/extras/ethereum/rpc/poolRows";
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
  const changes: Change[] = [];
  attempt(() => {
    const database = openChainFile(aside);
    attempt(() => {
      for (const row of salvage(database, "pending"))
        attempt(() => {
          const whole = entriesInRow(...row).filter(({ raw, hash, from }) => {
            const signed = engine.recover(raw);
            return signed?.hash === hash && signed.from === from;
          });
          changes.push(poolRow(NUMBER.encode(changes.length + 1), whole));
        });
    });
    database.close();
  });
  return changes;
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

function attempt(read: () => void): void {
  try {
    read();
  } catch {
    // This part of the file is lost. The host has already reported the damage.
  }
}
