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
import { type Journal, type JournalFiles, RECORD_BYTES_MAX } from "./journal";
import { isUntouched, type JournalMark, markAfter, marked, readTold, TOLD_IN } from "./mark";
import { createPatch, type Patch } from "./patch";
import { recover } from "./recover";
import { createScopes } from "./scopes";

/** How long changes wait for others before the database gets them. */
const MOVE_AFTER_MS = 2_000;
/** While changes keep coming, they wait this many times as long, because each move is a durable transaction. */
const BUSY_WAITS = 4;
/** A journal that has fewer new records after a wait is not busy. A block takes about three. */
const BUSY_RECORDS = 6;
/** Changes also move once there are so many bytes of them. */
const MOVE_BYTES = 2 ** 21;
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
    if (state.isAhead) wait();
  }

  function wait(left = BUSY_WAITS): void {
    const busyFrom = journal.last() + BUSY_RECORDS;
    timer = setTimeout(() => (left > 1 && journal.last() >= busyFrom ? wait(left - 1) : tidy()), MOVE_AFTER_MS);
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
          if (journal.size() > MOVE_BYTES && state.moving === null) tidy();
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
