/** Percentiles as the benchmarks store them. */
import { present } from "@/lib/base/assert";
import { nearestRank } from "@/lib/base/statistics";

/** The p-th percentile (0 … 100) by the nearest-rank method, rounded to 0.1; null without samples. */
export function percentile(samples: readonly number[], p: number): number | null {
  const sample = nearestRank(samples, p);
  return sample === null ? null : Math.round(sample * 10) / 10;
}

/** @throws without samples */
export const p50 = (samples: readonly number[]): number => present(percentile(samples, 50), "a sample");

export const percentiles = <P extends number>(
  samples: readonly number[],
  ...ps: readonly P[]
): Record<`p${P}`, number | null> =>
  Object.fromEntries(ps.map((p) => [`p${p}`, percentile(samples, p)])) as Record<`p${P}`, number | null>;
