/** The simulator's dials for a sandbox, without any fault but those that its user chooses. */

import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { PRESETS, unboundedParams, withSealing } from "@/lib/protocol/chain/params";
import type { Settings } from "@/lib/validator/port/sandbox";

export function configOf(settings: Settings, evm?: EvmParams): SimConfig {
  const { seats, seed, preset, delegation, delayMs, delayKind, lossPercent, newcomers } = settings;
  // Seats change hands by the user's commands alone.
  const changing = newcomers === 0 ? {} : { awayMs: 0 };
  const plain = { ...PRESETS[preset], delegation, ...changing };
  const sealed = withSealing(unboundedParams({ ...plain, awayMs: 0, evm }), seats);
  const calm = calmConfig(seats, settings.sealing && sealed.sealedMax ? sealed : plain);
  const delay = { kind: delayKind, meanMs: delayMs };
  const network = networkOf({ ...calm.network, delay }, { delayMs, lossPercent });
  const seating = newcomers === 0 ? {} : { seating: { ...NOBODY_ACTS, newcomers, seatsMax: seats } };
  const names = settings.named && { names: NAMES.slice(0, seats) };
  return { ...calm, ...seating, ...names, variant: seed, chaosMs: Number.MAX_SAFE_INTEGER, network };
}

/** One for each possible seat. Links depend on this list. */
const NAMES = `Ada Ben Cai Dee Eve Fay Gus Hal Ida Jon Kim Leo Mia Ned Ola Pia Qiu Raj Sam Tia Uma Val Wen Xia Yan Zoe
  Ali Bea Cal Dov Eli Flo Gia Hao Ian Joy Kai Lou Max Nia Oto Pam Rex Sue Tom Udo Vic Wes Yui Zak
  Amy Bob Cam Dan Emi Fen Guy Ivy Jay Ken Liv Meg Noa Roy`.split(/\s+/);

const NOBODY_ACTS = { clickEveryMs: 0, departEveryMs: 0, absenceEveryMs: 0, absenceMs: 0, silent: 0 } as const;

/** The network with another delay and loss, on all links. Messages on their way keep their delay. */
export const networkOf = (
  network: SimConfig["network"],
  { delayMs, lossPercent }: Pick<Settings, "delayMs" | "lossPercent">,
): SimConfig["network"] => ({
  ...network,
  delay: { kind: network.delay.kind, meanMs: delayMs },
  loss: lossPercent / 100,
});
