/** One liar of four cannot fork a sandbox's chain. Two can, and the honest validators then halt and name them (P24). */
import { expect, test } from "vitest";
import { digestOf } from "@/extras/simulator/world/digest";
import { SCENARIOS } from "@/lib/scenarios/all";
import { fork } from "@/lib/scenarios/fork";
import { groupsWith } from "@/lib/scenarios/groups";
import { formatInstant, parseInstant } from "@/lib/validator/port/sandboxLink";
import { ADDED_SCENARIOS, SANDBOX_SCENARIOS } from "./scenarios";
import { playScenario } from "./testing/playScenario";
import { openInstant } from "./timeline";

const { play, sandbox } = playScenario(fork, 1);

test("if two of four validators lie, the honest validators finalize different blocks, halt, and identify both liars", () => {
  expect({ state: play.state, why: play.why }).toEqual({ state: "passed", why: null });
  const [far, near] = [2, 3].map((seat) => sandbox.world.hosts[seat]?.disk.blocks ?? []);
  const shared = play.chains?.shared.height ?? 0;
  expect(near?.[shared - 1]?.blockId).toBe(far?.[shared - 1]?.blockId);
  expect(near?.[shared]?.blockId).not.toBe(far?.[shared]?.blockId);
  expect(play.chains?.halves.map(({ blocks }) => blocks[0]?.id)).toEqual(
    [near, far].map((it) => it?.[shared]?.blockId),
  );
  expect(play.chains?.liars).toEqual([0, 1]);
  for (const seat of [2, 3])
    expect(sandbox.views[seat]).toMatchObject({ mode: { type: "halted" }, halt: { liars: [0, 1] } });
});

test("a sandbox URL replays the fork scenario event by event", () => {
  const { settings, commands, world } = sandbox;
  const { instant, warnings } = parseInstant(
    new URLSearchParams(formatInstant({ settings, commands, events: world.events }) ?? ""),
  );
  expect(warnings).toEqual([]);
  expect(digestOf(openInstant(instant).sandbox.world)).toBe(digestOf(world));
});

test.each([[[]], [[1, 1]], [[3]], [[4]], [[0, 1, 2]], ["01"]])(
  "a sandbox URL's command to partition the network is ignored if its list of lying validators is invalid: %j",
  (liars) => {
    const deeds = JSON.stringify([[0, 0, { type: "split", apart: 3, liars }]]);
    expect(parseInstant(new URLSearchParams({ deeds })).instant.commands).toEqual([]);
  },
);

test("the lab lists every scenario once, and does not offer the fork scenario on real tabs", () => {
  const ids = groupsWith(ADDED_SCENARIOS).flatMap(({ scenarios }) => scenarios.map(({ id }) => id));
  expect(ids.toSorted()).toEqual(SANDBOX_SCENARIOS.map(({ id }) => id).toSorted());
  expect(SCENARIOS).not.toContain(fork);
});
