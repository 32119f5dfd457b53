/** The pages of honest nodes say nothing false in a few runs, and the page oracle notices if they do. */
import { expect, test } from "vitest";
import { configFor } from "@/extras/simulator/campaigns/campaign";
import { advance, play } from "@/extras/simulator/run";
import { recordFact } from "@/extras/simulator/traces/recording";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { PRESETS } from "@/lib/protocol/chain/params";
import { REASON } from "@/lib/protocol/chain/votes";
import { returnWithPages } from "./returns";
import { forkWithPages, runWithPages } from "./runs";
import { awaitCalm, verdictOf, watchPages } from "./watch";

test.each([
  ["a change of the set", "changes", 1],
  ["a newcomer whose only link breaks every second", "changes", 374_678_586],
  ["a restarted validator that loses its only link for six seconds", "swarm", 374_679_171],
  ["an observer that learns of its lag from a faulty validator", "envelope", 592],
  ["a liar's false reason", "twins", 24],
  ["a revival that begins a new era", "revival", 3],
] as const)("no page makes a false claim in a run with %s", (_, kind, seed) => {
  const { violation, counts } = runWithPages(seed, configFor(kind, seed, null));
  expect(violation).toBeNull();
  expect(counts["pages checked"]).toBeGreaterThan(0);
});

test.each([
  ["pause", 20_000],
  ["close", 95_000],
] as const)("a slow validator that returns after a %s says once which blocks it has fetched", (how, absentMs) => {
  const { violation, views } = returnWithPages(
    1,
    { params: PRESETS.steady, seats: 4, how, absentMs, cpuMs: 30 },
    8_000,
  );
  expect(violation).toBeNull();
  expect(views.map(({ caughtUp }) => caughtUp?.from)).toEqual([undefined, undefined, undefined, 1]);
});

test("an honest validator that has signed both blocks of a fork across rounds is not called a liar", () => {
  expect(forkWithPages(3)).toEqual({ violation: null, signedBoth: true });
});

test("the oracle reports a vote that was not cast, and a warning that does not end", () => {
  const world = createWorld(1, { ...calmConfig(4, PRESETS.fast), chaosMs: 500 }, { recorded: true });
  const watch = watchPages(world);
  advance(world, 1, () => false);
  const vote = { kind: "nullify", height: 1, round: 0, seat: 1, blockId: null, reason: REASON.noQuorum } as const;
  for (const host of world.hosts) {
    recordFact(world, host, { type: "counted", ...vote });
    recordFact(world, host, { type: "storage", full: true });
  }
  play(world);
  awaitCalm(world, watch, 500);
  expect(verdictOf(watch)?.detail).toMatch(/rule 3: the grid invents a vote.*rule 6: .*storage-full/s);
});
