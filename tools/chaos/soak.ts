/** Formats the resource samples of `npm run chaos:soak`, and checks them for growth. */
import { hasSteppedUp, type Trend, trendOf } from "./trend";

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
}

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
  },
  { what: "heap", say: (value) => `heap ${value.toFixed(1)} MB`, read: ({ heapMb }) => heapMb },
  { what: "threads", say: (value) => `${value.toFixed(0)} threads`, read: ({ threads }) => threads },
  { what: "open files", say: (value) => `${value.toFixed(0)} files`, read: ({ files }) => files },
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

const changeOf = ({ perHour, plusMinus, rises }: Trend): string =>
  `${perHour < 0 ? "−" : "+"}${Math.abs(perHour).toFixed(2)} ± ${plusMinus.toFixed(2)} per hour${rises ? ", growing" : ""}`;
