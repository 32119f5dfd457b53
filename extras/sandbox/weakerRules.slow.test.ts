/** The two lessons on weaker rules: the same votes fork the chain by such a rule, and not by ours. */
import { expect, test } from "vitest";
import { digestOf } from "@/extras/simulator/world/digest";
import { present } from "@/lib/base/assert";
import { versionsIn } from "@/lib/scenarios/comparison";
import { majority } from "@/lib/scenarios/majority";
import { oneRound } from "@/lib/scenarios/oneRound";
import { formatInstant, parseInstant } from "@/lib/validator/port/sandboxLink";
import { playScenario } from "./testing/playScenario";
import { openInstant } from "./timeline";

const RUNS = [
  ["fast", 1],
  ["fast", 2],
  ["steady", 3],
] as const;

test.each(RUNS)("one round of signatures would take a payment back (%s, seed %i)", (preset, seed) => {
  const { play, sandbox } = playScenario(oneRound, seed, [], undefined, { preset });
  expect({ state: play.state, why: play.why }).toEqual({ state: "passed", why: null });
  const comparison = present(play.comparison, "a comparison");
  const [lone, ...others] = comparison.rows;
  const finals = sandbox.world.hosts.map(({ disk }) => disk.blocks[comparison.shared.height]);
  expect(comparison.rows.map(({ ours }) => ours?.id)).toEqual(finals.map((it) => it?.blockId));
  expect([versionsIn(comparison, "weak"), versionsIn(comparison, "ours")]).toEqual([2, 1]);
  expect(others.map(({ weak }) => weak)).toEqual(others.map(({ ours }) => ours));
  expect(lone?.weak?.text).toMatch(/^Uma pays Vic/);
  expect(finals[0]?.txIds).not.toContain(play.sent.at(-1)?.id);
  expect(sandbox.views.flatMap(({ seats }) => seats.filter(({ evidence }) => evidence > 0))).toEqual([]);
});

test.each(RUNS)("a simple majority would let one liar of five spend a coin twice (%s, seed %i)", (preset, seed) => {
  const { play, sandbox } = playScenario(majority, seed, [], undefined, { preset });
  expect({ state: play.state, why: play.why }).toEqual({ state: "passed", why: null });
  const comparison = present(play.comparison, "a comparison");
  expect([versionsIn(comparison, "weak"), versionsIn(comparison, "ours")]).toEqual([2, 1]);
  const honest = [4, 1, 2, 3].map((seat) => sandbox.world.hosts[seat]?.disk.blocks[comparison.shared.height]);
  expect(comparison.rows.map(({ ours }) => ours?.id)).toEqual(honest.map((it) => it?.blockId));
  const proposed = [4, 2].map((seat) => sandbox.views[seat]?.failed.find((it) => it.height > comparison.shared.height));
  expect(proposed.map((it) => [it?.proposal?.blockId, it?.proposal?.txCount])).toEqual(
    [0, 2].map((row) => [comparison.rows[row]?.weak?.id, 1]),
  );
});

test("a sandbox's link replays the liar's two blocks event by event", () => {
  const { settings, commands, world } = playScenario(majority, 1).sandbox;
  const query = new URLSearchParams(formatInstant({ settings, commands, events: world.events }) ?? "");
  const { instant, warnings } = parseInstant(query);
  expect(warnings).toEqual([]);
  expect(digestOf(openInstant(instant).sandbox.world)).toBe(digestOf(world));
});
