/** The judgement of a two-hour soak test, on series with the noise and the sawtooth of real processes. */
import { expect, test } from "vitest";
import { integer, randomStream } from "@/extras/simulator/world/random";
import { findLeaks } from "./leaks";
import { judgeShortRun, type Sample } from "./soak";

/** The megabytes that a process has gained after so many minutes. */
type Rise = (minute: number) => number;

const level: Rise = () => 0;
const step = (atMinute: number, mb: number) => (minute: number) => (minute >= atMinute ? mb : 0);
const stairs = (everyMinutes: number, mb: number) => (minute: number) => mb * Math.floor(minute / everyMinutes);
/** The ID index merges every 44 minutes at 100 tx/s. */
const merges: Rise = (minute) => Math.min(stairs(44, 8)(minute), 25);

async function soak(
  seed: number,
  offHeap: Rise,
  heap: Rise,
  { lastMinute = Number.POSITIVE_INFINITY, doublingsMax = 2 } = {},
) {
  const noise = randomStream(seed, "leaks");
  let minutes = 0;
  const sampleAt = (minute: number): Sample => ({
    ...{ mappedMb: 20, heldMb: 50, threads: 12, files: 40, streams: null, block: null },
    rssMb: 130 + offHeap(minute) + integer(noise, 0, 20) / 10,
    heapMb: 30 + heap(minute) + (4 * (minute % 3)) / 3,
  });
  async function take(minute: number) {
    if (minute > lastMinute) return null;
    minutes = minute;
    return new Map([["seat", sampleAt(minute)]]);
  }
  const { leaks } = await findLeaks({ planned: 120, doublingsMax, everyMs: 60_000, take, onExtended() {} });
  return { leaks, minutes };
}

const [OFF_HEAP, HEAP] = ["seat's off-heap memory", "seat's heap"];

test.each<[string, Rise, Rise, number, string[]]>([
  ["passes a process with constant memory", level, level, 120, []],
  ["passes a single jump in heap size", level, step(90, 54), 240, []],
  ["passes off-heap growth that stops at 25 MB", merges, level, 480, []],
  ["passes bounded off-heap growth plus one late jump in heap size", merges, step(400, 33), 480, []],
  ["reports a leak of 3 MB an hour", (minute) => minute / 20, level, 480, [OFF_HEAP]],
  ["reports off-heap memory that keeps growing in jumps of 8 MB", stairs(44, 8), level, 480, [OFF_HEAP]],
  ["reports a heap that grows every 100 minutes", level, stairs(100, 33), 480, [HEAP]],
  ["reports a slow leak masked by bounded growth", (minute) => merges(minute) + minute / 30, level, 480, [OFF_HEAP]],
  ["reports a slow leak masked by one large jump", level, (minute) => step(90, 54)(minute) + minute / 30, 480, [HEAP]],
])("the leak detector %s", async (_what, offHeap, heap, minutes, leaks) => {
  for (let seed = 0; seed < 3; seed++)
    expect(await soak(seed, offHeap, heap), `seed ${seed}`).toEqual({ minutes, leaks });
});

test("memory growth counts as a leak if the soak test is interrupted before it can confirm that the growth has stopped", async () => {
  expect(await soak(1, merges, level, { lastMinute: 150 })).toEqual({ minutes: 150, leaks: [OFF_HEAP] });
});

test("a soak test of fixed duration reports a leak if memory is still growing at its end", async () => {
  expect(await soak(1, merges, level, { doublingsMax: 0 })).toEqual({ minutes: 120, leaks: [OFF_HEAP] });
});

/** Judges 12 minutes, with a sample every 15 seconds and the sawtooth of the ID index. */
function shortSoak(offHeap: Rise, heap: Rise, files: Rise, length = 48) {
  const noise = randomStream(1, "leaks");
  const samples = Array.from({ length }, (_, i) => (i + 1) / 4).map((minute) => ({
    ...{ mappedMb: 20, heldMb: 50, threads: 12, streams: null, block: null },
    rssMb: 130 + offHeap(minute) + integer(noise, 0, 20) / 10,
    heapMb: 30 + heap(minute) + (4 * (minute % 2.7)) / 2.7,
    files: 40 + files(minute) + integer(noise, 0, 1),
  }));
  return judgeShortRun("seat", samples);
}

test.each<[string, Rise, Rise, Rise, string[]]>([
  ["passes caches that grow by 60 MB an hour", (minute) => minute, (minute) => minute, level, []],
  ["passes memory growth that levels off", (minute) => 60 * (1 - Math.exp(-minute / 3)), level, level, []],
  ["passes single jumps in memory and open files", step(5, 25), step(8, 54), step(7, 6), []],
  ["reports a leak of 1 kB per transaction", (minute) => 6 * minute, (minute) => 6 * minute, level, [OFF_HEAP, HEAP]],
  ["reports a growing number of open files", level, level, stairs(50 / 60, 1), ["seat's open files"]],
])("a 12-minute soak test %s", (_what, offHeap, heap, files, leaks) => {
  expect(shortSoak(offHeap, heap, files).rising).toEqual(leaks);
});

test("a short soak test with too few samples gives no verdict on leaks", () => {
  expect(shortSoak(level, level, level, 19).lines).toEqual([]);
});
