/**
 * Takes over a seat from a folder of files, as earlier versions kept it, into a SQLite file. At every moment at most one
 * of the two can be opened as the seat: the folder is renamed when the copy is complete, and only then the copy gets its
 * name. An import that was cut off is done again or finished at the next start.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type IdentityRecord, identityRecord } from "@/extras/headless/seats/identityRecord";
import { FLOOR_LOST, fillNew, identityPut, renameDurably } from "@/extras/headless/seats/sqliteSeat";
import type { Bytes } from "@/lib/base/bytes";
import { syncFolder } from "@/lib/base/files/durable";
import { removeTree } from "@/lib/base/files/rename";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import { unguard } from "@/lib/validator/storage/checksum";
import type { Reader } from "@/lib/validator/storage/engine";
import { type Change, TABLES } from "@/lib/validator/storage/engine";
import { onwards } from "@/lib/validator/storage/keys";
import { heightRecord, open } from "@/lib/validator/storage/records";
import { readLog } from "./segments";

/**
 * Brings `<folder>.db` to where the seat is complete in it. Does nothing if there is no folder that holds a key. The caller
 * has the lock of the data folder.
 * @throws StorageError `blocked` while another process has the folder open, `quota`; errors of the file system
 */
export async function importFolder(folder: string): Promise<void> {
  const [file, imported] = [`${folder}.db`, `${folder}.imported`];
  if (existsSync(file)) {
    // Since an earlier start the file is the seat: the folder has no vote made since, and must not sign again.
    await removeTree(imported);
    return;
  }
  if (!existsSync(imported)) {
    const identity = readIdentity(folder);
    if (identity === undefined) return;
    await copy(folder, identity, file);
    await syncFolder(dirname(folder));
    await renameDurably(folder, imported);
  }
  if (existsSync(`${file}.new`)) await renameDurably(`${file}.new`, file);
}

/** All records as they are, damaged ones too: the store judges them. */
const copy = (folder: string, identity: IdentityRecord, file: string): Promise<void> =>
  fillNew(file, async (engine) => {
    const take = (changes: readonly Change[]): Promise<void> =>
      engine.write(TABLES, "strict", async () => ({ changes, value: undefined }));
    const whole = await readLog(join(folder, logName(folder)), logSecret(identity), take);
    await take(await engine.read(TABLES, (reader) => slotChanges(join(folder, "slots"), reader, whole)));
    await take([identityPut(identity)]);
  });

/** Undefined if the folder holds none that is readable. */
function readIdentity(folder: string): IdentityRecord | undefined {
  const path = join(folder, "identity");
  const bytes = existsSync(path) ? unguard("identity", new Uint8Array(readFileSync(path))) : undefined;
  const record = bytes && identityRecord.decode(bytes);
  return record?.ok ? record.value : undefined;
}

/** Logs with an index in pages have the second name. */
const logName = (folder: string): string => (existsSync(join(folder, "log2")) ? "log2" : "log");
const logSecret = ({ vrfSecret }: IdentityRecord): Bytes => taggedHash("rt/log/v1", vrfSecret);

// P16: the vote slots of a seat's folder. Each has a file of its own besides its record in the log, and either may be
// damaged or missing; a vote that one of them holds was perhaps sent.

/**
 * What has to change after the log was copied, for the slots to hold every vote.
 * @param folder with the files
 * @param whole false if the log has lost something: the vote floor counts as damaged then, until it is raised (P17)
 */
async function slotChanges(folder: string, reader: Reader, whole: boolean): Promise<readonly Change[]> {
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
