/** Measures the drawn situations, and judges them in groups, because chance decides too much in a single one. */
import { present } from "@/lib/base/assert";
import type { Source } from "@/tools/bench/origin";
import { markdownTable } from "@/tools/bench/table";
import { apart } from "./actions";
import { DIMENSIONS, type Drawn, type Traits } from "./draw";
import { measure } from "./measure";

const FIGURES = ["p50", "p99", "longest wait", "duration"] as const;

/** The {@link FIGURES} in ms, by the name of the situation. */
export type DrawnRows = Readonly<Record<string, readonly number[]>>;

export interface DrawnResults extends Source {
  readonly command: string;
  readonly rows: DrawnRows;
}

export interface Comparison {
  readonly group: string;
  readonly size: number;
  /** For each of the {@link FIGURES}, the geometric mean of the ratios of the new figure to the stored one. */
  readonly ratios: readonly number[];
  /** A figure is clearly worse above this ratio. */
  readonly bound: number;
}

/** The draw whose figures are stored. */
export const STORED_DRAW = 1;
const RUNS = 3;
/** Added to both sides of a ratio, because nobody notices that 20 ms have become 40. */
const UNNOTICED_MS = 100;
/** The bound of a group lies `spread / √size` above `floor`, which is more than other seeds change on the same code. */
const WORSE_AT = { floor: 1.05, spread: 1.1 } as const;

type Group = readonly [name: string, has: (traits: Traits) => boolean];

const each = (key: keyof Traits, name: (value: string | number) => string): readonly Group[] =>
  [...new Set<string | number>(DIMENSIONS[key])].map((value) => [name(value), (traits) => traits[key] === value]);
const hasLoss = ({ loss, change }: Traits): boolean => loss > 0 || change === "loss begins";

export const GROUPS: readonly Group[] = [
  ["all", () => true],
  ["up to 6 seats", ({ seats }) => seats <= 6],
  ["7 to 10 seats", ({ seats }) => seats > 6 && seats <= 10],
  ["more than 10 seats", ({ seats }) => seats > 10],
  ...each("pace", String),
  ...each("farMs", (ms) => `${ms} ms apart`),
  ["loss", hasLoss],
  ["no loss", (traits) => !hasLoss(traits)],
  ["limited uplink", ({ megabits }) => megabits > 0],
  ...each("load", (load) => `${load} load`),
  ...each("away", (away) => `${away} away`),
  ...each("change", String),
  // Only at these paces does the sudden delay make a round exceed the first deadline.
  ["delay begins, fast or live", ({ change, pace }) => change === "delay begins" && ["fast", "live"].includes(pace)],
];

/** No two situations share a seed, so their chances do not add up in a group. */
export function measureDrawn(situations: readonly Drawn[], from: number): DrawnRows {
  const rows = situations.map((situation, at) => {
    const seeds = apart(RUNS).map((run) => from + at * RUNS + run);
    const { p50Ms, p99Ms, waitMs, playMs } = measure(situation, seeds);
    return [situation.name, [p50Ms, p99Ms, waitMs, playMs]] as const;
  });
  return Object.fromEntries(rows);
}

/** @throws if a situation has no figures */
export function compareGroups(situations: readonly Drawn[], rows: DrawnRows, stored: DrawnRows): readonly Comparison[] {
  const msOf = (of: DrawnRows, name: string, at: number): number =>
    present(of[name]?.[at], `the figures of "${name}"`) + UNNOTICED_MS;
  return GROUPS.map(([group, has]) => {
    const names = situations.filter(({ traits }) => has(traits)).map(({ name }) => name);
    const ratios = FIGURES.map((_, at) =>
      geometricMean(names.map((name) => msOf(rows, name, at) / msOf(stored, name, at))),
    );
    const bound = WORSE_AT.floor + WORSE_AT.spread / Math.sqrt(names.length);
    return { group, size: names.length, ratios, bound };
  });
}

/** One sentence for each figure of a group that is clearly worse than the stored one. */
export const worseGroups = (comparisons: readonly Comparison[]): readonly string[] =>
  comparisons.flatMap(({ group, ratios, bound }) =>
    ratios.flatMap((ratio, at) => {
      const times = `${ratio.toFixed(2)} times the stored one, above the bound of ${bound.toFixed(2)}`;
      return ratio > bound ? [`${group}: the ${FIGURES[at]} is ${times}.`] : [];
    }),
  );

export const groupsTable = (comparisons: readonly Comparison[]): string =>
  markdownTable([
    ["group, new / stored", "situations", ...FIGURES, "bound"],
    ...comparisons.map(({ group, size, ratios, bound }) => [
      group,
      String(size),
      ...[...ratios, bound].map((value) => value.toFixed(2)),
    ]),
  ]);

const geometricMean = (values: readonly number[]): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);
