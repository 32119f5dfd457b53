/** For a scenario that cannot run as asked: the reason, and the nearest one that can. */

import { withAdded } from "@/lib/scenarios/all";
import { LISTED_SCENARIOS } from "@/lib/scenarios/groups";
import type { Scenario } from "@/lib/scenarios/scenario";
import type { Refused } from "./lab";

export type Offer =
  /** Another scenario, with the most similar name. */
  | { readonly type: "other"; readonly scenario: Scenario }
  /** The same scenario, in a sandbox made for it. */
  | { readonly type: "sandbox"; readonly scenario: Scenario; readonly href: string };

/** @param added the scenarios of the page's extensions */
export function offerFor({ id }: Refused, added: readonly Scenario[]): Offer {
  const listed = withAdded(LISTED_SCENARIOS, added);
  const scenario = listed.find((it) => it.id === id);
  if (scenario === undefined) return { type: "other", scenario: nearest(id, listed) };
  return { type: "sandbox", scenario, href: sandboxHref(scenario) };
}

/** The address of a sandbox that starts this scenario. */
export function sandboxHref({ id, needs }: Scenario): string {
  const seats = Math.min(Math.max(4, needs.seats[0]), needs.seats[1]);
  const newcomers = needs.newcomer === true ? "&newcomers=1" : "";
  const ethereum = needs.pool === true ? "&ethereum=1" : "";
  return `/sandbox?v=lab&preset=fast&seats=${seats}&delegation=${needs.delegation ?? "fair"}${newcomers}${ethereum}&run=${id}`;
}

/** The scenario whose name shares the most letter pairs with this one. */
function nearest(id: string, listed: readonly Scenario[]): Scenario {
  const pairs = pairsOf(id);
  const likeness = (scenario: Scenario): number => {
    const own = pairsOf(`${scenario.id} ${scenario.title}`);
    return [...pairs].filter((pair) => own.has(pair)).length;
  };
  return listed.reduce((best, scenario) => (likeness(scenario) > likeness(best) ? scenario : best));
}

/** A name from an address may be arbitrarily long. */
const COMPARED_MAX = 64;

function pairsOf(text: string): ReadonlySet<string> {
  const letters = text.slice(0, COMPARED_MAX).toLowerCase();
  return new Set(Array.from({ length: Math.max(0, letters.length - 1) }, (_, at) => letters.slice(at, at + 2)));
}
