/** Draws runs in which a busy quorum could outrun one correct validator (P44). Other runs make too few blocks for that. */
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { chance, integer, pick, randomStream } from "@/extras/simulator/world/random";
import { PRESETS } from "@/lib/protocol/chain/params";

const SEATS = 4;
const SECONDS = 40;
/** So many that the quorum never pauses long enough for a late vote to count. */
const TRANSACTIONS_PER_SECOND = 30;
const NEAR_MS = 2;

/** The straggler is either slow or distant, but can meet a deadline. */
export function stragglerOf(seed: number): SimConfig {
  const random = randomStream(seed, "straggler");
  const calm = calmConfig(SEATS, PRESETS.fast);
  const [host, isSlow] = [integer(random, 0, SEATS - 1), chance(random, 0.5)];
  const farMs = isSlow ? NEAR_MS : integer(random, 50, 100);
  const sites = sitesOf(SEATS, host, farMs);
  return {
    ...calm,
    variant: seed,
    chaosMs: SECONDS * 1_000,
    network: { ...calm.network, delay: { kind: pick(random, ["constant", "uniform"] as const), meanMs: farMs }, sites },
    load: { transactions: SECONDS * TRANSACTIONS_PER_SECOND, sizeMax: 40 },
    straggler: { host, stallMs: integer(random, 2_000, 3_000), cpuMs: isSlow ? integer(random, 3, 5) : 0 },
  };
}

const FAR_SECONDS = 35;

/** The straggler's round trip takes up to 80 % of a deadline, and the others decide up to dozens of heights in that time. */
export function farStragglerOf(seed: number): SimConfig {
  const random = randomStream(seed, "far straggler");
  const seats = pick(random, [4, 4, 4, 5, 7]);
  const calm = calmConfig(seats, PRESETS.fast);
  const [host, farMs] = [integer(random, 0, seats - 1), integer(random, 100, 400)];
  const sites = sitesOf(seats, host, farMs);
  return {
    ...calm,
    variant: seed,
    chaosMs: FAR_SECONDS * 1_000,
    network: { ...calm.network, delay: { kind: "constant", meanMs: farMs }, sites },
    load: { transactions: FAR_SECONDS * pick(random, [10, 60, 100, 100]), sizeMax: 40 },
    straggler: { host, stallMs: integer(random, 2_000, 4_000), cpuMs: 0 },
  };
}

const sitesOf = (seats: number, straggler: number, farMs: number) => ({
  ofHosts: Array.from({ length: seats }, (_, index) => (index === straggler ? 1 : 0)),
  delaysMs: [
    [NEAR_MS, farMs],
    [farMs, NEAR_MS],
  ],
});
