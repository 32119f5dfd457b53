/** The figures of `npm run bench:least`, and their lines in docs/performance.md. */
import { medianOf } from "@/lib/cli/bench/measure";
import type { ProcessorTime } from "@/lib/cli/bench/processorTime";
import type { Origin } from "@/lib/cli/bench/results";
import { markdownTable } from "@/lib/cli/bench/table";

export interface LeastRun {
  readonly seats: number;
  readonly blocks: number;
  readonly msPerBlock: number;
  /** Over all tabs and the rest of the browser. */
  readonly processorMsPerBlock: number;
  readonly threads: Omit<ProcessorTime, "all">;
}

export interface LeastResults extends Origin {
  readonly command: string;
  readonly runs: readonly LeastRun[];
}

export function leastTable({ command, machine, runs }: LeastResults): string {
  const rows = [...new Set(runs.map(({ seats }) => seats))].map((seats) => {
    const median = (of: (run: LeastRun) => number): string =>
      medianOf(
        runs
          .filter((run) => run.seats === seats)
          .map(of)
          .sort((a, b) => a - b),
      ).toFixed(0);
    return [`${seats}`, median(({ msPerBlock }) => msPerBlock), median((run) => run.processorMsPerBlock)];
  });
  return `\`${command}\`, ${machine}:\n\n${markdownTable([["tabs", "a block takes, ms", "and of a processor, ms"], ...rows])}`;
}
