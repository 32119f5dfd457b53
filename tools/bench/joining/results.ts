/** The results of `npm run bench:joining`, and their table. */
import type { Origin } from "@/tools/bench/origin";
import { figure, markdownTable } from "@/tools/bench/table";

/** The medians for one age of the table. */
export interface JoiningRun {
  /** The size of the log, as a multiple of the window. */
  readonly age: number;
  readonly transactions: number;
  /** Time from the newcomer's first link until its first vote at an undecided height. */
  readonly voteMs: number;
  readonly receivedMb: number;
}

interface JoiningResults extends Origin {
  readonly command: string;
  readonly window: number;
  readonly runs: readonly JoiningRun[];
}

export function joiningTable({ command, window, runs }: Pick<JoiningResults, "command" | "window" | "runs">): string {
  const head = ["age, in windows", "transactions", "until the first vote, ms", "received, MB"];
  const rows = runs.map((run) => [run.age, run.transactions, run.voteMs, run.receivedMb].map(figure));
  return `\`${command}\`, with a window of ${figure(window)} entries:\n\n${markdownTable([head, ...rows])}`;
}
