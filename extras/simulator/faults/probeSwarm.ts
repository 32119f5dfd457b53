/**
 * Draws the faulty observers of a run, and with them the probe that follows healing (probe.ts). It uses its own random
 * stream, so the other dials of a seed do not depend on it.
 */
import type { SimConfig } from "@/extras/simulator/world/config";
import { chance, integer, pick, randomStream, shuffled } from "@/extras/simulator/world/random";
import { OBSERVER_FAULTS } from "./faultNames";

/** The share of runs with a probe. Most faults of observers aim at changes of the validator set. */
const SHARE = { fixed: 0.1, changing: 0.25 };
/** Requests for a seat are repeated every few seconds, so a probe costs most where the rounds are long. */
const seatsMax = ({ params }: SimConfig): number => (params.roundMs <= SHORT_ROUND_MS ? 7 : 5);
const SHORT_ROUND_MS = 2_000;
/** Each observer receives every broadcast, so most runs have few. */
const COUNTS = [0, 1, 1, 1, 1, 2, 2, 2, 3] as const;
/** More observers than the requests for a seat that a validator keeps. Only short runs of small tables can afford them. */
const CROWD = { count: 10, share: 0.15, seatsMax: 4 };
const REPEATS_SHARE = 0.5;

export function withProbe(seed: number, config: SimConfig): SimConfig {
  const random = randomStream(seed, "probe");
  if (!chance(random, config.seating === undefined ? SHARE.fixed : SHARE.changing) || config.seats > seatsMax(config))
    return config;
  const isCrowded =
    chance(random, CROWD.share) && config.seats <= CROWD.seatsMax && config.params.roundMs <= SHORT_ROUND_MS;
  const faultyObservers = Array.from({ length: isCrowded ? CROWD.count : pick(random, COUNTS) }, () =>
    shuffled(random, OBSERVER_FAULTS).slice(0, integer(random, 2, 5)),
  );
  const attackEveryMs = Math.ceil(config.params.roundMs * pick(random, [0.1, 0.3, 0.6]));
  const repeats = chance(random, REPEATS_SHARE) && { everyMs: 2 * config.params.roundMs, hasObserver: false };
  return { ...config, probe: { faultyObservers, attackEveryMs }, ...(repeats && { repeats }) };
}
