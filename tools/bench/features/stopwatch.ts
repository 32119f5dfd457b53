/** Times a feature by the clock, and by the CPU time of this process and of all its descendants. Needs Linux. */
import { readdirSync, readFileSync } from "node:fs";
import { figure, markdownTable } from "@/tools/bench/table";

/** The sizes of one run's inputs. */
export interface Input {
  readonly transactions: number;
  readonly blockTransactions: number;
  readonly blocks: number;
}

export const INPUTS = {
  small: { transactions: 1, blockTransactions: 1, blocks: 100 },
  large: { transactions: 10_000, blockTransactions: 2_000, blocks: 50_000 },
} as const satisfies Record<string, Input>;

/** For one call. */
export interface Timing {
  readonly feature: string;
  readonly wallMs: number;
  readonly cpuMs: number;
}

export interface Stopwatch {
  readonly timings: readonly Timing[];
  /** For a call that changes something, or that takes long. */
  once<T>(feature: string, call: () => Promise<T>): Promise<T>;
  /** Makes one untimed call, and then takes the mean of several. */
  often(feature: string, call: () => Promise<unknown>): Promise<void>;
}

/** Linux counts CPU time in steps of 10 ms, so short calls are repeated. */
const TICK_MS = 10;
const OFTEN_MS = 500;
/** Stays within the rate limit of an API key. */
const CALLS_MAX = 200;

export function createStopwatch(onTiming: (timing: Timing) => void): Stopwatch {
  const timings: Timing[] = [];
  async function time<T>(feature: string, call: () => Promise<T>, forMs: number): Promise<T> {
    const [usedMs, startMs] = [treeCpuMs(), performance.now()];
    let [result, calls] = [await call(), 1];
    for (; calls < CALLS_MAX && performance.now() - startMs < forMs; calls++) result = await call();
    const timing = { feature, wallMs: (performance.now() - startMs) / calls, cpuMs: (treeCpuMs() - usedMs) / calls };
    timings.push(timing);
    onTiming(timing);
    return result;
  }
  return {
    timings,
    once: (feature, call) => time(feature, call, 0),
    often: async (feature, call) => void (await call().then(() => time(feature, call, OFTEN_MS))),
  };
}

export const rounded = (ms: number): string => figure(Number(ms.toPrecision(2)));

export function timingsTable(runs: ReadonlyMap<string, readonly Timing[]>): string {
  const features = new Set([...runs.values()].flat().map(({ feature }) => feature));
  const cells = (timing?: Timing) => (timing ? [rounded(timing.cpuMs), rounded(timing.wallMs)] : ["–", "–"]);
  return markdownTable([
    ["feature", ...[...runs.keys()].flatMap((size) => [`${size}: CPU, ms`, `${size}: wall, ms`])],
    ...Array.from(features, (feature) => [
      feature,
      ...[...runs.values()].flatMap((timings) => cells(timings.find((timing) => timing.feature === feature))),
    ]),
  ]);
}

/** Includes the children that have ended. */
function treeCpuMs(): number {
  const all = readdirSync("/proc").flatMap((name) => (/^\d+$/.test(name) ? statOf(name) : []));
  const tree = all.filter(({ pid }) => pid === process.pid);
  for (const { pid } of tree) tree.push(...all.filter(({ parent }) => parent === pid));
  return TICK_MS * tree.reduce((sum, { ticks }) => sum + ticks, 0);
}

/** proc_pid_stat(5), fields 4 and 14 to 17. */
function statOf(pid: string) {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ", 15);
    const ticks = fields.slice(11).reduce((sum, field) => sum + Number(field), 0);
    return [{ pid: Number(pid), parent: Number(fields[1]), ticks }];
  } catch {
    return []; // The process has just ended.
  }
}
