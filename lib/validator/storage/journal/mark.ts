/**
 * What the database says of the journal beside it. Whoever opens the database without its journal, as a browser without
 * file access does, may lack the newest votes. The mark `forgot` tells them so (P17): they vote again once that is safe, and clear it. So
 * it is set as long as the journal may be ahead of the database, and what this seat has really forgotten is said here.
 */
import { codec, flag, struct, u32, u64 } from "@/lib/protocol/chain/codec";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Change, Reader, TableName } from "@/lib/validator/storage/engine";
import { EVERYTHING, numberOf, only } from "@/lib/validator/storage/keys";
import { readForgot } from "@/lib/validator/storage/readSet";
import { flagRecord, open, put } from "@/lib/validator/storage/records";

export interface JournalMark {
  /** See journal.ts. */
  readonly secret: number;
  /** The database has all records up to this one. */
  readonly applied: number;
  /** There may be later ones. */
  readonly ahead: boolean;
  /** P17: own votes may be missing, with the journal too. */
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
  /** Undefined if there was never a journal. */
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

/** Whether nobody has written blocks to the database, or begun to vote again, without the journal. */
export const isUntouched = ({ forgot, tip }: Told, mark: JournalMark): boolean =>
  forgot === isSaidForgotten(mark) && tip === mark.tip;

/** The mark once the database has these changes too. */
export function markAfter(mark: JournalMark, changes: readonly Change[]): JournalMark {
  let { forgot, tip } = mark;
  for (const change of changes) {
    if (isForgot(change)) forgot = change.type === "put";
    else if (change.type === "put" && change.table === "blocks") tip = Math.max(tip, numberOf(change.key));
  }
  return { ...mark, forgot, tip };
}

/** The changes as the database gets them, with the mark. */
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
