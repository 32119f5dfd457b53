/** The scenarios at the start page's pace, where round 0 waits for a silent leader and later rounds do not (P44). */
import { expect, test } from "vitest";
import { SCENARIOS, scenarioOf } from "@/lib/scenarios/all";
import type { Scenario } from "@/lib/scenarios/scenario";
import { obey, playScenario } from "./testing/playScenario";

test.each(SCENARIOS)("the lab scenario $id passes at the Steady pace", (scenario) => {
  const { play } = playScenario(scenario, 1, [], undefined, { preset: "steady" });
  expect({ state: play.state, why: play.why }).toEqual({ state: "passed", why: null });
});

test.each([
  ["committer-silent", 5, []],
  ["proposer-silent", 4, []],
  ["short-of-quorum", 4, [3]],
] as const)(
  "the edge case %s holds a round that has timed out, also if a person has paused for it",
  (id, seats, cast) => {
    for (let seed = 1; seed <= 12; seed++) {
      const staging = { preset: "steady", seats, cast, onSaid: obey } as const;
      const { play, sandbox } = playScenario(scenarioOf(id) as Scenario, seed, [], undefined, staging);
      const held = sandbox.views[seats - 1]?.failed.find(
        (it) => it.height === play.failed?.height && it.round === play.failed.round,
      );
      expect(play.state, `seed ${seed}`).toBe("passed");
      expect(held && held.skipped === undefined, `seed ${seed}`).toBe(true);
    }
  },
);
