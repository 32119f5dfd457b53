/** P22: runs about old blocks reach outlines, backfill and repair, and keep S17 and L7. */
import { expect, test } from "vitest";
import { runPart } from "@/extras/simulator/campaigns/campaign";
import { historyOf } from "@/extras/simulator/faults/seatingSwarm";
import { lacksOf } from "@/extras/simulator/oracle/history";
import { createWorld } from "@/extras/simulator/world/build";
import { present } from "@/lib/base/assert";
import { play } from "./run";

test("simulated nodes skip, backfill and repair blocks without violating an invariant", async () => {
  const { failures, marks } = await runPart({ kind: "history", from: 0, count: 6, seats: 2 });
  expect(failures).toEqual([]);
  expect(Object.keys(marks)).toEqual(
    expect.arrayContaining([
      "blocks were skipped by an outline",
      "skipped blocks were backfilled",
      "a damaged block was repaired",
    ]),
  );
});

test("L6: a pruning node does not stay stuck on missing blocks that its peers have already pruned", async () => {
  expect((await runPart({ kind: "window", from: 499, count: 1, seats: null })).failures).toEqual([]);
});

test("L7: the invariant checker reports an unrepaired block only while an honest peer can serve that block", () => {
  const { seating: _, ...config } = historyOf(1, 2);
  const world = createWorld(1, config);
  play(world);
  expect(lacksOf(world)).toEqual([]);
  const host = present(world.hosts[0], "a host");
  host.unreadable.add(2);
  expect(lacksOf(world).filter(({ what }) => what === "damaged")).toMatchObject([{ height: 2, host: { index: 0 } }]);
  for (const { unreadable } of world.hosts) unreadable.add(2);
  expect(lacksOf(world)).toEqual([]);
});
