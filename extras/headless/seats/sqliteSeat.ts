/**
 * A seat in a SQLite file, for a validator without a browser. The file is made under another name and renamed when it is
 * complete, so a seat is created atomically (P17).
 */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { syncFolder } from "@/lib/base/files/durable";
import { makeFile } from "@/lib/base/files/privateFiles";
import { removeFile, renameWithRetry } from "@/lib/base/files/rename";
import { FIRST_MARKS, retiredIdentity } from "@/lib/validator/storage/birth";
import type { Birth } from "@/lib/validator/storage/boot";
import { unflip } from "@/lib/validator/storage/checksum";
import { type DurableOptions, type DurableStore, openDurableStore } from "@/lib/validator/storage/durable";
import type { Change, Reader } from "@/lib/validator/storage/engine";
import { only } from "@/lib/validator/storage/keys";
import { open, put } from "@/lib/validator/storage/records";
import { type Identity, StorageError } from "@/lib/validator/storage/store";
import { birthOf, type IdentityRecord, identityRecord, recordOf } from "./identityRecord";
import { type EngineOptions, explain, openSqliteEngine, type SqliteEngine } from "./sqliteEngine";
import { isWalDamaged } from "./walDamage";

export type SqliteOptions = DurableOptions & EngineOptions;

export interface SqliteStore extends DurableStore {
  /** Resolves when the file of a closed store can be opened again. */
  closed(): Promise<void>;
  /** P32: erases the key of a seat that was given away; the store stays an observer's. */
  retire(): Promise<void>;
}

/** @throws StorageError `conflict` if the file exists, `quota`, `failed` */
export async function createSqliteSeat(
  path: string,
  identity: Identity,
  options: SqliteOptions = {},
): Promise<SqliteStore> {
  if (existsSync(path)) throw new StorageError("conflict", `${path} already exists`);
  await fillNew(path, async (engine) => {
    const changes = [identityPut(recordOf(identity)), ...FIRST_MARKS];
    await engine.write(["marks"], "strict", async () => ({ changes, value: undefined }));
  });
  await renameDurably(`${path}.new`, path);
  return openSqliteSeat(path, options);
}

/** @throws StorageError `lost` if there is no seat, `blocked` while the file is open elsewhere, `quota`, `failed` */
export async function openSqliteSeat(path: string, options: SqliteOptions = {}): Promise<SqliteStore> {
  // SQLite would make a file that is missing.
  if (!existsSync(path)) throw new StorageError("lost", `there is no seat ${path}`);
  // SQLite discards a damaged log, also if the write below fails. So a file of its own keeps the fact until then.
  const notice = `${path}-damaged`;
  if (isWalDamaged(`${path}-wal`)) await createDurably(notice);
  const engine = await openSqliteEngine(path, options);
  try {
    if (existsSync(notice)) {
      await engine.write(["marks"], "strict", async () => ({ changes: [FLOOR_LOST], value: undefined }));
      await removeFile(notice);
    }
    const store = await openDurableStore(engine, await engine.read(["marks"], readBirth), options);
    return { ...store, closed: engine.closed, retire: () => retire(engine) };
  } catch (error) {
    engine.close();
    await engine.closed();
    throw error;
  }
}

/** P17: without the vote floor no vote is sent, until it is raised above all that may be missing. */
export const FLOOR_LOST: Change = { type: "remove", table: "marks", range: only("floor") };

async function readBirth(reader: Reader): Promise<Birth> {
  const guarded = await reader.get("marks", IDENTITY);
  const record = open("marks", IDENTITY, identityRecord, guarded);
  if (typeof record === "object") return birthOf(record);
  // The record has a hash of its keys, which confirms the correction of one bit.
  const bytes = guarded && unflip(`marks/${IDENTITY}`, guarded);
  const corrected = bytes && identityRecord.decode(bytes);
  const birth = corrected?.ok ? birthOf(corrected.value) : undefined;
  if (!birth?.whole) throw new StorageError("lost", "the file holds no key");
  return birth;
}

const IDENTITY = "identity";
export const identityPut = (record: IdentityRecord): Change => put("marks", IDENTITY, identityRecord, record);

function retire(engine: SqliteEngine): Promise<void> {
  return engine.write(["marks"], "strict", async (reader) => {
    const { identity } = await readBirth(reader);
    return { changes: [identityPut(recordOf(retiredIdentity(identity)))], value: undefined };
  });
}

/** Fills `<path>.new`, in place of one that an earlier attempt left, and closes it. */
export async function fillNew(path: string, fill: (engine: SqliteEngine) => Promise<void>): Promise<void> {
  for (const ending of ["", "-wal", "-journal"]) await removeFile(`${path}.new${ending}`);
  const engine = await openSqliteEngine(`${path}.new`);
  try {
    await fill(engine);
  } finally {
    engine.close();
  }
  await engine.closed();
}

async function createDurably(path: string): Promise<void> {
  try {
    makeFile(path);
    await syncFolder(dirname(path));
  } catch (error) {
    throw explain(error);
  }
}

/** The new name is on the disk when the promise resolves. */
export async function renameDurably(from: string, to: string): Promise<void> {
  await renameWithRetry(from, to);
  await syncFolder(dirname(to));
}
