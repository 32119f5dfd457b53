/**
 * The journal, a write-ahead log that makes changes durable before the database has them. A record is written in place
 * and flushed. That takes a third of the time of the smallest durable IndexedDB transaction, and involves no other
 * process.
 *
 * The journal has two files, and record numbers continue from one file to the other. Records are appended to one file
 * until the database has everything in the other file, which is then overwritten from its beginning. Leftover old
 * records stay after the new records, and have lower numbers.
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
   * Switches to the other file, so that the next records overwrite it from its beginning. The database must already
   * have every record in that other file. This holds if the database has caught up with the journal at least once since
   * the last `turn`.
   */
  turn(): void;
  /** The number of bytes appended to the current file, that is, since `turn` last switched files. */
  size(): number;
  close(): void;
}

/**
 * Returns a journal whose first new record follows the record `newest`. The database must already have the changes of
 * `newest` and of all earlier records.
 * @param secret the initial value of the checksums. Peers and clients choose some of the bytes inside a record. Without
 *   the secret, an attacker could craft those bytes so that recovery takes them for a record of their own.
 */
export function continueJournal(
  files: JournalFiles,
  secret: number,
  newest: Pick<JournalRecord, "number" | "file">,
): Journal {
  let last = newest.number;
  // Start writing in the file that does not hold the record `newest`, so that this record is not overwritten yet.
  // Recovery detects lost records by gaps in the record numbers, so at least one record must survive to count from.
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
  // Verify the header's checksum before using the length in the header. After a damaged record, the search for the next
  // record also tries offsets inside records, where a client may have planted fake headers. Without this check, each
  // fake header could name a huge length, and force a checksum computation over that many bytes.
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
