/** The results of `npm run bench:least`, and their table. */
import { median } from "@/lib/base/statistics";
import type { Origin } from "@/tools/bench/origin";
import { type ProcessorTime, THREAD_KINDS } from "@/tools/bench/processorTime";
import { markdownTable } from "@/tools/bench/table";

export interface LeastRun {
  readonly seats: number;
  readonly blocks: number;
  readonly msPerBlock: number;
  /** The sum over all tabs and all other processes of the browser. */
  readonly processorMsPerBlock: number;
  readonly threads: Omit<ProcessorTime, "all">;
}

/** A run of the demo with the same number of tabs. */
export interface ProductRun extends LeastRun {
  /** The median latency. */
  readonly finalityMs: number;
}

export interface LeastResults extends Origin {
  readonly command: string;
  readonly runs: readonly LeastRun[];
  readonly product?: readonly ProductRun[];
}

/** One row for each number of tabs and each program, with the medians of its runs. */
export function leastTable({ command, runs, product = [] }: LeastResults): string {
  const rows = [...new Set(runs.map(({ seats }) => seats))].flatMap((seats) => {
    const [least, ours] = [withSeats(runs, seats), withSeats(product, seats)];
    const first = [`${seats}, protocol only`, ...costsOf(least)];
    return ours.length === 0 ? [first] : [first, [`${seats}, Roundtable`, ...costsOf(ours)]];
  });
  const head = ["tabs", "block interval, ms", "CPU time per block, ms", ...THREAD_KINDS];
  return `\`${command}\`:\n\n${markdownTable([head, ...rows])}`;
}

const withSeats = <Run extends LeastRun>(runs: readonly Run[], seats: number): readonly Run[] =>
  runs.filter((run) => run.seats === seats);

const costsOf = (runs: readonly LeastRun[]): string[] => [
  medianCell(runs, ({ msPerBlock }) => msPerBlock),
  medianCell(runs, ({ processorMsPerBlock }) => processorMsPerBlock),
  ...THREAD_KINDS.map((kind) => medianCell(runs, ({ threads }) => threads[kind])),
];

/** Returns an empty cell if nothing was measured. CPU time per thread is only available on Linux. */
function medianCell<Run>(runs: readonly Run[], of: (run: Run) => number | undefined): string {
  const figures = runs.map(of).filter((figure) => figure !== undefined);
  return figures.length === 0 ? "" : median(figures).toFixed(0);
}
