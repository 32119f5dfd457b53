/** Makes a file under another name first, so that an interrupted command leaves nothing that looks complete. */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { syncFolder } from "@/lib/base/files/durable";
import { removeFileSync, renameWithRetrySync } from "@/lib/base/files/rename";
import { requireVolume } from "./dataFolder";

/** @param fill creates the file that it is given, and makes its content durable */
export async function createWhole<T>(path: string, fill: (partial: string) => Promise<T>): Promise<T> {
  const partial = `${path}.${process.pid}.partial`;
  const removePartial = () => removeWithLog(partial);
  function checkAbsent(): void {
    // A command prints an error that has a code without its stack.
    if (existsSync(path))
      throw Object.assign(new Error(`${path} already exists, and is not overwritten.`), { code: "exists" });
  }
  checkAbsent();
  requireVolume(path);
  removePartial();
  process.once("exit", removePartial);
  try {
    const result = await fill(partial);
    checkAbsent();
    // SQLite would apply the write-ahead log of a deleted database to the new one.
    removeWithLog(path);
    renameWithRetrySync(partial, path);
    await syncFolder(dirname(path));
    return result;
  } finally {
    process.off("exit", removePartial);
    removePartial();
  }
}

export function removeWithLog(path: string): void {
  for (const ending of ["", "-wal", "-shm"]) removeFileSync(path + ending);
}
