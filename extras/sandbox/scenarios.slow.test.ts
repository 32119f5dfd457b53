/** Every scenario passes on a virtual clock, whatever the seed, within a second. */
import { describe, expect, test } from "vitest";
import { digestOf } from "@/extras/simulator/world/digest";
import { SCENARIOS, scenarioOf } from "@/lib/scenarios/all";
import { advance as advancePlay, beginPlay, type Play, type Sight, withResult } from "@/lib/scenarios/play";
import type { Act, Scenario } from "@/lib/scenarios/scenario";
import type { View } from "@/lib/trace/view";
import { SETTINGS } from "@/lib/validator/port/sandbox";
import { ADDED_SCENARIOS } from "./scenarios";
import { advance, createSandbox, perform, type Sandbox, wallMs } from "./table";
import { carryOut, playScenario } from "./testing/playScenario";

const SEEDS = [1, 2];

// The folder `ethereum` plays the remaining scenario.
describe.each(SCENARIOS.map((scenario) => [scenario.id, scenario] as const))("the lab scenario '%s'", (_, scenario) => {
  const digests = new Map<number, string>();

  test.each(SEEDS)("passes with seed %i", (seed) => {
    const { play, sandbox } = playScenario(scenario, seed);
    digests.set(seed, digestOf(sandbox.world));
    expect({ state: play.state, why: play.why, verdicts: play.verdicts }).toEqual({
      state: "passed",
      why: null,
      verdicts: scenario.steps.map(({ expect: expected }) => (expected === undefined ? null : "pass")),
    });
    expect(play.said.every((text) => text.length > 0 && !text.includes("undefined") && !text.includes("nobody"))).toBe(
      true,
    );
  });

  test("runs identically twice with the same seed (S12)", () => {
    const digest = () => digestOf(playScenario(scenario, 1).sandbox.world);
    expect(digest()).toBe(digests.get(1) ?? digest());
  });
});

test.each([
  ["committer-silent", "commitment"],
  ["proposer-silent", "proposal"],
] as const)(
  "the scenario %s names the validator that it silenced, even if other validators withhold a message too",
  (id, what) => {
    const chosen = playScenario(scenarioOf(id) as Scenario, 3).play.told.find(({ type }) => type === "inject");
    const told = chosen?.type === "inject" ? chosen.seat : null;
    const mishaps = [0, 1, 2, 3]
      .filter((seat) => seat !== told)
      .map((seat) => ({ type: "inject", seat, fault: { type: "withhold", what, rounds: 1 } }) as const);
    const { play } = playScenario(scenarioOf(id) as Scenario, 3, mishaps);
    expect({ state: play.state, why: play.why }).toEqual({ state: "passed", why: null });
    expect(play.said[1]).toContain(`no ${what} from seat ${told}`);
  },
);

test("there are 18 distinct scenario IDs, and an unknown ID finds no scenario", () => {
  expect(new Set([...SCENARIOS, ...ADDED_SCENARIOS].map(({ id }) => id)).size).toBe(18);
  expect(scenarioOf("no such thing")).toBeUndefined();
});

describe("a scenario does not pass without its expected events:", () => {
  const without = (scenario: Scenario, type: Act["type"]): Scenario => ({
    ...scenario,
    steps: scenario.steps.map((step) => ({
      ...step,
      act: (scene) => (step.act?.(scene) ?? []).filter((act) => act.type !== type),
    })),
  });

  test.each([
    ["happy", "submit", "The transaction is final"],
    ["forged-vrf", "submit", "The table continues, all validators agree, and no transaction is lost"],
    ["late-joiner", "inject", "4 blocks are final without it"],
    ["reload", "restart", "It has restarted from its stored state"],
    ["bad-network", "inject", "3 blocks are final under these conditions"],
    ["load", "submit", "All of them are final, each at its own position"],
  ] as const)("'%s' times out if its '%s' actions are removed", { tags: "long" }, (id, type, text) => {
    const { play } = playScenario(without(scenarioOf(id) as Scenario, type), 1);
    expect({ state: play.state, why: play.why }).toEqual({ state: "failed", why: `not seen in time: ${text}` });
  });

  const begun = (): Sandbox => {
    const sandbox = createSandbox({ ...SETTINGS, preset: "fast", delayMs: 20 });
    advance(sandbox, 3_000);
    return sandbox;
  };
  const sightOf = (sandbox: Sandbox): Sight => ({
    nowMs: wallMs(sandbox),
    view: sandbox.views[3] as View,
    cast: [0, 1, 2, 3],
    liars: [],
    views: new Map(sandbox.views.entries()),
  });

  test("'load' does not count final transactions that it did not submit", () => {
    const sandbox = begun();
    const sight = sightOf(sandbox);
    let play: Play = advancePlay(beginPlay(scenarioOf("load") as Scenario, sight), sight).play;
    for (let i = 0; i < 200; i++) play = withResult(play, { seat: 0, id: `lost ${i}`, duplicate: false });
    const later = { ...sight.view, final: sight.view.final + 200 };
    ({ play } = advancePlay(play, { ...sight, view: later, views: new Map([[3, later]]) }));
    expect({ state: play.state, verdicts: play.verdicts }).toEqual({ state: "running", verdicts: ["open", "open"] });
  });

  test("'reload' passes no further step until the validator has restarted", () => {
    const sandbox = begun();
    let play = beginPlay(scenarioOf("reload") as Scenario, sightOf(sandbox));
    const goOn = (looks: number, isDone: () => boolean): void => {
      for (let look = 0; look < looks && !isDone(); look++) {
        const { play: next, acts } = advancePlay(play, sightOf(sandbox));
        play = next;
        for (const act of acts) if (act.type !== "restart") play = carryOut(sandbox, play, act);
        advance(sandbox, sandbox.world.nowMs + 100);
      }
    };
    goOn(40, () => false);
    expect(play).toMatchObject({ begun: true, verdicts: ["pass", "open", "open", "open"] });
    perform(sandbox, { type: "restart", seat: 0 });
    goOn(200, () => play.state !== "running");
    expect({ why: play.why, verdicts: play.verdicts }).toEqual({ why: null, verdicts: Array(4).fill("pass") });
  });
});
