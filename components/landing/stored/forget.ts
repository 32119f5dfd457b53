/** Deletes all that this browser stores of one table, after a question. No other code of the page deletes a seat or an account. */

import { countOf } from "@/lib/base/format";
import { messageOf } from "@/lib/base/messageOf";
import { localMemory } from "@/lib/page/state/browser/storages";
import type { StoredItems } from "@/lib/page/state/extension";
import { forgetTable } from "@/lib/page/state/joining/recentTables";
import { seatQuery } from "@/lib/page/state/joining/seatAddress";
import { forgetStarter } from "@/lib/page/state/joining/starter";
import { forgetPlaces } from "@/lib/page/state/neighbours/windowPlaces";
import { storedSeats } from "@/lib/validator/session/storedSeats";
import { deleteEvents } from "./events";
import { isPhantom, type StoredTable, storedTables } from "./inventory";

export interface Question {
  readonly losses: readonly string[];
  /** True if the browser stores an extension's accounts for this table, and also a chain. The user may keep the accounts. */
  readonly hasAccounts: boolean;
  /** Why the last answer has not deleted the table. */
  readonly obstacle: string | null;
}

/** Null if the table is gone. */
export async function questionAbout(id: string, extras: readonly StoredItems[]): Promise<Question | null> {
  const table = await find(id, extras);
  return table === undefined ? null : questionOf(table, extras);
}

const questionOf = (table: StoredTable, extras: readonly StoredItems[]): Question => ({
  losses: lossesOf(table, localMemory(), extras),
  hasAccounts: table.seats.length + table.chains.length > 0 && table.items.some((item) => isAccount(item, extras)),
  obstacle: null,
});

const isAccount = (item: string, extras: readonly StoredItems[]): boolean =>
  extras.some(({ lossOf }) => lossOf(item, null) !== null);

const RUNNING = "Nothing was deleted, because this table is open in another tab or window. Close that first.";
const CHANGED = "Nothing was deleted, because this list has just changed. Check it again.";

export interface Consent {
  /** The losses to which the user has agreed. */
  readonly losses: readonly string[];
  /** Keeps the accounts, and the table's link. A tab on a lost branch (P43) needs a new chain, but no new accounts. */
  readonly keepsAccounts: boolean;
}

/** @returns null if the deletion is done, or else the next question */
export const forget = (id: string, consent: Consent, extras: readonly StoredItems[]): Promise<Question | null> =>
  forgetHolding([], id, consent, extras);

/** Reads the inventory again after each wait for locks, because a tab may have opened the table or stored a key meanwhile. */
async function forgetHolding(
  held: readonly string[],
  id: string,
  consent: Consent,
  extras: readonly StoredItems[],
): Promise<Question | null> {
  const table = await find(id, extras);
  if (table === undefined) return null;
  const question = questionOf(table, extras);
  const wanted = locksOf(table).filter((name) => !held.includes(name));
  const releases = await Promise.all(wanted.map(storedSeats.hold));
  try {
    if (releases.includes(null)) return { ...question, obstacle: RUNNING };
    if (wanted.length > 0) return await forgetHolding([...held, ...wanted], id, consent, extras);
    if (question.losses.some((loss) => !consent.losses.includes(loss))) return { ...question, obstacle: CHANGED };
    const others = table.items.filter((item) => !isAccount(item, extras));
    await erase(consent.keepsAccounts ? { ...table, items: others } : table, consent.keepsAccounts);
    return null;
  } catch (error) {
    return { ...question, obstacle: `The browser could not delete all of this table: ${messageOf(error)}` };
  } finally {
    for (const release of releases) release?.();
  }
}

/** Deletes a phantom without a question, unless a tab uses it or has made it a real table. */
export async function forgetPhantom(table: StoredTable, extras: readonly StoredItems[]): Promise<void> {
  const held = locksOf(table);
  const releases = await Promise.all(held.map(storedSeats.hold));
  try {
    const now = releases.includes(null) ? undefined : await find(table.id, extras);
    if (now !== undefined && isPhantom(now) && locksOf(now).every((name) => held.includes(name))) await erase(now);
  } finally {
    for (const release of releases) release?.();
  }
}

/** A tab of any release holds a lock with the name of each database, chain and key that it uses. */
const locksOf = ({ seats, chains, items }: StoredTable): readonly string[] => [
  ...seats.map(({ name }) => name),
  ...chains.map(({ entry }) => entry.name),
  ...items,
];

const find = async (id: string, extras: readonly StoredItems[]) =>
  (await storedTables(extras)).find((table) => table.id === id);

/** The tab may close after any step. The inventory then still finds the rest, and what names the table goes last. */
async function erase(
  { code, ownsCode, seats, journals, chains, items }: StoredTable,
  keepsLink = false,
): Promise<void> {
  const local = localMemory();
  for (const item of items) local?.removeItem(item);
  forgetPlaces(
    local,
    seats.map(({ signingKey }) => seatQuery(signingKey)),
  );
  await storedSeats.erase([], chains);
  await storedSeats.erase(seats, journals);
  if (code === null || !ownsCode) return;
  // After the seats, because a transaction needs free space.
  await deleteEvents(code);
  forgetStarter(code);
  if (!keepsLink) forgetTable(local, code);
}

// Names the keys that are lost with a table, and what they control. Reads only storage, because the table is not running.

/** One text for each loss. Empty if no key in this browser controls anything. */
export function lossesOf(
  { seats, items, networkId }: Pick<StoredTable, "seats" | "items" | "networkId">,
  local: Pick<Storage, "getItem"> | null,
  extras: readonly StoredItems[],
): readonly string[] {
  const validators = seats.filter(({ holds }) => holds === "seat" || (holds === "lobby" && networkId === null));
  const count = (wanted: string): number => validators.filter(({ purpose }) => purpose === wanted).length;
  const listed = seats.filter(({ holds }) => holds === "access").length;
  return [
    count("seat") > 0 && `${countOf(count("seat"), "validator")} will be deleted, and can never vote again.`,
    count("practice") > 0 &&
      `${countOf(count("practice"), "practice validator")} will be deleted, and can never vote again.`,
    listed > 0 && `${countOf(listed, "key")} that the table allows to read or submit will be deleted.`,
    ...items.flatMap((item) => extras.flatMap(({ lossOf }) => lossOf(item, local?.getItem(item) ?? null) ?? [])),
  ].filter((loss) => loss !== false);
}
