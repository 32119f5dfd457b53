/** The results of `npm run bench -- ui`, and their table. */
import type { Origin } from "./origin";
import { figure, markdownTable } from "./table";

export interface TabCosts extends Origin {
  readonly command: string;
  readonly browser: string;
  /** By the name that the scene gives to the figure. */
  readonly medians: Readonly<Record<string, number>>;
}

/** The scene, the measure and its unit, and the names of the figure and of its floor. */
const ROWS: readonly (readonly [string, string, string, string, string?])[] = [
  ["guest", "a cold guest's time to its first block", "s", "cold guest: seconds to the first block"],
  ["guest", "gzipped JavaScript until then", "kB", "cold guest: kB of gzipped scripts"],
  [
    "opening",
    "CPU time until four new tabs validate",
    "ms",
    "opening four tabs: CPU ms",
    "opening four empty pages with links: CPU ms",
  ],
  [
    "blocks",
    "CPU time of four tabs for a block, at 500 tx/s",
    "ms",
    "a block at 500 tx/s: CPU ms",
    "a block of four empty pages: CPU ms",
  ],
  ["four", "CPU of four side by side at Steady, with payments", "%", "four side by side"],
  ["tabs", "CPU of one large tab at Steady", "%", "large tab"],
  ["tabs", "CPU of a hidden tab at Steady", "%", "hidden tab"],
  ["idle", "CPU of a browser with four hidden tabs in idle mode", "%", "four idle tabs", "four empty pages with links"],
  [
    "idle",
    "its wake-ups",
    "a second",
    "four idle tabs: wake-ups per second",
    "four empty pages with links: wake-ups per second",
  ],
];

export const COST_SCENES: readonly string[] = [...new Set(ROWS.map(([scene]) => scene))];

export function tabCostsTable({ medians }: Pick<TabCosts, "medians">): string {
  const cell = (unit: string, name = ""): string => {
    const value = medians[name];
    return value === undefined ? "–" : `${figure(Number(value.toPrecision(value < 100 ? 2 : 3)))} ${unit}`;
  };
  return markdownTable([
    ["measure", "rows", "Roundtable", "floor"],
    ...ROWS.map(([scene, measure, unit, name, floor]) => [
      measure,
      `\`${scene}\``,
      cell(unit, name),
      cell(unit, floor),
    ]),
  ]);
}
