/**
 * The address of "Four side by side": `/four/7QK4MZ2X?seats=1a2b3c4d,…#<network id>`. It names the seat of each quarter as a
 * tab's address does (joining/seatAddress.ts).
 */
import { storeNameOf } from "@/lib/base/storeNames";
import type { RecentTable } from "./recentTables";
import { seatIn } from "./seatAddress";

export const QUARTERS = 4;

/** A window in which four tiles fit below the bar. components/landing/actions.tsx has the same sizes. */
export const FITS_FOUR = "(min-width: 73rem) and (min-height: 36rem)";

/** The start of each quarter's key; null for a quarter that has none yet. */
export type KeyStarts = readonly (string | null)[];

export function keyStartsIn(search: string): KeyStarts {
  const parts = new URLSearchParams(search).get("seats")?.split(",") ?? [];
  return Array.from({ length: QUARTERS }, (_, index) => seatIn(`seat=${parts[index]}`) ?? null);
}

export const fourPath = (roomCode: string, keyStarts: KeyStarts = []): `/four/${string}` =>
  `/four/${roomCode}${namesSeat(keyStarts) ? `?seats=${keyStarts.join(",")}` : ""}`;

const namesSeat = (keyStarts: KeyStarts): boolean => keyStarts.some((it) => it !== null);

/**
 * The seats that an address opens. The table's line on the start page supplies those that the address lacks.
 * @returns null for a started table that this browser has never shown side by side, because four new keys could only watch
 */
export function seatsToOpen(
  named: KeyStarts,
  visited: Pick<RecentTable, "four" | "networkId"> | undefined,
): KeyStarts | null {
  const keyStarts = filled(named, keyStartsIn(`seats=${visited?.four}`));
  return visited?.networkId && !namesSeat(keyStarts) ? null : keyStarts;
}

/**
 * The seats to which the table's line leads. A remembered key without a seat gives way to a validator of this browser.
 * @param validators the key starts of this browser's validators at that table
 */
export function seatsToLink(four: string, validators: readonly string[]): KeyStarts {
  const remembered = keyStartsIn(`seats=${four}`);
  const seated = remembered.map((it) => (it !== null && validators.includes(it) ? it : null));
  return filled(seated, validators).map((it, index) => it ?? remembered[index] ?? null);
}

function filled(keyStarts: KeyStarts, others: KeyStarts): KeyStarts {
  const spare = others.filter((it) => it !== null && !keyStarts.includes(it));
  return keyStarts.map((it) => it ?? spare.shift() ?? null);
}

/**
 * False for a visitor who was sent the address, and who needs one page of the table instead of four.
 * @param stored the names of this browser's databases; null if it cannot list them
 */
export function isOwnFour(
  roomCode: string,
  keyStarts: KeyStarts,
  stored: readonly string[] | null,
  isCreator: boolean,
): boolean {
  const names = keyStarts.flatMap((it) => (it === null ? [] : [storeNameOf(roomCode, it)]));
  if (names.length === 0) return isCreator;
  return stored === null || stored.some((name) => names.some((it) => name.startsWith(it)));
}
