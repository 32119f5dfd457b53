/**
 * An engine with a journal (journal.ts) in front of its database. A small write is durable once it is in the journal.
 * Its changes then stay in memory until a "move" writes them to the database, together with those of many other writes.
 * All records that votes depend on are cached in memory, so that a vote waits only for the journal. No other tab or
 * process may write to the database while this engine is open.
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

/** How long changes accumulate before they are moved to the database. */
const MOVE_AFTER_MS = 2_000;
/**
 * The maximum number of waits before a move to the database. The engine waits again while the journal is busy, so that
 * one durable database transaction covers more changes. Each wait takes up to `MOVE_AFTER_MS`.
 */
const BUSY_WAITS = 4;
/**
 * The journal is busy if it gains at least this many records within `MOVE_AFTER_MS`. Each block adds about three
 * records.
 */
const BUSY_RECORDS = 6;
/**
 * Returns a random size between 1 and 2 MiB. Once the journal exceeds that size, its changes move to the database
 * without waiting for the timer. The size is random because the journals of all validators grow at the same pace. With
 * a fixed size, all validators would be busy with their databases at the same time.
 */
const drawMoveBytes = (): number => 2 ** 20 * (1 + Math.random());
/** Above this journal size, a write waits until the pending changes have moved to the database (backpressure). */
const JOURNAL_BYTES_MAX = 2 ** 24;

/** A database that reports when its connection closes, for any reason. */
export interface Closable extends Engine {
  onClosed(listener: (error: StorageError) => void): void;
}

interface State {
  readonly database: Engine;
  readonly journal: Journal;
  /** A copy of the journal mark, the database record that says how far the database has caught up with the journal. */
  mark: JournalMark;
  /**
   * True if new changes may be appended to the journal. Recovery replays the journal only if the database has the flag
   * `mark.ahead`. So `isAhead` turns true after that flag is stored, and turns false before the flag is cleared.
   */
  isAhead: boolean;
  /**
   * A cache of the database records that voting needs, such as earlier votes and certificates. The cache mirrors only
   * the database. Changes that are still only in the journal are in `moving` and `fresh`.
   */
  readonly known: Patch;
  /** The changes that are being moved to the database. */
  moving: Patch | null;
  /** The changes that are in the journal, and have not begun to move to the database. */
  fresh: Patch;
  /** Serializes the database writes that update `mark`. */
  readonly inTurn: ReturnType<typeof createSerialQueue>;
  /** True if the last attempt to move changes to the database failed because the disk was full. */
  isFull: boolean;
  /** Once set, every read and write rejects with this error. */
  error: StorageError | null;
}

/**
 * Replays the journal files into the database, and returns an engine that puts the journal in front of that database.
 * @throws StorageError `quota`, or any error of the database
 */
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

  /**
   * Starts moving the journal's pending changes to the database, and sets the timer for the next move. The timer stops
   * once a call finds no pending changes.
   */
  function tidy(): void {
    clearTimeout(timer);
    // No caller waits for this move, so its error is ignored here. If the disk was full, the next write to the journal
    // retries the move. If the move failed for another reason, every later read and write rejects.
    settleOrRest(state).catch(() => undefined);
    timer = undefined;
    moveBytes = drawMoveBytes();
    if (state.isAhead) wait();
  }

  function wait(left = BUSY_WAITS): void {
    const busyFrom = journal.last() + BUSY_RECORDS;
    // Give the last wait a random length, because all validators start this timer at the same block. If they all wrote
    // to their databases at once, no quorum could vote until those writes had finished.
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

/**
 * Returns a function that wraps a database reader, so that reads also see what is in memory: the cached records, and
 * the journal's changes that are not in the database yet.
 */
function layers({ known, moving, fresh }: State): (database: Reader) => Reader {
  return (database) => fresh.over(moving?.over(known.over(database)) ?? known.over(database));
}

/**
 * Returns a reader that uses a separate database transaction for each read. The reads are still consistent with each
 * other, because the database has no other writer, and writes to the same database table are serialized.
 */
const readerOf = (database: Engine): Reader => ({
  get: (table, key) => database.read([table], (reader) => reader.get(table, key)),
  entries: (table, range, countMax) => database.read([table], (reader) => reader.entries(table, range, countMax)),
  keys: (table, range) => database.read([table], (reader) => reader.keys(table, range)),
  lastKey: (table, range) => database.read([table], (reader) => reader.lastKey(table, range)),
});

/**
 * Sets the flag `mark.ahead` in the database. The flag tells recovery that the journal may hold newer changes than the
 * database, and must be replayed.
 */
const goAhead = (state: State): Promise<void> =>
  state.inTurn(async () => {
    if (state.isAhead) return;
    // Append an empty record first, so that the journal is never empty while `ahead` is set. If recovery then finds no
    // record, it knows that the journal was lost.
    state.journal.append([]);
    await give(state, [], { ahead: true, applied: state.journal.last() });
    state.isAhead = true;
  });

/**
 * Moves all pending changes from the journal to the database. If no change is pending, clears `mark.ahead` in the
 * database instead, to record that the database has everything that the journal holds.
 */
async function settleOrRest(state: State): Promise<void> {
  if (!state.fresh.isEmpty() || state.moving !== null || !state.isAhead) return settle(state);
  // Clear `isAhead` first, and the stored flag `mark.ahead` second. A write that arrives in between then stores the
  // flag again before it appends. In the opposite order, a write could append changes that recovery would not replay.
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

/**
 * Writes to the database, bypassing the journal. This is for changes that are too large for the journal. It is also for
 * metadata such as the genesis, which must be visible even if the database is opened without its journal.
 */
async function writeThrough(state: State, changes: readonly Change[]): Promise<void> {
  if (state.fresh.meets(changes) || state.moving?.meets(changes)) await settle(state);
  await state.inTurn(() => give(state, changes, {}));
}

/**
 * Writes the changes to the database. The same database transaction updates the record of the journal's state
 * (mark.ts).
 * @throws StorageError `conflict` if another tab or process has written to the database, or the database's own error
 */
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

/** The database tables that hold only the consensus data of undecided heights. */
const WORKING: readonly TableName[] = ["slots", "certificates", "candidates"];
/**
 * The keys of the two metadata records that go through the journal along with votes. `floor` is the lowest height at
 * which the validator may sign. `forgot` is a flag that says the store may lack some of the validator's votes.
 */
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

/** Creates a scheduler that runs a task once all earlier tasks that share a database table with it have ended. */
function createScopes(): InScope {
  const last = new Map<TableName, Promise<unknown>>();
  return (tables, task) => {
    const done = Promise.all(tables.map((table) => last.get(table))).then(task);
    // Later tasks wait for `ended`, which resolves even if this task fails. If they waited for `done`, one failed task
    // would keep them all from starting.
    const ended = done.catch(() => undefined);
    for (const table of tables) last.set(table, ended);
    return done;
  };
}

interface Recovered {
  readonly journal: Journal;
  /**
   * The journal mark after the replay. Its checksum seed, `secret`, is new and exists only in memory. `goAhead` stores
   * the seed before the first change enters the journal.
   */
  readonly mark: JournalMark;
}

/** P17: replays the journal into the database when a seat is opened, and records whether votes may be missing. */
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
 * Starts an empty journal. The database must already have all changes.
 *
 * The files may still hold old records. For example, a process may have appended its first record, and crashed before
 * it set `mark.ahead` in the database. New records will reuse the numbers of such records. The journal therefore gets a
 * new checksum secret, so that all old records fail their checksums and are never replayed.
 */
function anew(files: JournalFiles, mark: Omit<JournalMark, "secret">): Recovered {
  const secret = crypto.getRandomValues(new Uint32Array(1))[0] as number;
  return { journal: continueJournal(files, secret, { number: mark.applied, file: 1 }), mark: { ...mark, secret } };
}

/**
 * Returns the journal's changes that the database lacks. In the result, `forgot` is true if some of this validator's
 * votes may still be missing after those changes are applied.
 */
function missingFrom(
  told: Told,
  mark: JournalMark,
  records: readonly JournalRecord[],
): { readonly changes: readonly Change[]; readonly forgot: boolean } {
  const changes = records.filter(({ number }) => number > mark.applied).flatMap((record) => record.changes);
  // If the validator ran without its journal after `mark` was stored, replay only the submitted transactions. The
  // journal's votes are then obsolete, because a validator without its journal resumes voting only above the heights of
  // its earlier votes (P17).
  if (!isUntouched(told, mark)) return { changes: changes.filter(isSubmission), forgot: told.forgot };
  // A gap in the record numbers means that a record was lost. A number that occurs twice is harmless: version 1.0.0 of
  // this software could leave an empty record behind and then reuse its number.
  const numbers = [...new Set(records.map(({ number }) => number))];
  const [first] = numbers;
  const isWhole = first !== undefined && first <= mark.applied + 1 && numbers.every((it, i) => it === first + i);
  return { changes, forgot: markAfter(mark, changes).forgot || !isWhole };
}

const isSubmission = (change: Change): boolean => change.table === "pool" && change.type === "put";
