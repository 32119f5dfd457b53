/** Formats the resource samples of `npm run chaos -- soak`, and checks them for growth. */
import { hasSteppedUp, SAMPLES_MIN, type Trend, trendOf } from "./trend";

export interface Sample {
  readonly rssMb: number;
  /** The pages of mapped files. They are part of the resident memory. */
  readonly mappedMb: number;
  readonly heapMb: number;
  /** The memory that V8 has reserved for the heap. It is part of the resident memory. */
  readonly heldMb: number;
  /** Null if the operating system does not report the value. */
  readonly threads: number | null;
  readonly files: number | null;
  /** The number of event streams that the process serves. Null for a process that serves none. */
  readonly streams: number | null;
  /** The height of the process's last final block. Null for a process without a chain, such as the web server. */
  readonly block: number | null;
}

interface Level {
  readonly what: string;
  readonly say: (value: number) => string;
  readonly read: (sample: Sample) => number | null;
  /** For a short run: the rise from one quarter of the run to the next that counts as a fast leak. */
  readonly fastRise: number;
}

/**
 * In a quarter of a 12-minute run, this is 160 MB an hour, or 450 bytes for each transaction. Warm-up and the merges of
 * the ID index add a few tens of MB in an hour.
 */
const FAST_RISE_MB = 8;
/** In such a quarter, members come and go three or four times. */
const FAST_RISE_HANDLES = 2;

/**
 * The values that must not grow. V8's reserved heap is subtracted from the resident memory, because V8 releases it
 * hours later in steps of about 25 MB. Those steps could hide an off-heap leak or look like a leak. The same holds
 * for the pages of mapped files, which the kernel drops and reads again at any time.
 */
const LEVEL: readonly Level[] = [
  {
    what: "off-heap memory",
    say: (value) => `${value.toFixed(1)} MB off-heap`,
    read: ({ rssMb, mappedMb, heldMb }) => rssMb - mappedMb - heldMb,
    fastRise: FAST_RISE_MB,
  },
  { what: "heap", say: (value) => `heap ${value.toFixed(1)} MB`, read: ({ heapMb }) => heapMb, fastRise: FAST_RISE_MB },
  {
    what: "threads",
    say: (value) => `${value.toFixed(0)} threads`,
    read: ({ threads }) => threads,
    fastRise: FAST_RISE_HANDLES,
  },
  {
    what: "open files",
    say: (value) => `${value.toFixed(0)} files`,
    read: ({ files }) => files,
    fastRise: FAST_RISE_HANDLES,
  },
];

const LABELS: Readonly<Record<keyof Sample, (value: number) => string>> = {
  rssMb: (value) => `${value.toFixed(1)} MB`,
  mappedMb: (value) => `${value.toFixed(1)} MB of mapped files`,
  heapMb: (value) => `heap ${value.toFixed(1)} MB`,
  heldMb: (value) => `${value.toFixed(1)} MB reserved for the heap`,
  threads: (value) => `${value.toFixed(0)} threads`,
  files: (value) => `${value.toFixed(0)} files`,
  streams: (value) => `${value} streams`,
  block: (value) => `block ${value}`,
};

export function sampleLine(name: string, sample: Sample): string {
  const parts = Object.entries(LABELS).flatMap(([key, say]) => {
    const value = sample[key as keyof Sample];
    return value === null ? [] : [say(value)];
  });
  return `${name.padEnd(9)} ${parts.join(", ")}`;
}

export interface Verdict {
  readonly lines: readonly string[];
  /** The values that grow significantly, each with the name of its process. */
  readonly rising: readonly string[];
}

/**
 * Judges a process by the second half of its samples. The first half is ignored because caches are still filling.
 */
export function judgeSamples(name: string, samples: readonly Sample[], everyMs: number): Verdict {
  const trends = LEVEL.flatMap(({ what, say, read }) => {
    const values = samples.map(read);
    if (!values.every((value) => value !== null)) return [];
    const trend = trendOf(values.slice(Math.floor(values.length / 2)), everyMs);
    return trend === null ? [] : [{ what, say, ...trend, rises: trend.rises || hasSteppedUp(values, everyMs) }];
  });
  return {
    lines: trends.map((trend) => `${name.padEnd(9)} ${trend.say(trend.mean)}: ${changeOf(trend)}`),
    rising: trends.filter(({ rises }) => rises).map(({ what }) => `${name}'s ${what}`),
  };
}

/**
 * Judges a run that ends while caches are still filling, when {@link judgeSamples} would report every process. The first
 * quarter is ignored. A value leaks if its minimum rises by `fastRise` from the second quarter to the third, and again to
 * the fourth. Minima ignore peaks, and a single step raises only one of them. Slower leaks need a long run.
 */
export function judgeShortRun(name: string, samples: readonly Sample[]): Verdict {
  const quarter = Math.floor(samples.length / 4);
  if (2 * quarter < SAMPLES_MIN) return { lines: [], rising: [] };
  const levels = LEVEL.flatMap(({ what, say, read, fastRise }) => {
    const values = samples.slice(-3 * quarter).map(read);
    if (!values.every((value) => value !== null)) return [];
    const minimumOf = (at: number): number => Math.min(...values.slice(at * quarter, (at + 1) * quarter));
    const [second, third, fourth] = [minimumOf(0), minimumOf(1), minimumOf(2)];
    const rises = third - second >= fastRise && fourth - third >= fastRise;
    return [{ what, rises, minima: [second, third, fourth].map(say).join(", then ") }];
  });
  return {
    lines: levels.map(({ minima, rises }) => `${name.padEnd(9)} ${minima}${rises ? ", growing" : ""}`),
    rising: levels.filter(({ rises }) => rises).map(({ what }) => `${name}'s ${what}`),
  };
}

const changeOf = ({ perHour, plusMinus, rises }: Trend): string =>
  `${perHour < 0 ? "−" : "+"}${Math.abs(perHour).toFixed(2)} ± ${plusMinus.toFixed(2)} per hour${rises ? ", growing" : ""}`;
