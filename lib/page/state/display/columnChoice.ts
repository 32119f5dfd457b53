/** The hidden and pinned columns of the page's data grids, stored in this browser. */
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

/** @param grid the name under which the choice is stored */
export const useColumnChoice = (grid: string): ColumnChoice => usePreferences((kept) => choiceOf(kept, grid));

const choiceOf = ({ columns }: Pick<Preferences, "columns">, grid: string): ColumnChoice =>
  columns[grid] ?? (grid === "roster" ? ROSTER : USUAL);

/** Shows a hidden column, or hides it. */
export const toggleColumn = (grid: string, column: string): void => change(grid, "hidden", column);

/** Pins or unpins a column. */
export const togglePin = (grid: string, column: string): void => change(grid, "pinned", column);

function change(grid: string, which: keyof ColumnChoice, column: string): void {
  const { columns } = currentPreferences();
  const choice = choiceOf({ columns }, grid);
  const before = choice[which];
  const next = before.includes(column) ? before.filter((it) => it !== column) : [...before, column];
  setPreferences({ columns: { ...columns, [grid]: { ...choice, [which]: next } } }, localMemory());
}
