import { expect, test } from "vitest";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { createRaceWatch, RACE } from "./race";
import { createRecorder } from "./recorder";

function watchAfter(count: number, gapMs: number, txCount = 100) {
  const watch = createRaceWatch();
  for (let block = 1; block <= count; block++) watch.noteBlock(block * gapMs, txCount);
  return (afterMs: number) => watch.isRacing(count * gapMs + afterMs);
}

test("a table races at more than ten blocks a second, but not with the Fast pace's empty blocks or a short burst", () => {
  expect([watchAfter(100, 90)(0), watchAfter(100, 250)(0), watchAfter(RACE.blocks - 1, 1)(0)]).toEqual([
    true,
    false,
    false,
  ]);
});

test("a program that awaits each transaction makes no race, however quick the blocks are", () => {
  expect([watchAfter(100, 15, 1)(0), watchAfter(100, 40, 20)(0)]).toEqual([false, true]);
});

test("a race ends when the blocks stop, and when the clock is set back", () => {
  const isRacing = watchAfter(100, 40);
  expect([isRacing(500), isRacing(RACE.withinMs), isRacing(-60_000)]).toEqual([true, false, false]);
});

test("a slow table does not seem to race when the clock is set back to the time of its earlier blocks", () => {
  const watch = createRaceWatch();
  const times = Array.from({ length: 2 * RACE.blocks }, (_, block) => 3_000 * (block % (RACE.blocks - 1)));
  const seen = times.flatMap((atMs) => {
    const before = watch.isRacing(atMs);
    watch.noteBlock(atMs, 100);
    return [before, watch.isRacing(atMs)];
  });
  expect(seen).not.toContain(true);
});

test("a validator records no inputs during a race, and resumes five seconds after it", () => {
  const { node } = createTestNode();
  let isRacing = false;
  const recorder = createRecorder(
    () => 0,
    () => isRacing,
  );
  function stepsAt(monotonicMs: number, races: boolean): number {
    isRacing = races;
    recorder.before(node);
    recorder.after({ monotonicMs, wallMs: 0 }, { type: "woke" }, []);
    return recorder.recording()?.steps.length ?? 0;
  }
  expect([stepsAt(0, false), stepsAt(1, true), stepsAt(5_001, false), stepsAt(5_002, false)]).toEqual([1, 0, 0, 1]);
});
