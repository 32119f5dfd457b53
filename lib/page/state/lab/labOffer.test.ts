/** The alternative that is offered for a scenario that cannot run. */
import { expect, test } from "vitest";
import { ADDED_SCENARIOS, SANDBOX_SCENARIOS } from "@/extras/sandbox/scenarios";
import { SETTINGS } from "@/lib/validator/port/sandbox";
import { parseInstant } from "@/lib/validator/port/sandboxLink";
import { offerFor, sandboxHref } from "./labOffer";

test.each([
  ["comitter-silent", "committer-silent"],
  ["forged", "forged-vrf"],
  ["DUPLICATES", "duplicate"],
  ["", "happy"],
])("for the unknown scenario '%s', the lab suggests %s", (id, wanted) => {
  const offer = offerFor({ id, why: "" }, ADDED_SCENARIOS);
  expect(offer.type).toBe("other");
  expect(offer.scenario.id).toBe(wanted);
});

test.each(SANDBOX_SCENARIOS.map((scenario) => [scenario.id, scenario] as const))(
  "the scenario %s has a sandbox link whose settings meet its requirements",
  (id, scenario) => {
    expect(offerFor({ id, why: "the table is too large" }, ADDED_SCENARIOS)).toMatchObject({
      type: "sandbox",
      scenario,
    });
    const query = new URLSearchParams(sandboxHref(scenario).split("?")[1]);
    const { instant, warnings } = parseInstant(query);
    expect(warnings).toEqual([]);
    const [min, max] = scenario.needs.seats;
    expect(instant.settings.seats).toBeGreaterThanOrEqual(min);
    expect(instant.settings.seats).toBeLessThanOrEqual(max);
    expect(instant.settings.delegation).toBe(scenario.needs.delegation ?? SETTINGS.delegation);
    expect(query.get("run")).toBe(id);
  },
);
