import { expect, test } from "vitest";
import { emptyTally } from "@/extras/simulator/campaigns/campaign";
import { MARKS } from "@/extras/simulator/oracle/marks";
import { EXIT, exitCodeOf, unreachedOf } from "./report";
import { situationSeeds } from "./situations";

test("tools/bench/results/situationSeeds.json lists exactly the simulator's coverage goals", () => {
  expect(Object.keys(situationSeeds()).sort()).toEqual(MARKS.toSorted());
});

test("npm run sim fails if it misses a coverage goal, but the exit code of a violated invariant takes precedence", () => {
  const [missed, ...others] = MARKS;
  const unreached = unreachedOf({ ...emptyTally(), marks: Object.fromEntries(others.map((mark) => [mark, 1])) });
  expect(unreached).toEqual([missed]);
  expect(exitCodeOf([], unreached)).toBe(EXIT.unreached);
  expect(exitCodeOf([{ invariant: "L1" }], unreached)).toBe(EXIT.liveness);
});
