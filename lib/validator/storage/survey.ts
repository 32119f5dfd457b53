/**
 * Inspects a stored seat, which is a node's database in this browser. Reports the node's role, its table, the rights of
 * its key, and the size of the database. These reads take no lock and write nothing, so they are safe while the node is
 * running.
 */
import type { Bytes } from "@/lib/base/bytes";
import { type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { changeIn } from "@/lib/protocol/chain/seatChange";
import { type Engine, type Entry, TABLES } from "./engine";
import { readJournal } from "./journal/journal";
import { readTold, TOLD_IN } from "./journal/mark";
import { EVERYTHING } from "./keys";
import { readPromise, readSets, readSignedGenesis } from "./readSet";
import { open, poolRecord } from "./records";
import { connect } from "./seatDatabase";
import type { SeatName } from "./seats";
import type { Identity } from "./store";

export interface SeatSurvey extends Pick<Identity, "purpose" | "createdAtMs"> {
  /** The table's name and network ID, or null until the store has the genesis. */
  readonly table: { readonly name: string; readonly networkId: string } | null;
  /**
   * The rights of the stored signing key:
   * - `seat`: the key is or was in the validator set, or the stored data cannot rule that out.
   * - `lobby`: the key has acknowledged no genesis, so it cannot be a validator of a table that has started (P25).
   * - `access`: the table lists the key as a reader or submitter (P42).
   * - `nothing`: the key has no rights.
   *
   * `Identity.purpose` cannot answer this, because a tab sets the purpose before it knows whether it will get a seat.
   */
  readonly holds: "seat" | "lobby" | "access" | "nothing";
}

/** Reads the contents of a seat's journal files. */
export type JournalContents = () => Promise<readonly Bytes[]>;

/** Describes a stored seat. Returns null if the database has no identity. @throws StorageError as `openSeat` does */
export const surveySeat = ({ name, signingKey }: SeatName, journal: JournalContents): Promise<SeatSurvey | null> =>
  within(name, async ({ database, engine }) => {
    const identity = (await database.get("seat", "identity")) as Identity | undefined;
    if (identity === undefined) return null;
    const { purpose, createdAtMs } = identity;
    const genesis = (await engine.read(["marks"], readSignedGenesis))?.genesis;
    const table = genesis === undefined ? null : { name: genesis.name, networkId: networkIdOf(genesis) };
    if (purpose === "observer") return { purpose, createdAtMs, table, holds: "nothing" };
    const holds = await holdingOf(signingKey, genesis, engine, journal).catch(() => "seat" as const);
    return { purpose, createdAtMs, table, holds };
  });

const NO_PROMISE = -1;

/**
 * Determines what rights the key has ({@link SeatSurvey.holds}). The genesis, the validator sets and the acknowledged
 * genesis attempt are read from the database, because they never go through the journal (the write-ahead log).
 *
 * Pending transactions matter too, because one of them may add the key to the validator set. They are read from both
 * the database and the journal, since the newest ones may not have reached the database yet.
 */
async function holdingOf(
  key: PublicKey,
  genesis: Genesis | undefined,
  engine: Engine,
  journal: JournalContents,
): Promise<SeatSurvey["holds"]> {
  if (genesis === undefined) return (await engine.read(["marks"], readPromise)) === NO_PROMISE ? "lobby" : "seat";
  const sets = await engine.read(["marks"], readSets);
  const validators = [...genesis.validators, ...sets.flatMap(({ seats }) => seats)];
  if (validators.some(({ signingKey }) => signingKey === key)) return "seat";
  if ((await submissionsIn(engine, journal)).some((record) => maySeat(key, record))) return "seat";
  const { readers = [], submitters = [] } = sets.at(-1)?.params ?? genesis.params;
  return [...readers, ...submitters].includes(key) ? "access" : "nothing";
}

async function submissionsIn(engine: Engine, journal: JournalContents): Promise<readonly Entry[]> {
  const { mark } = await engine.read(TOLD_IN, readTold);
  const stored = await engine.read(["pool"], (reader) => reader.entries("pool", EVERYTHING));
  if (typeof mark !== "object" || !mark.ahead) return stored;
  const files = (await journal()).map((bytes) => ({
    getSize: () => bytes.length,
    read(into: Uint8Array): number {
      into.set(bytes);
      return bytes.length;
    },
  }));
  const changes = readJournal(files, mark.secret, mark.applied).flatMap((record) => record.changes);
  return [
    ...stored,
    ...changes.flatMap((change) => (change.type === "put" && change.table === "pool" ? [change] : [])),
  ];
}

/**
 * P31: true if this record of pending transactions may give `signingKey` a seat. That is the case if the record is
 * damaged, or if one of its transactions adds the key to the validator set. A newcomer stores such a transaction before
 * sending it. The transaction may have become final after the newcomer's tab closed, so the stored chain may not show
 * the seat.
 */
function maySeat(signingKey: PublicKey, { key, value }: Entry): boolean {
  const entries = open("pool", key, poolRecord, value);
  if (typeof entries !== "object") return true;
  return entries.some(({ tx }) => {
    const change = changeIn(tx)?.change;
    return change !== undefined && "newcomer" in change && change.newcomer.signingKey === signingKey;
  });
}

/**
 * Maximum number of records to read in one database transaction. It is small because a running validator's writes wait
 * for the read, and a record can be a whole block.
 */
const RECORDS_MAX = 64;

/**
 * Returns the size of a seat's database in bytes. It adds up the sizes of all keys and values, because no browser
 * reports the size of a single database.
 */
export const measureSeat = (name: string, signal: AbortSignal): Promise<number> =>
  within(name, async ({ engine }) => {
    let bytes = 0;
    for (const table of TABLES)
      for (let from = "", count = RECORDS_MAX; count === RECORDS_MAX; ) {
        signal.throwIfAborted();
        const range = { from, until: "\uffff" };
        const entries = await engine.read([table], (reader) => reader.entries(table, range, RECORDS_MAX));
        for (const { key, value } of entries) bytes += key.length + value.length;
        [from, count] = [`${entries.at(-1)?.key}\0`, entries.length];
      }
    return bytes;
  });

async function within<T>(
  name: string,
  read: (connected: Awaited<ReturnType<typeof connect>>) => Promise<T>,
): Promise<T> {
  const connected = await connect(name, {}, (_, upgrade) => upgrade.abort());
  return read(connected).finally(() => connected.database.close());
}
