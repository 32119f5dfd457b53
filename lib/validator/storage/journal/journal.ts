/**
 * The journal is a write-ahead log that makes changes durable before they reach the database. Each write adds a record
 * to a file, and flushes the file. That takes a third of the time of the smallest durable IndexedDB transaction, and
 * involves no other process.
 *
 * The journal alternates between two files, with one sequence of record numbers for both. It appends to one file until
 * all records of the other file have reached the database. It then switches, and overwrites the other file from the
 * beginning. A file is never truncated, so its new records may be followed by old records with lower numbers.
 *
 * A record consists of the length of its changes (32 bits), its number (64 bits), a CRC-32 of these two, the changes,
 * and a CRC-32 of all of the above. The next record begins at a multiple of 64 bytes.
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

/** The methods of a FileSystemSyncAccessHandle that the journal uses. */
export interface JournalFile {
  getSize(): number;
  read(into: Uint8Array<ArrayBuffer>, options: { readonly at: number }): number;
  write(bytes: Uint8Array<ArrayBuffer>, options: { readonly at: number }): number;
  flush(): void;
  close(): void;
}

export type JournalFiles = readonly [JournalFile, JournalFile];

/** The size limit of a record, which is more than the largest block. */
export const RECORD_BYTES_MAX = 2 ** 23;
const CHANGES_MAX = 2 ** 16;
const KEY_BYTES_MAX = 1_024;

const NUMBER_AT = 4;
const HEADER_SUM_AT = 12;
const HEADER_BYTES = 16;
const SUM_BYTES = 4;
/** The alignment of records. After a damaged record, the reader searches for the next record in steps of this size. */
const STEP_BYTES = 64;

export interface JournalRecord {
  readonly number: number;
  readonly changes: readonly Change[];
  /** The index of the file that holds the record, 0 or 1. */
  readonly file: number;
}

export interface Journal {
  /** The number of the last record. */
  last(): number;
  /** Appends a record, which is durable when the call returns. @throws StorageError `quota`, `failed` */
  append(changes: readonly Change[]): void;
  /**
   * Switches to the journal's other file. The next records overwrite that file from its beginning, so all of its old
   * records must already be in the database. To be sure of that, call `turn` only after writing the journal's pending
   * changes to the database.
   */
  turn(): void;
  /** The number of bytes appended to the current file, that is, since `turn` last switched files. */
  size(): number;
  close(): void;
}

/**
 * Opens the journal for appending. New records are numbered from `newest.number + 1`. The database must already have
 * the changes of all records up to and including `newest`.
 * @param secret the seed of the records' checksums. It prevents forged records. A record contains bytes that peers and
 *   clients choose, such as transactions. An attacker who could compute the checksums could embed a fake record in
 *   those bytes, and recovery might replay it.
 */
export function continueJournal(
  files: JournalFiles,
  secret: number,
  newest: Pick<JournalRecord, "number" | "file">,
): Journal {
  let last = newest.number;
  // Start in the file that does not hold the newest record, so that this record survives a crash. If recovery found no
  // readable record, it would have to assume that records were lost.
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
      // If the current file has no new record yet, do not switch. The newest record is still in the other file, and
      // would be overwritten.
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

/** Returns all undamaged records with a number above `after`, in ascending order. */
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
  // Verify the header's checksum before using the length in the header. After a damaged record, the reader tries every
  // 64th byte as a header, including bytes that a client chose. Each fake header could otherwise claim a huge length,
  // and make the reader checksum that many bytes.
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
  // In a private window, Chromium reports a full disk by returning an error code near 2³² instead of the byte count.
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
