/** The loads and results of `npm run bench -- beside --ways thin`, and their table. */
import { err, ok, type Result } from "@/lib/base/result";
import { median } from "@/lib/base/statistics";
import type { LoadFigures } from "./cometbftLoad";
import type { Machine, Source } from "./origin";
import { figure, markdownTable } from "./table";

export const THIN_LINKS = { delayMs: 25, uplinkMegabits: 10 } as const;

export type ThinLoad = Readonly<Record<"rate" | "bytes", number>>;

export interface ThinFigures extends LoadFigures {
  /** The bytes that passed between sites, from the end of the warm-up until the end of the run. */
  readonly trafficBytes: number;
  readonly refused?: number;
  readonly duplicated?: number;
}

export interface ThinRun extends Source, ThinLoad {
  readonly seconds: number;
  readonly ours: ThinFigures;
  /** Here, `lost` is the backlog that remained when the run stopped waiting. */
  readonly theirs: ThinFigures;
}

export interface ThinResults extends Machine {
  readonly warmUpSeconds?: number;
  readonly runs: readonly ThinRun[];
}

/** One row for each load, with the medians of its runs. */
export function thinTable({ runs }: Pick<ThinResults, "runs">): string {
  const rows = [...new Set(runs.map(nameOf))].map((name) => {
    const alike = runs.filter((run) => nameOf(run) === name);
    return [name + errorsOf(alike), ...COLUMNS.map((column) => cell(alike, column))];
  });
  return markdownTable([["offered per second", ...COLUMNS.map(({ name }) => name)], ...rows]);
}

const nameOf = ({ rate, bytes }: ThinLoad): string => `${figure(rate)} × ${figure(bytes)} bytes`;

/** A transaction that Roundtable has lost or refused has no latency, so the row must show it. */
const errorsOf = (runs: readonly ThinRun[]): string =>
  (["lost", "refused"] as const)
    .map((error) => {
      const count = runs.reduce((sum, { ours }) => sum + (ours[error] ?? 0), 0);
      return count === 0 ? "" : `, ${figure(count)} ${error}`;
    })
    .join("");

interface Column {
  readonly name: string;
  of(figures: ThinFigures, run: ThinRun): number | null;
  readonly decimals?: number;
  /** True if a backlog would have raised the figure, had the run waited for it. */
  readonly grows: boolean;
}

/** Every payload must reach the three other sites. */
const COPIES_MIN = 3;

const COLUMNS: readonly Column[] = [
  { name: "p50, ms", of: ({ finalityMs }) => finalityMs.p50, grows: true },
  { name: "p99, ms", of: ({ finalityMs }) => finalityMs.p99, grows: true },
  { name: "final, tx/s", of: ({ tps }) => tps, grows: false },
  {
    name: "traffic over the least possible",
    of: ({ trafficBytes }, { rate, seconds, bytes }) => trafficBytes / (COPIES_MIN * rate * seconds * bytes),
    decimals: 1,
    grows: true,
  },
];

function cell(runs: readonly ThinRun[], { of, decimals = 0, grows }: Column): string {
  const figureAt = (run: ThinRun, side: "ours" | "theirs"): number => of(run[side], run) ?? Number.POSITIVE_INFINITY;
  function medianAt(side: "ours" | "theirs") {
    const value = median(runs.map((run) => figureAt(run, side)));
    const isBound = grows && runs.some((run) => run[side].lost > 0);
    const digits = decimals === 0 ? figure(Math.round(value)) : value.toFixed(decimals);
    return { isBound, text: Number.isFinite(value) ? `${isBound ? "≥ " : ""}${digits}` : "–" };
  }
  const [ours, theirs] = [medianAt("ours"), medianAt("theirs")];
  const ratio = median(runs.map((run) => figureAt(run, "ours") / figureAt(run, "theirs")));
  const hasRatio = Number.isFinite(ratio) && !ours.isBound && !theirs.isBound;
  return `${ours.text} / ${theirs.text}${hasRatio ? ` (${ratio.toFixed(2)})` : ""}`;
}

/** A payload has room for its number, and fits into a transaction of either system. */
const [BYTES_MIN, BYTES_MAX] = [20, 60_000];

/** Parses a comma-separated list of loads, such as `1000x250,8x32000`. */
export function parseLoads(text: string): Result<readonly ThinLoad[], string> {
  const loads = text.split(",").map((load) => {
    const [, rate, bytes] = /^(\d+)x(\d+)$/.exec(load) ?? [];
    return { rate: Number(rate), bytes: Number(bytes) };
  });
  return loads.every(({ rate, bytes }) => rate > 0 && bytes >= BYTES_MIN && bytes <= BYTES_MAX)
    ? ok(loads)
    : err(`Invalid --loads ${text}: expected rates with sizes of ${BYTES_MIN} to ${BYTES_MAX} bytes, such as 8x32000.`);
}
