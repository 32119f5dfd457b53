/** Whether a gateway can store data in its folder. Each call looks again, so a report ends with its cause. */
import { accessSync, constants, existsSync, statfsSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { DiskState } from "@/lib/server/http/diskHealth";
import { isAlmostFull } from "@/lib/validator/worker/disk";
import type { ObservedTable } from "./tableRefusals";

/** @param tables their observers also know of failed writes that the free space does not explain, as under a quota */
export function diskState(folder: string, tables: readonly ObservedTable[] = []): DiskState {
  // Writes to the open files of a removed folder succeed, but are lost.
  if (tables.length > 0 && !existsSync(folder)) return "unwritable";
  const observed = tables.filter((table) => table.observer.isInRoom() && !table.failures().halted);
  const paths = [folder, ...observed.map(({ room }) => join(folder, room))];
  const error = paths.map(folderState).find((state) => state !== "ok");
  return error ?? (observed.some(lacksSpace) ? "full" : "ok");
}

/** Whether the table's observer refuses submissions for lack of space, or has stopped until there is space. */
export function lacksSpace({ observer }: ObservedTable): boolean {
  const { storageFull, mode } = observer.view();
  return storageFull || (mode.type === "stopped" && mode.code === "storage-quota") || !observer.isDurable();
}

/** Writes nothing, because any visitor can ask for a health report. */
function folderState(folder: string): DiskState {
  try {
    // A folder is created only when it is needed.
    const path = nearestExisting(resolve(folder));
    if (!statSync(path).isDirectory()) return "unwritable";
    accessSync(path, constants.W_OK | constants.X_OK);
    const { blocks, bavail, bsize, files, ffree } = statfsSync(path);
    // A file system without a limit on inodes reports 0 for both counts.
    const lacksInodes = files > 0 && ffree === 0;
    return lacksInodes || isAlmostFull((blocks - bavail) * bsize, blocks * bsize) ? "full" : "ok";
  } catch {
    return "unwritable";
  }
}

const nearestExisting = (path: string): string =>
  existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));
