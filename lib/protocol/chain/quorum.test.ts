import { describe, expect, test } from "vitest";
import { faultyMax, quorum } from "./quorum";

/** Seats that must lie before two different blocks of one height can both be final. */
const forkingSeatsMin = (n: number): number => 2 * quorum(n) - n;

describe("P2: a quorum", () => {
  test.each([
    [1, 0, 1],
    [2, 0, 2],
    [3, 0, 3],
    [4, 1, 3],
    [5, 1, 4],
    [6, 1, 5],
    [7, 2, 5],
    [10, 3, 7],
    [13, 4, 9],
    [16, 5, 11],
    [64, 21, 43],
  ])("among %i validators tolerates %i faults and needs %i votes", (n, f, q) => {
    expect([faultyMax(n), quorum(n)]).toEqual([f, q]);
  });

  const sizes = Array.from({ length: 64 }, (_, i) => i + 1);

  test.each(sizes)("among %i validators overlaps any other in f + 1, and needs no faulty validator", (n) => {
    expect(forkingSeatsMin(n)).toBeGreaterThanOrEqual(faultyMax(n) + 1);
    expect(quorum(n)).toBeLessThanOrEqual(n - faultyMax(n));
  });

  test.each(sizes)("among %i validators is the smallest count above 2n/3, and f the largest below n/3", (n) => {
    const f = sizes.filter((faulty) => 3 * faulty < n).length;
    const q = sizes.find((size) => 3 * size > 2 * n);
    expect([faultyMax(n), quorum(n)]).toEqual([f, q]);
  });

  test.each([4, 7, 10, 13])("among %i validators allows a fork only if at least f + 1 are faulty", (n) => {
    expect(forkingSeatsMin(n)).toBe(faultyMax(n) + 1);
  });
});
