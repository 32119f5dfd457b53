/**
 * A seat in a SQLite file, for a validator without a browser. The file is made under another name and renamed when it is
 * complete, so a seat is created atomically (P17).
 */
import { closeSync, existsSync, fstatSync, openSync, readSync } from "node:fs";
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

// P17: notices a damaged write-ahead log. SQLite ends recovery at the first damaged frame, because a crash leaves one
// where it tore the last transaction. But if another transaction follows the torn one, the disk had it whole once, and
// votes may be missing. Format: https://sqlite.org/fileformat2.html#the_write_ahead_log

const HEAD_BYTES = 32;
const FRAME_HEAD_BYTES = 24;
/** The last bit of the magic number says in which byte order checksums are. */
const MAGIC = 0x377f0682;

/** @param path of the log of a file that is not open */
export function isWalDamaged(path: string): boolean {
  if (!existsSync(path)) return false;
  const file = openSync(path, "r");
  try {
    return isDamaged(file);
  } finally {
    closeSync(file);
  }
}

/** Reads one frame at a time, because a kill during a rewrite (freePages.ts) leaves a log as large as all the records. */
function isDamaged(file: number): boolean {
  const { size } = fstatSync(file);
  if (size <= HEAD_BYTES) return false;
  const head = Buffer.alloc(HEAD_BYTES);
  readSync(file, head, { position: 0 });
  const sum = checksum((head.readUInt32BE(0) & 1) === 1);
  let before: Sum = sum([0, 0], head.subarray(0, 24));
  const isHeadWhole = before[0] === head.readUInt32BE(24) && before[1] === head.readUInt32BE(28);
  // The head is flushed before the first frame is written. SQLite ignores the whole log if its head is damaged.
  if ((head.readUInt32BE(0) & ~1) >>> 0 !== MAGIC || !isHeadWhole) return true;
  const salts = head.subarray(16, 24);
  const frame = Buffer.alloc(FRAME_HEAD_BYTES + head.readUInt32BE(8));
  let isTorn = false;
  let hasEnded = false;
  for (let at = HEAD_BYTES; at + frame.length <= size; at += frame.length) {
    readSync(file, frame, { position: at });
    // Frames with other salts are left from before the log was begun anew, or damaged: then later frames tell.
    if (!frame.subarray(8, 16).equals(salts)) {
      isTorn = true;
      continue;
    }
    if (hasEnded) return true;
    if (!isTorn) {
      before = sum(sum(before, frame.subarray(0, 8)), frame.subarray(FRAME_HEAD_BYTES));
      isTorn = before[0] !== frame.readUInt32BE(16) || before[1] !== frame.readUInt32BE(20);
    }
    // The last frame of a transaction says how large the file is after it.
    hasEnded = isTorn && frame.readUInt32BE(4) !== 0;
  }
  return false;
}

type Sum = readonly [number, number];

const checksum =
  (isBigEndian: boolean) =>
  ([first, second]: Sum, bytes: Buffer): Sum => {
    let [a, b] = [first, second];
    for (let at = 0; at < bytes.length; at += 8) {
      a = (a + (isBigEndian ? bytes.readUInt32BE(at) : bytes.readUInt32LE(at)) + b) >>> 0;
      b = (b + (isBigEndian ? bytes.readUInt32BE(at + 4) : bytes.readUInt32LE(at + 4)) + a) >>> 0;
    }
    return [a, b];
  };
