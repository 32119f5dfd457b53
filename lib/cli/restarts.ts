/** The arguments of a child process, and the pauses between its runs (keepChild.ts). WebRTC's native code can crash. */

import { resolve } from "node:path";
import { doubled } from "@/lib/base/doubled";
import { IS_PACKAGE, ROOT, scriptArgs } from "./tools";

export type RestartedCommand = "validator" | "gateway" | "devnet";

/**
 * A validator runs thousands of small functions, each a few times per block. Node 20 interprets them for minutes, or spends
 * a sixth of the CPU time on optimizing them. Its baseline compiler is the better choice until a function is really hot.
 * Less inlining shortens each optimization by more than it slows the result.
 * Later versions of Node have a middle tier, and refuse to start with `--interrupt-budget`.
 */
const COMPILER_FLAGS = process.versions.node.startsWith("20.")
  ? [
      "--always-sparkplug",
      "--no-lazy-feedback-allocation",
      "--interrupt-budget=300000",
      "--max-inlined-bytecode-size-cumulative=300",
    ]
  : [];
/** Pending transactions survive a small young generation, and waking helper threads costs more than such a collection. */
const HEAP_FLAGS = ["--min-semi-space-size=16", "--no-parallel-scavenge"];

/**
 * The arguments that make Node run the command. A devnet's processes must start quickly, so they get no flags: with any
 * V8 flag, Node compiles its built-in modules again.
 */
export const commandArgs = (command: RestartedCommand, isOfDevnet = command === "devnet"): readonly string[] => [
  ...(isOfDevnet ? [] : [...COMPILER_FLAGS, ...HEAP_FLAGS]),
  ...(IS_PACKAGE ? [resolve(ROOT, "cli.mjs"), command] : scriptArgs(command)),
];

export interface Restarts {
  /** The number of runs that have ended. */
  readonly count: number;
  /** The number of consecutive runs that have ended early. */
  readonly inRow: number;
  /** Call when a run starts. */
  started(): void;
  /** Call when the run has done useful work: its end then does not count as early. */
  progressed(): void;
  /** Call when a run has ended. Returns the pause before the next run: 1 s, doubled after each early end, up to 30 s. */
  ended(): number;
}

const FIRST_MS = 1_000;
const LONGEST_MS = 30_000;
/** A run of this length has not ended early. */
const STEADY_MS = 60_000;

export function createRestarts(nowMs = (): number => performance.now()): Restarts {
  let [count, inRow, startedMs] = [0, 0, 0];
  return {
    get count() {
      return count;
    },
    get inRow() {
      return inRow;
    },
    started() {
      startedMs = nowMs();
    },
    progressed() {
      inRow = 0;
    },
    ended() {
      if (nowMs() - startedMs >= STEADY_MS) inRow = 0;
      count++;
      return doubled(FIRST_MS, LONGEST_MS, inRow++);
    },
  };
}
