/** The scenarios that every table's page loads, in the order of a lesson. groups.ts adds the fork. */

import { ethereumSandwich } from "@/extras/sandbox/ethereum/ethereumSandwich";
import { badNetwork } from "./badNetwork";
import { carried } from "./carried";
import { committerSilent } from "./committerSilent";
import { duplicate } from "./duplicate";
import { equivocation } from "./equivocation";
import { forgedVrf } from "./forgedVrf";
import { happy } from "./happy";
import { lateJoiner } from "./lateJoiner";
import { load } from "./load";
import { partition } from "./partition";
import { proposerSilent } from "./proposerSilent";
import { reload } from "./reload";
import { sandwich } from "./sandwich";
import type { Scenario } from "./scenario";
import { shortOfQuorum } from "./shortOfQuorum";
import { succession } from "./succession";
import { whitepaper } from "./whitepaper";

export const SCENARIOS: readonly Scenario[] = [
  happy,
  committerSilent,
  proposerSilent,
  shortOfQuorum,
  carried,
  partition,
  lateJoiner,
  equivocation,
  forgedVrf,
  sandwich,
  ethereumSandwich,
  duplicate,
  reload,
  badNetwork,
  load,
  succession,
  whitepaper,
];

/** The scenarios that real tabs can play. */
export const LIVE_SCENARIOS: readonly Scenario[] = SCENARIOS.filter(({ needs }) => needs.pool !== true);

export const scenarioOf = (id: string): Scenario | undefined => SCENARIOS.find((scenario) => scenario.id === id);
