/** The scenarios that real tabs can play, in the order of a lesson. groups.ts adds those of the sandbox. */

import { badNetwork } from "./badNetwork";
import { carried } from "./carried";
import { committerSilent } from "./committerSilent";
import { duplicate } from "./duplicate";
import { equivocation } from "./equivocation";
import { forgedVrf } from "./forgedVrf";
import { happy } from "./happy";
import { lateJoiner } from "./lateJoiner";
import { load } from "./load";
import { oneRound } from "./oneRound";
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
  oneRound,
  partition,
  lateJoiner,
  equivocation,
  forgedVrf,
  sandwich,
  duplicate,
  reload,
  badNetwork,
  load,
  succession,
  whitepaper,
];

export const scenarioOf = (id: string): Scenario | undefined => SCENARIOS.find((scenario) => scenario.id === id);

/** Inserts each scenario of an extension after the one that it `follows`. */
export const withAdded = (own: readonly Scenario[], added: readonly Scenario[]): readonly Scenario[] =>
  own.flatMap((scenario) => [scenario, ...added.filter(({ follows }) => follows === scenario.id)]);
