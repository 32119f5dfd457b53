/** Prints the wall time of test files. Files run in parallel, so the sum exceeds the time of the run. */

/** Outside CI, only the slowest files are listed. */
const FILES_SHOWN = process.env.CI ? Number.POSITIVE_INFINITY : 10;

export type Timed = readonly [file: string, ms: number];

/** Prints nothing for a single file, whose time the test runner has printed. */
export function printTimes(times: readonly Timed[]): void {
  const lines = linesOfTimes(times).slice(0, FILES_SHOWN);
  if (lines.length > 1) console.log(["", "Wall time of each file, slowest first:", ...lines, ""].join("\n"));
}

/** Adds up the times of each file. */
export function linesOfTimes(times: readonly Timed[]): readonly string[] {
  const sums = new Map<string, number>();
  for (const [file, ms] of times) sums.set(file, (sums.get(file) ?? 0) + ms);
  return [...sums]
    .toSorted(([, a], [, b]) => b - a)
    .map(([file, ms]) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${file}`);
}
