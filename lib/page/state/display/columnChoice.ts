/** The hidden and pinned columns of the page's data tables, stored in this browser. */
import {
  currentPreferences,
  type Preferences,
  setPreferences,
  usePreferences,
} from "@/lib/page/state/browser/preferences";
import { localMemory } from "@/lib/page/state/browser/storages";

export interface ColumnChoice {
  readonly hidden: readonly string[];
  /** In the order in which they were pinned. */
  readonly pinned: readonly string[];
}

const USUAL: ColumnChoice = { hidden: [], pinned: [] };
/** With these columns the roster is too wide for a laptop. The Live view's grid shows the first two. */
const ROSTER: ColumnChoice = { hidden: ["role", "rtt", "clock"], pinned: [] };

/** @param table the name under which the choice is stored */
export const useColumnChoice = (table: string): ColumnChoice => usePreferences((kept) => choiceOf(kept, table));

const choiceOf = ({ columns }: Pick<Preferences, "columns">, table: string): ColumnChoice =>
  columns[table] ?? (table === "roster" ? ROSTER : USUAL);

/** Shows a hidden column, or hides it. */
export const toggleColumn = (table: string, column: string): void => change(table, "hidden", column);

/** Pins or unpins a column. */
export const togglePin = (table: string, column: string): void => change(table, "pinned", column);

function change(table: string, which: keyof ColumnChoice, column: string): void {
  const { columns } = currentPreferences();
  const choice = choiceOf({ columns }, table);
  const before = choice[which];
  const next = before.includes(column) ? before.filter((it) => it !== column) : [...before, column];
  setPreferences({ columns: { ...columns, [table]: { ...choice, [which]: next } } }, localMemory());
}
