/**
 * Gives each input line its salt, so that a repeated line is another transaction, two inputs with different first lines
 * share no transaction, and the same input always gives the same transactions. A change to the salts makes `--resume`
 * order lines again after an upgrade.
 */
import { createHash } from "node:crypto";
import { type Bytes, concatBytes } from "@/lib/base/bytes";
import type { Line } from "./lines";

export interface SaltedLine extends Line {
  readonly salt: Bytes;
  /** True for the first line that is not empty. It identifies the input (firstLine.ts). */
  readonly isFirst?: boolean;
}

/** Takes about 10 MB. Further distinct lines are counted in a temporary file. */
const LINES_IN_MEMORY_MAX = 100_000;
/** With the 6 bytes of an occurrence, this fills a salt. */
const PREFIX_BYTES = 10;
const OCCURRENCE_BYTES = 6;

/**
 * The first line's salt is the hash of the label, or empty without a label. A later line's salt is the hash of the label
 * and the first line, followed by n for the nth occurrence of that line if n > 1. A salt depends on no other line, so
 * that correcting a refused line does not make the lines after it new.
 * @param label the value of `--salt`
 */
export async function* withSalts(
  lines: AsyncIterable<Line>,
  label: string,
  inMemoryMax = LINES_IN_MEMORY_MAX,
): AsyncGenerator<SaltedLine> {
  const labelHash = sha256(label);
  const firstSalt = labelHash.subarray(0, label === "" ? 0 : PREFIX_BYTES);
  let prefix: Buffer | undefined;
  const counts = new Map<string, number>();
  let countInFile: Count | undefined;
  for await (const line of lines) {
    const key = sha256(line.bytes).toString("base64", 0, 15);
    let occurrence = (counts.get(key) ?? 0) + 1;
    if (occurrence > 1 || counts.size < inMemoryMax) counts.set(key, occurrence);
    else {
      countInFile ??= await openCounts();
      occurrence = countInFile(key);
    }
    const suffix = Buffer.alloc(occurrence === 1 ? 0 : OCCURRENCE_BYTES);
    if (occurrence > 1) suffix.writeUIntBE(occurrence, 0, OCCURRENCE_BYTES);
    yield { ...line, salt: concatBytes(prefix ?? firstSalt, suffix), isFirst: prefix === undefined && line.length > 0 };
    if (line.length > 0) prefix ??= sha256(concatBytes(labelHash, line.bytes)).subarray(0, PREFIX_BYTES);
  }
}

/** The salt that releases before 3.0.0 gave a later line. They gave the first line the salt that it has today. */
export const formerSalt = (first: SaltedLine, later: SaltedLine): Bytes =>
  concatBytes(first.salt, later.salt.subarray(PREFIX_BYTES));

const sha256 = (data: string | Uint8Array): Buffer => createHash("sha256").update(data).digest();

/** Returns how many times it has been called with this key. */
type Count = (key: string) => number;

/** SQLite's temporary file disappears with the process, even after a crash. The transaction stays open to save writes. */
async function openCounts(): Promise<Count> {
  const { default: Sqlite } = await import("libsql");
  const database = new Sqlite(":memory:");
  database.exec(`pragma temp_store = file;
    create temp table counts (key text primary key, n integer) without rowid;
    begin`);
  const count = database.prepare("insert into counts values (?, 1) on conflict do update set n = n + 1 returning n");
  return (key) => (count.get(key) as { readonly n: number }).n;
}
