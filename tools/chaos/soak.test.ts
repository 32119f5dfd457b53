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

test("a line says what a process has, and nothing of what it has not", () => {
  expect(sampleLine("seat 0", SAMPLE)).toBe(
    "seat 0    100.0 MB, 20.0 MB of mapped files, heap 30.0 MB, 50.0 MB reserved for the heap, 12 threads, 40 files, block 7",
  );
});

test("what grows only in the first half is a cache that fills", () => {
  const samples = hours((minute) => ({ rssMb: 100 + Math.min(minute, 50) }));
  expect(judgeSamples("gateway", samples, MINUTE_MS)).toMatchObject({ rising: [] });
});

test.each<readonly [keyof Sample, number]>([
  ["rssMb", 100],
  ["heapMb", 30],
  ["threads", 12],
  ["files", 40],
])("%s that rise to the end are a leak", (key, first) => {
  const { lines, rising } = judgeSamples(
    "gateway",
    hours((minute) => ({ [key]: first + minute / 10 })),
    MINUTE_MS,
  );
  expect(rising).toHaveLength(1);
  expect(lines.filter((line) => line.endsWith("+6.00 ± 0.00 per hour, growing"))).toHaveLength(1);
});

test("memory that V8 holds for the heap, and gives back hours later, is no leak", () => {
  const samples = hours((minute) => ({ rssMb: 100 + minute / 10, heldMb: 50 + minute / 10 }));
  expect(judgeSamples("gateway", samples, MINUTE_MS)).toMatchObject({ rising: [] });
});

test("pages of mapped files that the kernel reads again are no leak", () => {
  const samples = hours((minute) => ({ rssMb: 100 + minute / 10, mappedMb: 20 + minute / 10 }));
  expect(judgeSamples("gateway", samples, MINUTE_MS)).toMatchObject({ rising: [] });
});

test("pages of mapped files that the kernel drops do not hide a leak", () => {
  const samples = hours((minute) => ({ mappedMb: 20 - minute / 10 }));
  expect(judgeSamples("gateway", samples, MINUTE_MS)).toMatchObject({ rising: ["gateway's off-heap memory"] });
});

test("a few minutes say nothing", () => {
  expect(judgeSamples("gateway", hours(() => ({})).slice(0, 5), MINUTE_MS)).toEqual({ lines: [], rising: [] });
});
