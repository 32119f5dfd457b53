/** The scenarios as the Lab view lists them. A table's page loads this file, and with it those of the sandbox, only for that view. */
import { SCENARIOS, withAdded } from "./all";
import { fork } from "./fork";
import { majority } from "./majority";
import type { Scenario } from "./scenario";

export const LISTED_SCENARIOS: readonly Scenario[] = [...SCENARIOS, fork, majority];

export const listedOf = (id: string): Scenario | undefined => LISTED_SCENARIOS.find((scenario) => scenario.id === id);

interface Group {
  readonly title: string;
  readonly scenarios: readonly Scenario[];
}

const FAULTS: Readonly<Record<string, readonly string[]>> = {
  "Silent validators": ["committer-silent", "proposer-silent", "short-of-quorum", "carried"],
  "Weaker rules": ["one-round", "majority"],
  "Bad networks": ["partition", "late-joiner", "bad-network"],
  Liars: ["equivocation", "forged-vrf", "fork", "sandwich"],
};

const GROUPED = Object.values(FAULTS).flat();

const GROUPS: readonly Group[] = [
  ...Object.entries(FAULTS).map(([title, ids]) => ({ title, scenarios: ids.flatMap((id) => listedOf(id) ?? []) })),
  { title: "Everyday operation", scenarios: LISTED_SCENARIOS.filter(({ id }) => !GROUPED.includes(id)) },
];

/** @param added the scenarios of the page's extensions */
export const groupsWith = (added: readonly Scenario[]): readonly Group[] =>
  GROUPS.map(({ title, scenarios }) => ({ title, scenarios: withAdded(scenarios, added) }));
