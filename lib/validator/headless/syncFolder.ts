/** Flushes a folder, so that the names of new or renamed files in it survive a power cut. */
import * as fs from "node:fs/promises";
import { codeOf } from "./processes";

export async function syncFolder(path: string): Promise<void> {
  // Windows opens no folders, and keeps names in order by itself.
  if (process.platform === "win32") return;
  const folder = await fs.open(path, "r");
  try {
    await folder.sync();
  } catch (fault) {
    // Some network and virtual file systems cannot flush a folder.
    if (codeOf(fault) !== "EINVAL" && codeOf(fault) !== "ENOTSUP") throw fault;
  } finally {
    await folder.close();
  }
}
