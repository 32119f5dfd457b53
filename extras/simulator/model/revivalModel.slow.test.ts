/** P43: the model of the revival at its smallest sizes. `npm run sim -- model` searches larger ones. */
import { expect, test } from "vitest";
import { exploreRevivals, type RevivalBug } from "./revivalModel";

test("in every state of the model, reviving a table skips no final block, and no validator signs twice", () => {
  expect(exploreRevivals({ rounds: 1, revivals: 1, bug: null })).toEqual({ states: 6_893, broken: null });
});

test.each<readonly [RevivalBug, number, number, string]>([
  ["the finality vote of a single survivor is ignored", 1, 1, "skips a round with a final block"],
  ["the revival continues in the highest round plus 1", 2, 1, "signs again"],
  ["height h + 1 starts in round 0", 1, 1, "signs again"],
  ["a participant votes on after its promise", 1, 1, "skips a round with a final block"],
  ["a promise does not cover height h + 1", 1, 1, "skips a round of height h + 1"],
  ["a report leaves out the promised round", 1, 2, "signs again"],
  ["only n − q validators survive", 1, 1, "skips a round with a final block"],
])(
  "the model checker finds that reviving a table is unsafe with the injected bug '%s'",
  (bug, rounds, revivals, promise) => {
    expect(exploreRevivals({ rounds, revivals, bug }).broken?.promise).toContain(promise);
  },
);
