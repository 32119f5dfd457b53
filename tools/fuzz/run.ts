/** Runs fuzz cases. A case depends only on its number, so that it can be repeated in isolation. */
import { present } from "@/lib/base/assert";
import { seededDraw } from "@/lib/protocol/chain/testing/samples";
import type { Target } from "./targets";

export interface FuzzTally {
  readonly cases: Record<string, number>;
  readonly failures: FuzzFailure[];
  /** The duration of the slowest case. */
  slowestMs: number;
}

export interface FuzzFailure {
  readonly seed: number;
  readonly target: string;
  readonly detail: string;
}

/**
 * Ten times what any case needs on a slow machine. A case that takes longer is run again, in case the machine was busy.
 */
const SLOW_MS = 2_000;
/** Fuzzing stops after this many failures. */
const FAILURES_MAX = 10;

export async function fuzz(
  targets: readonly Target[],
  { seed, count }: { readonly seed: number; readonly count: number },
  onCase: (done: number) => void = () => undefined,
): Promise<FuzzTally> {
  const tally: FuzzTally = { cases: {}, failures: [], slowestMs: 0 };
  for (let i = 0; i < count && tally.failures.length < FAILURES_MAX; i++) {
    const target = targetOf(targets, seed + i);
    tally.cases[target.name] = (tally.cases[target.name] ?? 0) + 1;
    const detail = await attempt(target, seed + i, tally);
    if (detail !== undefined) tally.failures.push({ seed: seed + i, target: target.name, detail });
    onCase(i + 1);
  }
  return tally;
}

/** Slow targets get every n-th case, the fast ones the rest. */
export function targetOf(targets: readonly Target[], seed: number): Target {
  const dear = targets.filter(({ every }) => every > 1);
  const cheap = targets.filter(({ every }) => every === 1);
  const due = dear.find(({ every }, i) => seed % every === i % every);
  // With a remainder in place of the draw, a slow target could take all the cases of a fast one.
  return due ?? present(cheap[seededDraw(~seed)(cheap.length - 1)] ?? targets[0], "a target");
}

async function attempt(target: Target, seed: number, tally: FuzzTally): Promise<string | undefined> {
  for (let again = false; ; again = true) {
    const startedMs = performance.now();
    try {
      const error = await target.attack(seededDraw(seed));
      if (error !== undefined) return error;
    } catch (error) {
      return `threw ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`;
    }
    const tookMs = performance.now() - startedMs;
    tally.slowestMs = Math.max(tally.slowestMs, tookMs);
    if (tookMs < SLOW_MS) return undefined;
    if (again) return `took ${Math.round(tookMs)} ms`;
  }
}
