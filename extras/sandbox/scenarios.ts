/** The scenarios that a sandbox can play. */
import { ethereumSandwich } from "@/extras/sandbox/ethereum/ethereumSandwich";
import { withAdded } from "@/lib/scenarios/all";
import { LISTED_SCENARIOS } from "@/lib/scenarios/groups";
import type { Scenario } from "@/lib/scenarios/scenario";

/** Those that the sandbox adds to the lab's list. */
export const ADDED_SCENARIOS: readonly Scenario[] = [ethereumSandwich];

export const SANDBOX_SCENARIOS = withAdded(LISTED_SCENARIOS, ADDED_SCENARIOS);
