/**
 * The journal mark is the database record that says how far the database has caught up with the journal (the
 * write-ahead log).
 *
 * A validator may open the database without the journal, for example in a browser without file access. It then lacks
 * any votes that are only in the journal. Two values named `forgot` deal with missing votes (P17):
 * - The database flag `forgot` is a precaution. It is set whenever the journal may hold newer changes than the
 *   database. A validator that runs without the journal sees the flag, waits until voting is safe, and then clears the
 *   flag.
 * - The field `JournalMark.forgot` is for a validator that has the journal. It says whether votes may be missing even
 *   after the journal is replayed.
 */
import { codec, flag, struct, u32, u64 } from "@/lib/protocol/chain/codec";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Change, Reader, TableName } from "@/lib/validator/storage/engine";
import { EVERYTHING, numberOf, only } from "@/lib/validator/storage/keys";
import { readForgot } from "@/lib/validator/storage/readSet";
import { flagRecord, open, put } from "@/lib/validator/storage/records";

export interface JournalMark {
  /** The random seed of the journal's checksums. It keeps clients from forging records (`continueJournal` in journal.ts). */
  readonly secret: number;
  /** A journal record number. The database has the changes of this record and of all earlier records. */
  readonly applied: number;
  /** True if the journal may hold records after `applied`. */
  readonly ahead: boolean;
  /** P17: true if this validator's votes may be missing even after the journal is replayed. */
  readonly forgot: boolean;
  /** The height of the last block in the database. */
  readonly tip: Height;
}

const KEY = "journal";
const record = codec(
  "journal mark",
  struct<JournalMark>({ secret: u32, applied: u64, ahead: flag, forgot: flag, tip: u64 }),
);

export interface Told {
  /** The stored journal mark, or undefined if the database never had a journal. */
  readonly mark: JournalMark | "damaged" | undefined;
  readonly forgot: boolean;
  readonly tip: Height;
}

export const TOLD_IN: readonly TableName[] = ["marks", "blocks"];

export async function readTold(reader: Reader): Promise<Told> {
  const [mark, forgot, last] = await Promise.all([
    reader.get("marks", KEY),
    readForgot(reader),
    reader.lastKey("blocks", EVERYTHING),
  ]);
  return { mark: open("marks", KEY, record, mark), forgot, tip: last === undefined ? 0 : numberOf(last) };
}

/**
 * True if the database's tip and its flag `forgot` still match `mark`. A mismatch shows that a validator has used the
 * database without the journal. Such a validator never updates `mark`, but it appends blocks, and it clears the flag
 * before it votes.
 */
export const isUntouched = ({ forgot, tip }: Told, mark: JournalMark): boolean =>
  forgot === isSaidForgotten(mark) && tip === mark.tip;

/** Returns `mark` with its fields `forgot` and `tip` updated to match the database after these changes. */
export function markAfter(mark: JournalMark, changes: readonly Change[]): JournalMark {
  let { forgot, tip } = mark;
  for (const change of changes) {
    if (isForgot(change)) forgot = change.type === "put";
    else if (change.type === "put" && change.table === "blocks") tip = Math.max(tip, numberOf(change.key));
  }
  return { ...mark, forgot, tip };
}

/**
 * Returns `changes` plus two more: one stores `mark`, and the other sets or clears the database flag `forgot`. The flag
 * is set if `mark.ahead` or `mark.forgot` is true, because the database may then lack some votes. A validator that
 * opens the database without the journal relies on the flag to learn this.
 */
export const marked = (changes: readonly Change[], mark: JournalMark): readonly Change[] => [
  ...changes.filter((change) => !isForgot(change)),
  isSaidForgotten(mark)
    ? put("marks", "forgot", flagRecord, true)
    : { type: "remove", table: "marks", range: only("forgot") },
  put("marks", KEY, record, mark),
];

const isSaidForgotten = ({ ahead, forgot }: JournalMark): boolean => ahead || forgot;

const isForgot = (change: Change): boolean =>
  change.table === "marks" && (change.type === "put" ? change.key : change.range.from) === "forgot";
