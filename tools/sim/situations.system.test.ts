/** The replay and the search, with real runs in worker processes. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withWorkspace } from "@/tools/harness/workspace";
import { reachSituations, type SituationSeeds, situationSeeds } from "./situations";

const COMMON = "an empty block became final";
/** Twins runs have no operators. */
const NEVER = "a table was amended";

const reach = (seeds: SituationSeeds, count: number) =>
  withWorkspace("situations", async ({ folder }) => {
    const file = join(folder, "seeds.json");
    writeFileSync(file, JSON.stringify(seeds));
    const { runs, marks } = await reachSituations({ from: 1, count }, () => undefined, file);
    return { runs, marks, seeds: situationSeeds(file) };
  });

test("the simulator searches for a seed that reaches a coverage goal, saves the seed, and then needs only one run", async () => {
  const { seeds, runs } = await reach({ [COMMON]: { kind: "twins", seed: null } }, 1_000);
  expect(runs).toBeLessThan(1_000);
  expect(await reach(seeds, 1_000)).toMatchObject({ runs: 1, seeds, marks: { [COMMON]: expect.any(Number) } });
});

test("if a saved seed no longer reaches its coverage goal, the simulator tries a limited number of other seeds", async () => {
  const seeds = { [NEVER]: { kind: "twins", seed: 9 } } as const;
  const reached = await reach(seeds, 2);
  expect(reached).toMatchObject({ runs: 3, seeds });
  expect(reached.marks).not.toHaveProperty([NEVER]);
});
