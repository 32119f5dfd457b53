/**
 * P16: the vote slots of a seat's folder. Each has a file of its own besides its record in the log, and either may be
 * damaged or missing; a vote that one of them holds was perhaps sent.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { FLOOR_LOST } from "@/extras/headless/seats/sqliteSeat";
import type { Bytes } from "@/lib/base/bytes";
import { unguard } from "@/lib/validator/storage/checksum";
import type { Change, Reader } from "@/lib/validator/storage/engine";
import { onwards } from "@/lib/validator/storage/keys";
import { heightRecord, open } from "@/lib/validator/storage/records";

/**
 * What has to change after the log was copied, for the slots to hold every vote.
 * @param folder with the files
 * @param whole false if the log has lost something: the vote floor counts as damaged then, until it is raised (P17)
 */
export async function slotChanges(folder: string, reader: Reader, whole: boolean): Promise<readonly Change[]> {
  const floor = open("marks", "floor", heightRecord, await reader.get("marks", "floor"));
  const counting = onwards(typeof floor === "number" ? floor : 0);
  const logged = new Map((await reader.entries("slots", counting)).map(({ key, value }) => [key, value]));
  const changes: Change[] = [];
  let isComplete = whole;
  for (const name of readdirSync(folder)) {
    const key = name.replaceAll("-", "/");
    if (key < counting.from) continue;
    const value = new Uint8Array(readFileSync(join(folder, name)));
    const inLog = logged.get(key);
    isComplete &&= inLog !== undefined;
    // An intact file wins: if the two differ, another process voted.
    if (inLog === undefined || isIntact(key, value)) changes.push({ type: "put", table: "slots", key, value });
  }
  if (!isComplete) changes.push(FLOOR_LOST);
  return changes;
}

const isIntact = (key: string, value: Bytes): boolean => unguard(`slots/${key}`, value) !== undefined;
