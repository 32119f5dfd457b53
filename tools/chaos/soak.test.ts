import { expect, test } from "vitest";
import { judgeSamples, type Sample, sampleLine } from "./soak";

const MINUTE_MS = 60_000;
const SAMPLE: Sample = {
  rssMb: 100,
  mappedMb: 20,
  heapMb: 30,
  heldMb: 50,
  threads: 12,
  files: 40,
  streams: null,
  block: 7,
};
const hours = (about: (minute: number) => Partial<Sample>): readonly Sample[] =>
  Array.from({ length: 120 }, (_, minute) => ({ ...SAMPLE, ...about(minute) }));

test("the log line of a resource sample lists a process's measured values, and omits missing values", () => {
  expect(sampleLine("seat 0", SAMPLE)).toBe(
    "seat 0    100.0 MB, 20.0 MB of mapped files, heap 30.0 MB, 50.0 MB reserved for the heap, 12 threads, 40 files, block 7",
  );
});

test("memory that grows only in the first half of a soak test is not reported as a leak", () => {
  const samples = hours((minute) => ({ rssMb: 100 + Math.min(minute, 50) }));
  expect(judgeSamples("gateway", samples, MINUTE_MS)).toMatchObject({ rising: [] });
});

test.each<readonly [keyof Sample, number]>([
  ["rssMb", 100],
  ["heapMb", 30],
  ["threads", 12],
  ["files", 40],
])("the metric %s is reported as a leak if it grows until the end of a soak test", (key, first) => {
  const { lines, rising } = judgeSamples(
    "gateway",
    hours((minute) => ({ [key]: first + minute / 10 })),
    MINUTE_MS,
  );
  expect(rising).toHaveLength(1);
  expect(lines.filter((line) => line.endsWith("+6.00 ± 0.00 per hour, growing"))).toHaveLength(1);
});

test("growth of the memory that V8 reserves for the heap is not reported as a leak", () => {
  const samples = hours((minute) => ({ rssMb: 100 + minute / 10, heldMb: 50 + minute / 10 }));
  expect(judgeSamples("gateway", samples, MINUTE_MS)).toMatchObject({ rising: [] });
});

test("growth of the resident pages of mapped files is not reported as a leak", () => {
  const samples = hours((minute) => ({ rssMb: 100 + minute / 10, mappedMb: 20 + minute / 10 }));
  expect(judgeSamples("gateway", samples, MINUTE_MS)).toMatchObject({ rising: [] });
});

test("pages of mapped files that the kernel drops do not hide a leak", () => {
  const samples = hours((minute) => ({ mappedMb: 20 - minute / 10 }));
  expect(judgeSamples("gateway", samples, MINUTE_MS)).toMatchObject({ rising: ["gateway's off-heap memory"] });
});

test("five minutes of samples give no verdict on leaks", () => {
  expect(judgeSamples("gateway", hours(() => ({})).slice(0, 5), MINUTE_MS)).toEqual({ lines: [], rising: [] });
});
