/** P17: brings the database up to its journal when a seat is opened, and says whether votes are missing. */
import type { Change, Engine } from "@/lib/validator/storage/engine";
import { continueJournal, type Journal, type JournalFiles, type JournalRecord, readJournal } from "./journal";
import { isUntouched, type JournalMark, markAfter, marked, readTold, TOLD_IN, type Told } from "./mark";

export interface Recovered {
  readonly journal: Journal;
  /** The database has everything. It gets the new secret before the journal is ahead of it. */
  readonly mark: JournalMark;
}

export async function recover(database: Engine, files: JournalFiles): Promise<Recovered> {
  const told = await database.read(TOLD_IN, readTold);
  const { mark } = told;
  if (typeof mark !== "object" || !mark.ahead)
    return anew(files, { applied: 0, ahead: false, forgot: told.forgot, tip: told.tip });
  const records = readJournal(files, mark.secret, mark.applied - 1);
  const { changes, forgot } = missingFrom(told, mark, records);
  const applied = records.at(-1)?.number ?? mark.applied;
  const settled = { ...markAfter({ ...mark, tip: told.tip }, changes), forgot, applied, ahead: false };
  const tables = new Set([...changes.map(({ table }) => table), ...TOLD_IN]);
  await database.write([...tables], "strict", async () => ({ changes: marked(changes, settled), value: undefined }));
  return anew(files, settled);
}

/**
 * Starts an empty journal for a database that has everything. The files may hold records that the database never counted,
 * such as the first record of a run that crashed. With a new secret they are not read beside new records of their numbers.
 */
function anew(files: JournalFiles, mark: Omit<JournalMark, "secret">): Recovered {
  const secret = crypto.getRandomValues(new Uint32Array(1))[0] as number;
  return { journal: continueJournal(files, secret, { number: mark.applied, file: 1 }), mark: { ...mark, secret } };
}

/** What the database lacks of the journal. */
function missingFrom(
  told: Told,
  mark: JournalMark,
  records: readonly JournalRecord[],
): { readonly changes: readonly Change[]; readonly forgot: boolean } {
  const changes = records.filter(({ number }) => number > mark.applied).flatMap((record) => record.changes);
  // Whoever wrote there votes above all that is in the journal, or will. Only submissions may still be missing.
  if (!isUntouched(told, mark)) return { changes: changes.filter(isSubmission), forgot: told.forgot };
  // Release 1.0.0 may have left an empty record whose number it used again.
  const numbers = [...new Set(records.map(({ number }) => number))];
  const [first] = numbers;
  const isWhole = first !== undefined && first <= mark.applied + 1 && numbers.every((it, i) => it === first + i);
  return { changes, forgot: markAfter(mark, changes).forgot || !isWhole };
}

const isSubmission = (change: Change): boolean => change.table === "pool" && change.type === "put";
