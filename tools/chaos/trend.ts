/** Detects growth over hours: fits a line to the samples, and computes a confidence interval for its slope. */

export interface Trend {
  /** The mean of the samples. */
  readonly mean: number;
  /** The change per hour. */
  readonly perHour: number;
  /** Half the width of the confidence interval of `perHour`. */
  readonly plusMinus: number;
  /** True if the whole confidence interval lies above GROWTH_MAX times the mean. */
  readonly rises: boolean;
}

/** At this growth per hour, a process doubles in size in about four days. */
const GROWTH_MAX = 0.01;
/**
 * The confidence interval, in standard errors. A soak test checks about 24 values and fails if any of them grows. With
 * the usual two standard errors, up to half of all soak tests could fail by chance.
 */
const ERRORS = 3;
/** The minimum number of samples for a trend: the second half of a 20-minute run. */
export const SAMPLES_MIN = 10;

/**
 * Fits a line by least squares. Consecutive memory samples are correlated, so the effective sample size is n (1 − r) /
 * (1 + r), where r is the correlation of consecutive residuals.
 * @param values samples taken at equal intervals
 * @returns null if there are fewer than SAMPLES_MIN samples
 */
export function trendOf(values: readonly number[], everyMs: number): Trend | null {
  const count = values.length;
  if (count < SAMPLES_MIN) return null;
  const mean = sum(values) / count;
  const middle = (count - 1) / 2;
  const spread = sum(values.map((_, i) => (i - middle) ** 2));
  const slope = sum(values.map((value, i) => (i - middle) * (value - mean))) / spread;
  const rest = values.map((value, i) => value - mean - slope * (i - middle));
  const squares = sum(rest.map((each) => each ** 2));
  const alike = squares === 0 ? 0 : sum(rest.slice(1).map((each, i) => each * (rest[i] as number))) / squares;
  const correlation = Math.min(Math.max(alike, 0), CORRELATION_MAX);
  const independent = Math.max((count * (1 - correlation)) / (1 + correlation), 3);
  const error = Math.sqrt(squares / (independent - 2) / spread);
  const perHour = (slope * HOUR_MS) / everyMs;
  const plusMinus = (ERRORS * error * HOUR_MS) / everyMs;
  return { mean, perHour, plusMinus, rises: perHour - plusMinus > GROWTH_MAX * mean };
}

/**
 * Whether the series ends above every value of the stretch before its middle, by more than GROWTH_MAX allows. A line fits
 * a few large steps so badly that its confidence interval would excuse them.
 */
export function hasSteppedUp(values: readonly number[], everyMs: number): boolean {
  const middle = Math.floor(values.length / 2);
  const before = Math.max(...values.slice(Math.floor(0.75 * middle), middle));
  const hours = ((values.length - middle) * everyMs) / HOUR_MS;
  return Math.min(...values.slice(-LAST_SAMPLES)) > before * (1 + GROWTH_MAX * hours);
}

/** A peak that is shorter than this is no step. */
const LAST_SAMPLES = 5;
const HOUR_MS = 3_600_000;
const CORRELATION_MAX = 0.9;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
