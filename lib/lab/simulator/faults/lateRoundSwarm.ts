/**
 * Draws runs about illegal proposals in later rounds (P7, P8). Such a proposal needs a liar that is drawn as proposer
 * right after a round in which a block was proposed but did not become final. Independent faults rarely meet in this way.
 */
import { calmDials, type Dials } from "@/lib/lab/simulator/world/dials";
import { integer, pick, randomStream, unit } from "@/lib/lab/simulator/world/random";
import { PRESETS } from "@/lib/protocol/chain/params";
import type { BehaviourName } from "@/lib/validator/faults/catalogue";

const SEATS = 4;
const ROUNDS = 60;
const PROPOSALS: readonly BehaviourName[] = ["propose afresh", "replay block", "claim carried"];

/** The liar withholds its finality votes, so that one lost vote is enough to leave an attested block undecided. */
export function lateRoundsOf(seed: number): Dials {
  const random = randomStream(seed, "late rounds");
  const calm = calmDials(SEATS, PRESETS.fast);
  const behaviours: BehaviourName[] = [pick(random, PROPOSALS), "withhold finality"];
  return {
    ...calm,
    variant: seed,
    chaosMs: ROUNDS * PRESETS.fast.roundMs,
    network: { ...calm.network, loss: 0.15 + 0.2 * unit(random) },
    load: { transactions: integer(random, 0, 20), sizeMax: 40 },
    weak: [{ seat: integer(random, 0, SEATS - 1), kind: "liar", behaviours }],
  };
}
