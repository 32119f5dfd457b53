/**
 * An engine with a journal (journal.ts) in front of its database. A small write is durable once the journal has it, and lies
 * in memory until the database gets it, together with many others. What votes depend on is in memory as a whole, so that a
 * vote waits for the journal alone. Nobody else may write to the database meanwhile.
 */
import { createSerialQueue } from "@/lib/base/serialQueue";
import type { Change, Engine, Reader, TableName } from "@/lib/validator/storage/engine";
import { EVERYTHING, only } from "@/lib/validator/storage/keys";
import { flagRecord, put } from "@/lib/validator/storage/records";
import { StorageError } from "@/lib/validator/storage/store";
import {
  continueJournal,
  type Journal,
  type JournalFiles,
  type JournalRecord,
  RECORD_BYTES_MAX,
  readJournal,
} from "./journal";
import type { Told } from "./mark";
import { isUntouched, type JournalMark, markAfter, marked, readTold, TOLD_IN } from "./mark";
import { createPatch, type Patch } from "./patch";

/** How long changes wait for others before the database gets them. */
const MOVE_AFTER_MS = 2_000;
/** While changes keep coming, they wait up to this many times as long, because each move is a durable transaction. */
const BUSY_WAITS = 4;
/** A journal that has fewer new records after a wait is not busy. A block takes about three. */
const BUSY_RECORDS = 6;
/** Changes also move at 1 to 2 MiB. The size is random, because the journals of all validators grow at the same pace. */
const drawMoveBytes = (): number => 2 ** 20 * (1 + Math.random());
/** A journal of this size waits for the database. */
const JOURNAL_BYTES_MAX = 2 ** 24;

/** A database that tells when its connection is closed, for whatever reason. */
export interface Closable extends Engine {
  onClosed(listener: (error: StorageError) => void): void;
}

interface State {
  readonly database: Engine;
  readonly journal: Journal;
  /** As it is in the database. */
  mark: JournalMark;
  /** The database says that the journal may be ahead of it, and is not about to say otherwise. */
  isAhead: boolean;
  /** What the database has of the tables and marks that votes depend on. */
  readonly known: Patch;
  /** What the database is being given. */
  moving: Patch | null;
  /** What came since. */
  fresh: Patch;
  /** Writes to the database that change the mark: one after the other. */
  readonly inTurn: ReturnType<typeof createSerialQueue>;
  /** The database had no room. */
  isFull: boolean;
  /** What every call is answered from now on. */
  error: StorageError | null;
}

/** @throws StorageError as the database does, or `quota` */
export async function openJournaled(database: Closable, files: JournalFiles): Promise<Engine> {
  const { journal, mark } = await recover(database, files);
  const state: State = {
    database,
    journal,
    mark,
    isAhead: false,
    known: await readKnown(database, mark),
    moving: null,
    fresh: createPatch(),
    inTurn: createSerialQueue(),
    isFull: false,
    error: null,
  };
  let timer: ReturnType<typeof setTimeout> | undefined;
  let moveBytes = drawMoveBytes();
  database.onClosed((error) => {
    state.error = error;
    clearTimeout(timer);
    journal.close();
  });

  /** Gives the database what came, now and then, until nothing comes any more. */
  function tidy(): void {
    clearTimeout(timer);
    // Whoever writes next is told.
    settleOrRest(state).catch(() => undefined);
    timer = undefined;
    moveBytes = drawMoveBytes();
    if (state.isAhead) wait();
  }

  function wait(left = BUSY_WAITS): void {
    const busyFrom = journal.last() + BUSY_RECORDS;
    // All validators begin to write at the same block. If their moves coincided, the table would lack a quorum meanwhile.
    const delayMs = left > 1 ? MOVE_AFTER_MS : MOVE_AFTER_MS * Math.random();
    timer = setTimeout(() => (left > 1 && journal.last() >= busyFrom ? wait(left - 1) : tidy()), delayMs);
  }

  const inScope = createScopes();
  return {
    isAlone: true,
    async read(tables, body) {
      if (state.error !== null) throw state.error;
      const over = layers(state);
      return database.read(tables, (reader) => body(over(reader)));
    },
    write: (tables, durability, body) =>
      inScope(tables, async () => {
        if (state.error !== null) throw state.error;
        if (durability === "relaxed") {
          if ([state.fresh, state.moving].some((patch) => patch?.touches(tables))) await settle(state);
          return database.write(tables, durability, body);
        }
        const { changes, value } = await body(layers(state)(readerOf(database)));
        if (!isForJournal(changes)) await writeThrough(state, changes);
        else if (changes.length > 0) {
          if (state.isFull || journal.size() > JOURNAL_BYTES_MAX) await settle(state);
          while (!state.isAhead) await goAhead(state);
          journal.append(changes);
          for (const change of changes) state.fresh.add(change);
          if (journal.size() > moveBytes && state.moving === null) tidy();
          else if (timer === undefined) wait();
        }
        return value;
      }),
    usage: database.usage,
    close: database.close,
  };
}

/** The database's tables with everything that it has not got yet. */
function layers({ known, moving, fresh }: State): (database: Reader) => Reader {
  return (database) => fresh.over(moving?.over(known.over(database)) ?? known.over(database));
}

/** Reads outside a transaction: nobody else writes, and writes of one table wait for each other. */
const readerOf = (database: Engine): Reader => ({
  get: (table, key) => database.read([table], (reader) => reader.get(table, key)),
  entries: (table, range, countMax) => database.read([table], (reader) => reader.entries(table, range, countMax)),
  keys: (table, range) => database.read([table], (reader) => reader.keys(table, range)),
  lastKey: (table, range) => database.read([table], (reader) => reader.lastKey(table, range)),
});

/** Has the database say that the journal may be ahead of it. */
const goAhead = (state: State): Promise<void> =>
  state.inTurn(async () => {
    if (state.isAhead) return;
    // Without any record nobody could tell an empty journal from a lost one.
    state.journal.append([]);
    await give(state, [], { ahead: true, applied: state.journal.last() });
    state.isAhead = true;
  });

/** Gives the database all that is in the journal now or, if it has that, has it say so. */
async function settleOrRest(state: State): Promise<void> {
  if (!state.fresh.isEmpty() || state.moving !== null || !state.isAhead) return settle(state);
  // Whoever writes from here on waits until the database has said the contrary again.
  state.isAhead = false;
  await state.inTurn(() => give(state, [], { ahead: false }));
}

const settle = (state: State): Promise<void> =>
  state.inTurn(async () => {
    if (!state.fresh.isEmpty()) await move(state);
  });

async function move(state: State): Promise<void> {
  const { journal, fresh } = state;
  const applied = journal.last();
  state.moving = fresh;
  state.fresh = createPatch();
  try {
    await give(state, fresh.changes(), { applied });
    state.isFull = false;
    journal.turn();
  } catch (error) {
    for (const change of state.fresh.changes()) fresh.add(change);
    state.fresh = fresh;
    state.isFull = error instanceof StorageError && error.code === "quota";
    if (!state.isFull) state.error ??= error as StorageError;
    throw error;
  } finally {
    state.moving = null;
  }
}

/** Changes that are too large for the journal, or marks that an opener without the journal must see. */
async function writeThrough(state: State, changes: readonly Change[]): Promise<void> {
  if (state.fresh.meets(changes) || state.moving?.meets(changes)) await settle(state);
  await state.inTurn(() => give(state, changes, {}));
}

/** @throws StorageError `conflict` if somebody else has written to the database, and else as that does */
async function give(
  state: State,
  changes: readonly Change[],
  next: Partial<Pick<JournalMark, "ahead" | "applied">>,
): Promise<void> {
  const mark = { ...markAfter(state.mark, changes), ...next };
  await state.database.write(scopeOf(changes), "strict", async (reader) => {
    if (!isUntouched(await readTold(reader), state.mark))
      throw new StorageError("conflict", "another tab or process has written to the database: reopen the store");
    return { changes: marked(changes, mark), value: undefined };
  });
  for (const change of changes) if (isOfVotes(change)) state.known.add(change);
  state.mark = mark;
}

const scopeOf = (changes: readonly Change[]): TableName[] => [
  ...new Set([...changes.map(({ table }) => table), ...TOLD_IN]),
];

/** Tables with nothing but the work of the undecided heights. */
const WORKING: readonly TableName[] = ["slots", "certificates", "candidates"];
/** The marks that change with votes and blocks. */
const MARKS: readonly string[] = ["floor", "forgot"];

const isOfVotes = (change: Change): boolean =>
  WORKING.includes(change.table) ||
  (change.table === "marks" && MARKS.includes(change.type === "put" ? change.key : change.range.from));

const isForJournal = (changes: readonly Change[]): boolean =>
  changes.every((change) => change.table !== "marks" || isOfVotes(change)) &&
  changes.reduce((sum, change) => sum + (change.type === "put" ? change.value.length : 0), 0) < RECORD_BYTES_MAX / 2;

async function readKnown(database: Engine, { forgot }: JournalMark): Promise<Patch> {
  const known = createPatch();
  await database.read([...WORKING, "marks"], async (reader) => {
    const floor = await reader.get("marks", "floor");
    for (const key of MARKS) known.add({ type: "remove", table: "marks", range: only(key) });
    if (floor !== undefined) known.add({ type: "put", table: "marks", key: "floor", value: floor });
    if (forgot) known.add(put("marks", "forgot", flagRecord, true));
    for (const table of WORKING) {
      known.add({ type: "remove", table, range: EVERYTHING });
      for (const entry of await reader.entries(table, EVERYTHING)) known.add({ type: "put", table, ...entry });
    }
  });
  return known;
}

type InScope = <T>(tables: readonly TableName[], task: () => Promise<T>) => Promise<T>;

/** Lets a task run when none that was handed in before it still works on one of its tables. */
function createScopes(): InScope {
  const last = new Map<TableName, Promise<unknown>>();
  return (tables, task) => {
    const done = Promise.all(tables.map((table) => last.get(table))).then(task);
    // A promise that was rejected stays so: the tasks behind it would never begin.
    const ended = done.catch(() => undefined);
    for (const table of tables) last.set(table, ended);
    return done;
  };
}

interface Recovered {
  readonly journal: Journal;
  /** The database has everything. It gets the new secret before the journal is ahead of it. */
  readonly mark: JournalMark;
}

/** P17: brings the database up to its journal when a seat is opened, and says whether votes are missing. */
async function recover(database: Engine, files: JournalFiles): Promise<Recovered> {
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
