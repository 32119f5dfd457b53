/**
 * Gives each input line its salt, so that a repeated line is another transaction, and the same input always gives the
 * same transactions. Never change the salts: a rerun after an upgrade would order its lines again.
 */
import { createHash } from "node:crypto";
import { type Bytes, concatBytes } from "@/lib/base/bytes";
import type { Line } from "./lines";

export interface SaltedLine extends Line {
  readonly salt: Bytes;
}

/** Takes about 10 MB. Further distinct lines are counted in a temporary file. */
const LINES_IN_MEMORY_MAX = 100_000;
/** With the 6 bytes of an occurrence, this fills a salt. */
const LABEL_BYTES = 10;
const OCCURRENCE_BYTES = 6;

/**
 * The nth occurrence of a line has the salt n, except that the first occurrence has an empty salt.
 * @param label the value of `--salt`. Unless it is empty, its hash precedes every salt.
 */
export async function* withSalts(
  lines: AsyncIterable<Line>,
  label: string,
  inMemoryMax = LINES_IN_MEMORY_MAX,
): AsyncGenerator<SaltedLine> {
  const prefix = sha256(label).subarray(0, label === "" ? 0 : LABEL_BYTES);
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
    yield { ...line, salt: concatBytes(prefix, suffix) };
  }
}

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
