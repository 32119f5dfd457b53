/**
 * A journal: changes that are on the disk before the database has them. A record is written in place and flushed, which
 * takes a third of the time of the smallest durable transaction of IndexedDB, and no other process.
 *
 * There are two files. Records are numbered from one file to the other, and go to the end of one until the database has
 * all of the other; that one is then written again from its beginning. What it held before stays behind the new records,
 * with lower numbers. A record is: the length of its changes (32 bits), its number (64 bits), a CRC-32 of these two, the
 * changes, and a CRC-32 of all that; the next begins at a multiple of 64 bytes.
 */
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import {
  bytesUpTo,
  listUpTo,
  literal,
  mapped,
  type Part,
  struct,
  textUpTo,
  u8,
  union,
} from "@/lib/protocol/chain/codec";
import { packed, unpack } from "@/lib/protocol/chain/packing";
import { crc32 } from "@/lib/validator/storage/checksum";
import { type Change, type Put, type Removal, TABLES, type TableName } from "@/lib/validator/storage/engine";
import type { KeyRange } from "@/lib/validator/storage/keys";
import { StorageError } from "@/lib/validator/storage/store";

/** What a journal needs of a FileSystemSyncAccessHandle. */
export interface JournalFile {
  getSize(): number;
  read(into: Uint8Array<ArrayBuffer>, options: { readonly at: number }): number;
  write(bytes: Uint8Array<ArrayBuffer>, options: { readonly at: number }): number;
  flush(): void;
  close(): void;
}

export type JournalFiles = readonly [JournalFile, JournalFile];

/** More than the largest block. */
export const RECORD_BYTES_MAX = 2 ** 23;
const CHANGES_MAX = 2 ** 16;
const KEY_BYTES_MAX = 1_024;

const NUMBER_AT = 4;
const HEADER_SUM_AT = 12;
const HEADER_BYTES = 16;
const SUM_BYTES = 4;
/** Behind a damaged record the next one is looked for in these steps. */
const STEP_BYTES = 64;

export interface JournalRecord {
  readonly number: number;
  readonly changes: readonly Change[];
  /** Which of the two it is in. */
  readonly file: number;
}

export interface Journal {
  /** The number of the last record. */
  last(): number;
  /** The changes are durable when this returns. @throws StorageError `quota`, `failed` */
  append(changes: readonly Change[]): void;
  /** To be called when the database has all that was in the journal at some moment since the last call. */
  turn(): void;
  /** Bytes since the last turn. */
  size(): number;
  close(): void;
}

/**
 * Goes on after a record that the database has, and all before it.
 * @param secret the sums begin with it. Records hold what others have written, and nobody who does not know the secret
 * can write something that passes for a record.
 */
export function continueJournal(
  files: JournalFiles,
  secret: number,
  newest: Pick<JournalRecord, "number" | "file">,
): Journal {
  let last = newest.number;
  // The newest record stays for now: it shows that nothing is missing.
  let current = 1 - newest.file;
  let at = 0;
  return {
    last: () => last,
    append(changes) {
      const bytes = recordOf(last + 1, secret, changes);
      store(files[current] as JournalFile, bytes, at);
      last++;
      at += bytes.length;
    },
    turn() {
      // All of the other file is older than what is in this one.
      if (at === 0) return;
      current = 1 - current;
      at = 0;
    },
    size: () => at,
    close() {
      for (const file of files) file.close();
    },
  };
}

type Readable = Pick<JournalFile, "getSize" | "read">;

/** All records above `after` that are whole, in the order of their numbers. */
export function readJournal(files: readonly Readable[], secret: number, after: number): readonly JournalRecord[] {
  const found = files.flatMap((file, i) => readFile(file, i, secret, after));
  return found.toSorted((a, b) => a.number - b.number);
}

function readFile(file: Readable, index: number, secret: number, after: number): JournalRecord[] {
  const bytes = new Uint8Array(file.getSize());
  file.read(bytes, { at: 0 });
  const found: JournalRecord[] = [];
  for (let at = 0; at + HEADER_BYTES + SUM_BYTES <= bytes.length; ) {
    const record = readRecord(bytes.subarray(at), secret);
    if (record !== undefined && record.number > after)
      found.push({ number: record.number, changes: record.changes, file: index });
    at += record?.length ?? STEP_BYTES;
  }
  return found;
}

function readRecord(bytes: Bytes, secret: number) {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  // Without this sum, others' bytes could name great lengths all over the file, each to be summed up in vain.
  if (view.getUint32(HEADER_SUM_AT) !== crc32(bytes.subarray(0, HEADER_SUM_AT), secret)) return undefined;
  const end = HEADER_BYTES + view.getUint32(0);
  if (end + SUM_BYTES > bytes.length || view.getUint32(end) !== crc32(bytes.subarray(0, end), secret)) return undefined;
  const number = Number(view.getBigUint64(NUMBER_AT));
  return { number, changes: unpack(changesPart, bytes.subarray(HEADER_BYTES, end)), length: stepped(end + SUM_BYTES) };
}

function recordOf(number: number, secret: number, changes: readonly Change[]): Bytes {
  return packed(changesPart, changes, (packedChanges) => {
    const end = HEADER_BYTES + packedChanges.length;
    const bytes = new Uint8Array(stepped(end + SUM_BYTES));
    const view = new DataView(bytes.buffer);
    view.setUint32(0, packedChanges.length);
    view.setBigUint64(NUMBER_AT, BigInt(number));
    view.setUint32(HEADER_SUM_AT, crc32(bytes.subarray(0, HEADER_SUM_AT), secret));
    bytes.set(packedChanges, HEADER_BYTES);
    view.setUint32(end, crc32(bytes.subarray(0, end), secret));
    return bytes;
  });
}

const stepped = (length: number): number => STEP_BYTES * Math.ceil(length / STEP_BYTES);

function store(file: JournalFile, bytes: Bytes, at: number): void {
  let written: number;
  try {
    written = file.write(bytes, { at });
    if (written === bytes.length) file.flush();
  } catch (cause) {
    const isFull = cause instanceof DOMException && cause.name === "QuotaExceededError";
    throw new StorageError(isFull ? "quota" : "failed", `the journal cannot be written: ${String(cause)}`, { cause });
  }
  // In a private window, Chromium reports a full disk as an error code of almost 2³², in place of the count.
  if (written !== bytes.length) throw new StorageError("quota", "the disk is full");
}

const tablePart: Part<TableName> = mapped(
  u8,
  (index) => present(TABLES[index], "a table"),
  (table) => TABLES.indexOf(table),
);
const keyPart = textUpTo(KEY_BYTES_MAX);
const changesPart = listUpTo(
  CHANGES_MAX,
  union<Change>({
    put: [0, struct<Put>({ type: literal("put"), table: tablePart, key: keyPart, value: bytesUpTo(RECORD_BYTES_MAX) })],
    remove: [
      1,
      struct<Removal>({
        type: literal("remove"),
        table: tablePart,
        range: struct<KeyRange>({ from: keyPart, until: keyPart }),
      }),
    ],
  }),
);
