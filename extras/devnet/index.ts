/** `roundtable/devnet`: a sequencer that fails on command, for any test runner. */
import { withChecks } from "./arguments";
import { type Devnet, type EvmDevnet, launchDevnet } from "./devnet";
import type { DevnetOptions } from "./options";

export type { FailedRound, FailRoundOptions } from "@/lib/scenarios/driver/failDuring";
export type { RoundStep } from "@/lib/scenarios/driver/failRound";
export type { Reason, Round } from "@/lib/scenarios/driver/rounds";
export type { Validator } from "@/lib/scenarios/driver/validator";
export type { Devnet, EvmDevnet, Outage } from "./devnet";
export type { DevnetOptions } from "./options";

/** Resolves when the devnet serves its chain. The devnet ends with this process at the latest. */
export function startDevnet<Seats extends number = 4, HasEvm extends boolean = false>(
  options?: DevnetOptions<Seats, HasEvm>,
): Promise<HasEvm extends true ? EvmDevnet<Seats> : Devnet<Seats>>;
export async function startDevnet(options?: DevnetOptions): Promise<Devnet> {
  return withChecks(await launchDevnet(options).ready);
}
