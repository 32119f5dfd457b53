/**
 * Finds everything that this browser stores, by table. The list of visited tables is only one source: a table that is not
 * on that list is found by its databases, files and items.
 */

import { sleep } from "@/lib/base/sleep";
import { itemsWith, localMemory } from "@/lib/page/state/browser/storages";
import type { StoredItems } from "@/lib/page/state/extension";
import { type RecentTable, recentTables } from "@/lib/page/state/joining/recentTables";
import { PRACTICE_PREFIX } from "@/lib/page/state/lab/practiceMemory";
import type { StoredFile } from "@/lib/validator/session/storedSeats";
import { storedSeats } from "@/lib/validator/session/storedSeats";
import type { SeatName } from "@/lib/validator/storage/seats";
import type { SeatSurvey } from "@/lib/validator/storage/survey";
import { listFiles } from "./files";

export interface StoredTable extends Omit<RecentTable, "code"> {
  /** Never passes to another table with the same room code, because an open question refers to it. */
  readonly id: string;
  /** Null if only the data of an extension is left, which is stored by network ID. */
  readonly code: string | null;
  /** False for an earlier table whose room code a later table has. What is stored by code alone belongs to the later one. */
  readonly ownsCode: boolean;
  readonly seats: (SeatName & SeatSurvey)[];
  readonly journals: StoredFile[];
  readonly chains: StoredFile[];
  /** Names in local storage. */
  readonly items: string[];
}

/** A database does not open while a frozen tab blocks it, and that must not hide the other tables. */
const SURVEY_MS = 5_000;

/** Newest first. `seenAtMs` is 0 if no time is known. */
export async function storedTables(extras: readonly StoredItems[]): Promise<readonly StoredTable[]> {
  const { journals, chains } = await listFiles(extras);
  const seats = await surveySeats(journals);
  const tables: StoredTable[] = [];

  /** Finds the table that these facts describe, or adds it. */
  function tableOf(facts: Partial<RecentTable>): StoredTable {
    const { code = null, networkId = null, name = "Unnamed table", seenAtMs = 0 } = facts;
    const ofCode = tables.filter((it) => code === null || it.code === code);
    const known = ofCode.find((it) => networkId === null || it.networkId === networkId);
    if (known !== undefined) return known;
    const about = { ...facts, id: `${code}/${networkId}`, code, networkId, name, seenAtMs };
    const ownsCode = code !== null && ofCode.length === 0;
    const table = { ...about, ownsCode, seats: [], journals: [], chains: [], items: [] };
    tables.push(table);
    return table;
  }
  const tableOfSeat = (code: string, key: string): StoredTable =>
    tables.find((it) => it.seats.some(({ signingKey }) => signingKey === key)) ?? tableOf({ code });

  const started = seats.filter(({ table }) => table !== null);
  for (const visited of recentTables(localMemory())) {
    // A tab can close after its validator has stored the genesis, and before its page has heard of that.
    const stored = started.find(({ roomCode }) => roomCode === visited.code)?.table;
    tableOf({ ...visited, networkId: visited.networkId ?? stored?.networkId ?? null });
  }
  for (const seat of [...started, ...seats.filter(({ table }) => table === null)])
    tableOf({ code: seat.roomCode, seenAtMs: seat.createdAtMs, ...seat.table }).seats.push(seat);
  for (const file of journals) tableOfSeat(file.seat.roomCode, file.seat.signingKey).journals.push(file);
  for (const file of chains) tableOf({ networkId: file.networkId }).chains.push(file);
  for (const item of itemsWith(localMemory(), "roundtable/").toSorted()) {
    const [, , owner = "", key = ""] = item.split("/");
    const networkId = extras.map((it) => it.networkOfItem(item)).find((id) => id !== undefined);
    if (item.startsWith(PRACTICE_PREFIX)) tableOfSeat(owner, key).items.push(item);
    else if (networkId !== undefined) tableOf({ networkId }).items.push(item);
  }
  return tables.toSorted((a, b) => b.seenAtMs - a.seenAtMs);
}

/** A database that cannot be read may hold a validator's keys. */
const UNREAD: SeatSurvey = { purpose: "seat", createdAtMs: 0, table: null, holds: "seat" };

/** Newest first. Empty if the browser forbids storage. */
async function surveySeats(
  journals: readonly (StoredFile & { readonly seat: SeatName })[],
): Promise<readonly (SeatName & SeatSurvey)[]> {
  const late = sleep(SURVEY_MS).then(() => null);
  const surveys = (await storedSeats.list().catch(() => [])).map(async (seat) => ({
    ...seat,
    ...((await Promise.race([storedSeats.survey(seat, journals).catch(() => null), late])) ?? UNREAD),
  }));
  return (await Promise.all(surveys)).toSorted((a, b) => b.createdAtMs - a.createdAtMs);
}

/**
 * True if only keys are left that a tab made before it learned that there is no such table, as for a mistyped code. They have
 * signed nothing, and the list of visited tables would have the code if the tab had seen a room.
 */
export const isPhantom = ({ code, networkId, seats, items }: StoredTable): boolean =>
  networkId === null &&
  items.length === 0 &&
  seats.length > 0 &&
  seats.every(({ holds }) => holds === "lobby" || holds === "nothing") &&
  !recentTables(localMemory()).some((visited) => visited.code === code);
