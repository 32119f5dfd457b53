/** Collects the output of one step of `npm test` in a file, so that a step that passes prints only its summary. */
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { removeFileSync } from "@/lib/base/files/rename";
import { QUIET_ENV, run } from "@/lib/cli/tools";

const PROGRESS_MS = 60_000;
const PROGRESS_COLUMNS_MAX = 110;
/** The closing counts of Vitest, Playwright, Biome and the simulator. */
const COUNTS =
  /^ *(?:(?:Test Files|Tests) +\d|\d+ (?:passed|flaky|skipped)(?: \(|$)|Checked \d+ files? |\d+ runs? in |No violation\.$)/;

type Variables = Readonly<Record<string, string>>;

export interface StepLog {
  /** Runs Node.js with these arguments. Resolves to the exit code. */
  node(args: readonly string[], variables?: Variables): Promise<number>;
  /** Returns the output that has not been shown. */
  close(): string;
}

/** Shows the output at once, and keeps nothing. */
export const liveLog = (common: Variables): StepLog => ({
  node: (args, variables) => run(process.execPath, args, { env: { ...QUIET_ENV, ...common, ...variables } }),
  close: () => "",
});

export function openStepLog(step: string, path: string, common: Variables = {}): StepLog {
  mkdirSync(dirname(path), { recursive: true });
  removeFileSync(path);
  // A file instead of a pipe, which a server that outlives its test would keep open.
  const file = openSync(path, "a");
  const read = (): string => stripVTControlCharacters(readFileSync(path, "utf8"));
  let minutes = 0;
  const progress = setInterval(() => {
    const passed = read().match(/(?<=^ *)✓.*/gm) ?? [];
    const line = `…     ${step.padEnd(9)} ${String(++minutes).padStart(5)} min  ${passed.at(-1) ?? ""}`;
    console.log(line.slice(0, PROGRESS_COLUMNS_MAX).trimEnd());
  }, PROGRESS_MS).unref();
  return {
    node: (args, variables) =>
      run(process.execPath, args, { env: { ...QUIET_ENV, ...common, ...variables }, stdio: ["ignore", file, file] }),
    close() {
      clearInterval(progress);
      closeSync(file);
      return read();
    },
  };
}

export const countsIn = (output: string): readonly string[] =>
  output.split(/\r?\n/).flatMap((line) => (COUNTS.test(line) ? [line.trim()] : []));
