import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { fullBucket, spend, type TokenRate, tokensAt } from "./tokenBucket";

const RATE: TokenRate = { burst: 10, perSecond: 4 };

describe("a token bucket", () => {
  test("starts full, and refills up to its burst size", () => {
    const bucket = fullBucket();
    expect(tokensAt(bucket, RATE, 0)).toBe(10);
    expect(spend(bucket, RATE, 10, 0)).toBe(0);
    expect(tokensAt(bucket, RATE, 250)).toBe(1);
    expect(tokensAt(bucket, RATE, 3_600_000)).toBe(10);
  });

  test("has a negative balance after overspending, until the refill covers the debt", () => {
    const bucket = fullBucket();
    expect(spend(bucket, RATE, 12, 0)).toBe(-2);
    expect(tokensAt(bucket, RATE, 500)).toBe(0);
  });

  test("loses no tokens when the clock is set back, and refills from the new time", () => {
    const bucket = fullBucket();
    spend(bucket, RATE, 5, 3_600_000);
    expect(spend(bucket, RATE, 1, 1_000)).toBe(4);
    expect(tokensAt(bucket, RATE, 1_250)).toBe(5);
  });
});

const rates = fc.record({ burst: fc.integer({ min: 1, max: 50 }), perSecond: fc.integer({ min: 1, max: 50 }) });

test("property: a caller that spends only available tokens gets at most burst + rate × time", () => {
  const asks = fc.array(fc.record({ waitMs: fc.nat(2_000), cost: fc.integer({ min: 1, max: 5 }) }), { maxLength: 60 });
  fc.assert(
    fc.property(rates, asks, (rate, list) => {
      const bucket = fullBucket();
      let [nowMs, spent] = [0, 0];
      for (const { waitMs, cost } of list) {
        nowMs += waitMs;
        if (tokensAt(bucket, rate, nowMs) < cost) continue;
        spend(bucket, rate, cost, nowMs);
        spent += cost;
        expect(spent).toBeLessThanOrEqual(rate.burst + (rate.perSecond * nowMs) / 1_000 + 1e-6);
      }
    }),
  );
});

test("property: spending zero tokens at any time does not change how the bucket refills", () => {
  fc.assert(
    fc.property(rates, fc.nat(60), fc.array(fc.nat(2_000), { maxLength: 20 }), (rate, cost, pauses) => {
      const [watched, left] = [fullBucket(), fullBucket()];
      spend(watched, rate, cost, 0);
      spend(left, rate, cost, 0);
      let nowMs = 0;
      for (const pauseMs of pauses) {
        nowMs += pauseMs;
        spend(watched, rate, 0, nowMs);
      }
      expect(tokensAt(watched, rate, nowMs)).toBeCloseTo(tokensAt(left, rate, nowMs), 6);
    }),
  );
});
