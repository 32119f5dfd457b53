/** P43: which era the heights that peers prove must have. */
import { expect, test } from "vitest";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { ageGoal, createSync, noteEra } from "./sync";

test("an era that former validators may have forged ends with their goal, or no honest peer could prove a height again", () => {
  const sync = createSync();
  noteEra(sync, 900, 0);
  ageGoal(sync, 2, { height: 5, round: 7 * ROUNDS_MAX });
  expect(sync.era).toBe(900);
  ageGoal(sync, 2, { height: 6, round: 7 * ROUNDS_MAX });
  expect(sync.era).toBe(7);
});
