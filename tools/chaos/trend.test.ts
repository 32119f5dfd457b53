import { describe, expect, test } from "vitest";
import { integer, randomStream } from "@/extras/simulator/world/random";
import { SAMPLES_MIN, trendOf } from "./trend";

const MINUTE_MS = 60_000;
const noise = randomStream(1, "trend");
/**
 * An hour of samples from a process that uses about 100 MB.
 * @param perHour the growth per hour
 */
const memory = (perHour: number, noiseMax = 5): readonly number[] =>
  Array.from({ length: 60 }, (_, minute) => 100 + (perHour * minute) / 60 + integer(noise, 0, noiseMax));

describe("the trend of a process's memory samples", () => {
  test("is the slope per hour if the growth is linear", () => {
    expect(trendOf(memory(12, 0), MINUTE_MS)).toMatchObject({
      perHour: expect.closeTo(12),
      plusMinus: expect.closeTo(0),
    });
  });

  test("counts as rising for a leak, but not for random noise", () => {
    expect(trendOf(memory(12), MINUTE_MS)?.rises).toBe(true);
    for (let i = 0; i < 50; i++) expect(trendOf(memory(0), MINUTE_MS)?.rises).toBe(false);
  });

  test("does not count as rising if the samples are constant or falling", () => {
    expect(trendOf(memory(0, 0), MINUTE_MS)).toMatchObject({ perHour: 0, plusMinus: 0, rises: false });
    expect(trendOf(memory(-12), MINUTE_MS)?.rises).toBe(false);
  });

  test("has a wider error margin for a slow wave than for random noise", () => {
    const wave = Array.from({ length: 60 }, (_, minute) => 100 + 10 * Math.sin(minute / 19));
    const [first, second] = [trendOf(wave, MINUTE_MS), trendOf(memory(0, 10), MINUTE_MS)];
    expect(first?.plusMinus).toBeGreaterThan(2 * (second?.plusMinus ?? 0));
  });

  test("is null if there are too few samples", () => {
    expect(trendOf(memory(12).slice(0, SAMPLES_MIN - 1), MINUTE_MS)).toBe(null);
  });
});
