/** The model of validator set changes with two heights. `npm run sim -- model` searches three. */
import { expect, test } from "vitest";
import { exploreSeats, type SeatBug } from "./seatModel";

test("in a model of validator set changes over two heights, no height forks, and liars never get enough seats to fork", () => {
  expect(exploreSeats({ heights: 2, bug: null })).toEqual({ states: 176_339, broken: null });
});

test.each<readonly [string, SeatBug, string, string]>([
  [
    "a new validator needs no operator's approval",
    "nobody needs to vouch",
    "liars could fork height 2",
    "gives seat 0 to the lying newcomer",
  ],
  [
    "a replaced validator set can still decide the next height",
    "the next height is decided by the old set too",
    "two blocks of height 2 are final",
    "gives seat 0 to the honest newcomer",
  ],
  [
    "amended parameters apply one height early",
    "an amendment applies one height early",
    "the final block of height 1 breaks its parameters",
    "amends the parameters",
  ],
  [
    "approvals of an adopted amendment can be used again",
    "an approval counts under a later set",
    "an amendment takes effect again after height 2",
    "amends the parameters",
  ],
])("the model checker finds a counterexample if %s", (_, bug, promise, change) => {
  const { broken } = exploreSeats({ heights: 2, bug });
  expect([broken?.promise, broken?.steps[0]]).toEqual([promise, `A of height 1 ${change}`]);
});
