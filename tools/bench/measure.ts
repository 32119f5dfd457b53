/** Runs a microbenchmark: warms up, measures several times, and reports the median. */
import { present } from "@/lib/base/assert";
import { median } from "@/lib/base/statistics";

export interface Bench {
  readonly name: string;
  readonly unit: Unit;
  /** The value required on an otherwise idle machine, and the goal. Null if there is none. */
  readonly target: number | null;
  readonly aim: number | null;
  /** Does the setup, which is not timed. Each call of the returned function gives one measurement in `unit`. */
  prepare(): Promise<() => number | Promise<number>>;
}

/** Higher is better for rates, and lower is better for times. */
export type Unit = "1/s" | "MB/s" | "1/min" | "ms" | "s";

export interface Measured {
  readonly name: string;
  readonly unit: Unit;
  readonly median: number;
  readonly min: number;
  readonly max: number;
  readonly repetitions: number;
  readonly target: number | null;
  readonly aim: number | null;
}

/** Enough runs for the JIT compiler to optimize the measured code. */
const WARM_UPS = 2;

export async function measure(bench: Bench, repetitions: number): Promise<Measured> {
  const once = await bench.prepare();
  for (let i = 0; i < WARM_UPS; i++) await once();
  const figures: number[] = [];
  for (let i = 0; i < repetitions; i++) figures.push(await once());
  figures.sort((a, b) => a - b);
  const { name, unit, target, aim } = bench;
  return {
    name,
    unit,
    median: round(median(figures)),
    min: round(present(figures[0], "a figure")),
    max: round(present(figures.at(-1), "a figure")),
    repetitions,
    target,
    aim,
  };
}

export const isMoreBetter = (unit: Unit): boolean => unit.includes("/");

export function reaches({ median, unit }: Pick<Measured, "median" | "unit">, bound: number | null): boolean {
  return bound === null || (isMoreBetter(unit) ? median >= bound : median <= bound);
}

/** The duration of `work`, in seconds. */
export async function secondsOf(work: () => unknown): Promise<number> {
  const startedMs = performance.now();
  await work();
  return (performance.now() - startedMs) / 1000;
}

/** A benchmark that calls the prepared function `count` times in a row, and reports calls per second. */
export const rate = (
  name: string,
  count: number,
  prepare: () => (i: number) => unknown,
  { target = null, aim = null }: { readonly target?: number | null; readonly aim?: number | null } = {},
): Bench => ({
  name,
  unit: "1/s",
  target,
  aim,
  async prepare() {
    const work = prepare();
    return async () => count / (await secondsOf(() => repeat(count, work)));
  },
});

/** Awaits promises only, because awaiting a plain value costs time too. */
async function repeat(count: number, work: (i: number) => unknown): Promise<void> {
  for (let i = 0; i < count; i++) {
    const response = work(i);
    if (response instanceof Promise) await response;
  }
}

/** Rounds to three significant digits, because further digits are noise. */
const round = (figure: number): number => Number(figure.toPrecision(3));
