/** Draws runs in which a busy quorum could outrun one correct validator (P44). Other runs make too few blocks for that. */
import { calmDials, type Dials } from "@/lib/lab/simulator/world/dials";
import { chance, integer, pick, randomStream } from "@/lib/lab/simulator/world/random";
import { PRESETS } from "@/lib/protocol/chain/params";

const SEATS = 4;
const SECONDS = 40;
/** So many that the quorum never pauses long enough for a late vote to count. */
const TRANSACTIONS_PER_SECOND = 30;
const NEAR_MS = 2;

/** The straggler is either slow or distant, but can meet a deadline. */
export function stragglerOf(seed: number): Dials {
  const random = randomStream(seed, "straggler");
  const calm = calmDials(SEATS, PRESETS.fast);
  const [host, isSlow] = [integer(random, 0, SEATS - 1), chance(random, 0.5)];
  const farMs = isSlow ? NEAR_MS : integer(random, 50, 100);
  const sites = {
    ofHosts: Array.from({ length: SEATS }, (_, index) => (index === host ? 1 : 0)),
    delaysMs: [
      [NEAR_MS, farMs],
      [farMs, NEAR_MS],
    ],
  };
  return {
    ...calm,
    variant: seed,
    chaosMs: SECONDS * 1_000,
    network: { ...calm.network, delay: { kind: pick(random, ["constant", "uniform"] as const), meanMs: farMs }, sites },
    load: { transactions: SECONDS * TRANSACTIONS_PER_SECOND, sizeMax: 40 },
    straggler: { host, stallMs: integer(random, 2_000, 3_000), cpuMs: isSlow ? integer(random, 3, 5) : 0 },
  };
}
