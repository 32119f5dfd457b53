/** The scenarios without a liar at other sizes than four, and where the other seats belong to other people. */
import { expect, test } from "vitest";
import { SCENARIOS, scenarioOf } from "@/lib/scenarios/all";
import type { Scenario } from "@/lib/scenarios/scenario";
import { obey, playScenario } from "./testing/playScenario";

const HONEST = SCENARIOS.filter(({ needs }) => needs.liars === undefined && needs.seats[1] >= 7).map(({ id }) => id);
const EDGE_CASES = ["committer-silent", "proposer-silent", "short-of-quorum"];

test.each([
  ...HONEST.map((id) => [id, 7] as const),
  ...EDGE_CASES.flatMap((id) => [[id, 5] as const, [id, 12] as const]),
])("the lab scenario '%s' passes with %i validators", (id, seats) => {
  const { play } = playScenario(scenarioOf(id) as Scenario, 1, [], undefined, { seats });
  expect({ state: play.state, why: play.why }).toEqual({ state: "passed", why: null });
});

test.each([
  ["short-of-quorum", 4, [3], "Ask seat 0 to press Pause."],
  ["short-of-quorum", 7, [6], "Ask seat 0 and seat 1 to press Pause."],
  ["carried", 4, [3], "Ask seat 0 to press Pause."],
  ["late-joiner", 4, [3], "to press Pause."],
  ["proposer-silent", 4, [], "Ask seat 0 to press Pause."],
] as const)(
  "the lab scenario '%s' with %i validators passes by asking other users to pause the validators that it cannot control",
  (id, seats, cast, asked) => {
    const { play } = playScenario(scenarioOf(id) as Scenario, 1, [], undefined, { seats, cast, onSaid: obey });
    expect(play.said[0]).toContain(asked);
    expect({ state: play.state, why: play.why }).toEqual({ state: "passed", why: null });
  },
);

test.each(EDGE_CASES)(
  "a user who controls only one of eight validators can play the scenario %s if the other users follow its prompts",
  (id) => {
    const { play } = playScenario(scenarioOf(id) as Scenario, 1, [], undefined, { seats: 8, cast: [7], onSaid: obey });
    expect(play).toMatchObject({ state: "passed", failed: { height: expect.any(Number) } });
  },
);
