/** The results of `npm run bench:pruning`, and their table. */
import type { Origin } from "@/tools/bench/origin";
import { figure, markdownTable } from "@/tools/bench/table";

/** Medians at one age of the table. */
export interface PruningRun {
  /** The size of the log, in windows. */
  readonly age: number;
  /** The database with its write-ahead log, while the validator runs. */
  readonly diskMb: number;
  /** The JavaScript heap and its buffers after a garbage collection, in the process that has ordered the whole log. */
  readonly grownHeapMb: number;
  /** The same in a new process, while it orders one more window. */
  readonly heapMb: number;
  /** The resident set of the process at the same moment. */
  readonly residentMb: number;
  /** From the start of the process until a new transaction is final. */
  readonly restartMs: number;
}

export interface PruningResults extends Origin {
  readonly command: string;
  readonly window: number;
  readonly young: PruningRun;
  readonly old: PruningRun;
}

const FIGURES = ["diskMb", "heapMb", "residentMb", "restartMs", "grownHeapMb"] as const;

export function pruningTable({ command, window, young, old }: PruningResults): string {
  const head = [
    "log entries",
    "disk, MB",
    "heap, MB",
    "resident memory, MB",
    "restart, ms",
    "heap without a restart, MB",
  ];
  const rows = [young, old].map((run) => [run.age * window, ...FIGURES.map((name) => run[name])].map(figure));
  const changes = FIGURES.map((name) => `${(100 * (old[name] / young[name] - 1)).toFixed(1)} %`);
  return `\`${command}\`, with a window of ${figure(window)}:\n\n${markdownTable([head, ...rows, ["change", ...changes]])}`;
}
