/**
 * Draws runs about later rounds, which independent faults rarely reach. An illegal proposal (P7, P8) needs a liar that is drawn
 * as proposer right after a round in which a block was proposed but did not become final.
 */
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { integer, pick, randomStream, unit } from "@/extras/simulator/world/random";
import { PRESETS } from "@/lib/protocol/chain/params";
import type { BehaviourName } from "@/lib/validator/faults/catalogue";

const SEATS = 4;
const ROUNDS = 60;
const PROPOSALS: readonly BehaviourName[] = ["propose afresh", "replay block", "claim carried"];

/** The liar withholds its finality votes, so that one lost vote is enough to leave an attested block undecided. */
export function lateRoundsOf(seed: number): SimConfig {
  const random = randomStream(seed, "late rounds");
  const calm = calmConfig(SEATS, PRESETS.fast);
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

/** Enough for twenty rounds at the longest deadline. */
const LONG_HEIGHT_ROUNDS = 320;

/** P44: a height goes beyond the rounds that may be skipped, while one validator is silent. */
export function longHeightOf(seed: number): SimConfig {
  const random = randomStream(seed, "long height");
  const calm = calmConfig(SEATS, PRESETS.fast);
  const longHeights = { absent: integer(random, 0, SEATS - 1), rounds: integer(random, 17, 22) };
  return {
    ...calm,
    variant: seed,
    chaosMs: LONG_HEIGHT_ROUNDS * PRESETS.fast.roundMs,
    network: { ...calm.network, longHeights },
    load: { transactions: integer(random, 0, 20), sizeMax: 40 },
  };
}
