/**
 * The Lab's plays on real tabs: the same files that the simulator runs. Every tab is a person's, so each carries out what
 * its own seat is told; where somebody has to lie, that seat is a practice seat of the first page. One here;
 * `npm run chaos -- scenarios --times 20` plays all of them as often as it is told.
 */
import { expect } from "@playwright/test";
import { test } from "@/e2e/helpers/actors";
import { type Outcome, playOnTabs } from "@/e2e/helpers/stage";
import { SCENARIOS } from "@/lib/scenarios/all";
import type { Scenario } from "@/lib/scenarios/scenario";

/** The one that no other test has. ROUNDTABLE_SCENARIOS names others, or all. */
const USUAL = "carried";

const wanted = (process.env.ROUNDTABLE_SCENARIOS ?? USUAL).split(",");
const chosen: readonly Scenario[] = SCENARIOS.filter(({ id }) => wanted.includes("all") || wanted.includes(id));
const times = Number(process.env.ROUNDTABLE_SCENARIO_TIMES ?? 1);

for (const scenario of chosen)
  for (let time = 1; time <= times; time++)
    test(
      `${scenario.id}: the Lab scenario "${scenario.title}" passes on real tabs, run ${time}`,
      { tag: "@long" },
      async ({ network }, info) => {
        const outcome: Outcome = await playOnTabs(network, scenario);
        info.annotations.push({ type: "outcome", description: JSON.stringify(outcome) });
        expect(outcome).toMatchObject({ state: "passed", why: null });
      },
    );
