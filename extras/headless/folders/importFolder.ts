/**
 * Takes over a seat from a folder of files, as earlier versions kept it, into a SQLite file. At every moment at most one
 * of the two can be opened as the seat: the folder is renamed when the copy is complete, and only then the copy gets its
 * name. An import that was cut off is done again or finished at the next start.
 */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type IdentityRecord, identityRecord } from "@/extras/headless/seats/identityRecord";
import { fillNew, identityPut, renameDurably } from "@/extras/headless/seats/sqliteSeat";
import type { Bytes } from "@/lib/base/bytes";
import { syncFolder } from "@/lib/base/files/durable";
import { removeTree } from "@/lib/base/files/rename";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import { unguard } from "@/lib/validator/storage/checksum";
import { type Change, TABLES } from "@/lib/validator/storage/engine";
import { readLog } from "./segments";
import { slotChanges } from "./slots";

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
