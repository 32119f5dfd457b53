/** The tables that this browser has visited, newest first, so that a closed tab can be found again. */
import { isHex } from "@/lib/base/bytes";
import { readIdentity } from "@/lib/protocol/chain/checkpoint";
import { ROOM_CODE } from "@/lib/protocol/chain/names";

export interface RecentTable {
  readonly code: string;
  readonly name: string;
  /**
   * The network id of a started table. It is part of the link, so that the server cannot substitute another table (P25).
   */
  readonly networkId: string | null;
  /** What the link said after `#`, if it named a checkpoint. A tab that has not caught up needs it again (P34). */
  readonly identity?: string;
  /** The parameter `seats` of "Four side by side", if the table was opened there. */
  readonly four?: string;
  readonly seenAtMs: number;
}

export type TableMemory = Pick<Storage, "getItem" | "setItem">;

export const TABLES_ITEM = "roundtable/tables";
/** Some 50 kB. The start page still finds an older table by its data (components/landing/stored). */
const TABLES_MAX = 256;

export function recentTables(memory: TableMemory | null): readonly RecentTable[] {
  try {
    const kept: unknown = JSON.parse(memory?.getItem(TABLES_ITEM) ?? "[]");
    return Array.isArray(kept) ? kept.filter(isTable).slice(0, TABLES_MAX) : [];
  } catch {
    return [];
  }
}

export function rememberTable(memory: TableMemory | null, table: RecentTable): void {
  const known = recentTables(memory);
  const four = known.find(({ code }) => code === table.code)?.four;
  keep(memory, [{ ...table, ...(four !== undefined && { four }) }, ...known.filter(({ code }) => code !== table.code)]);
}

/** False, and without effect, until a validator has listed the table. */
export function rememberFour(memory: TableMemory | null, code: string, four: string): boolean {
  const known = recentTables(memory);
  if (!known.some((table) => table.code === code)) return false;
  keep(
    memory,
    known.map((table) => (table.code === code ? { ...table, four } : table)),
  );
  return true;
}

export const forgetTable = (memory: TableMemory | null, code: string): void =>
  keep(
    memory,
    recentTables(memory).filter((table) => table.code !== code),
  );

function keep(memory: TableMemory | null, tables: readonly RecentTable[]): void {
  try {
    memory?.setItem(TABLES_ITEM, JSON.stringify(tables.slice(0, TABLES_MAX)));
  } catch {
    // Without storage there is no list.
  }
}

/** The stored value is untrusted: another program or version may have written it. */
function isTable(value: unknown): value is RecentTable {
  if (typeof value !== "object" || value === null) return false;
  const { code, name, networkId, identity, four, seenAtMs } = value as Partial<Record<keyof RecentTable, unknown>>;
  return (
    typeof code === "string" &&
    ROOM_CODE.test(code) &&
    typeof name === "string" &&
    (networkId === null || (typeof networkId === "string" && isHex(networkId, 32))) &&
    (identity === undefined || (typeof identity === "string" && readIdentity(identity)?.networkId === networkId)) &&
    (four === undefined || typeof four === "string") &&
    typeof seenAtMs === "number" &&
    !Number.isNaN(new Date(seenAtMs).getTime())
  );
}
