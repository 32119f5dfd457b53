/** Draws a run about signed states (E16 to E20): a run of `--windows`, on a table with an Ethereum chain. */

import { withPeople } from "@/extras/simulator/faults/seatingSwarm";
import { windowConfig } from "@/extras/simulator/faults/windowSwarm";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { chance, pick, type Random, randomStream } from "@/extras/simulator/world/random";
import { present } from "@/lib/base/assert";
import { SEALED_MAX_DEFAULT, SEALED_SEATS_MIN } from "@/lib/protocol/chain/params";
import { evmParamsOf } from "./traffic";

const SIZES = [1, 2, 3, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 5, 5, 7] as const;
/** traffic.ts sends the envelopes. */
const ENVELOPES = { count: 0, malformed: 0, flood: 0, lies: 0, answerMs: 30, crashAtAnswer: 0, isFloodProbed: false };

export function statesOf(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "states");
  const size = pick(random, SIZES);
  const drawn = windowConfig(seed, seats ?? size);
  const { submitters: _, ...params } = drawn.params;
  const isSealed = drawn.seats >= SEALED_SEATS_MIN && chance(random, 0.5);
  // With fewer faults of the table, the chain grows enough to leave an absent host behind.
  const { network, storage, node } = calmConfig(drawn.seats, params);
  const calmer = { network: { ...network, loss: drawn.network.loss }, storage, node: { ...node, downMs: 300 } };
  const config: SimConfig = {
    ...drawn,
    ...(chance(random, 0.5) && calmer),
    chaosMs: drawn.chaosMs * pick(random, drawn.seats === 4 ? [1, 2, 3] : [1]),
    tier: "symbolic",
    observers: 1,
    params: { ...params, evm: evmParamsOf(random), ...(isSealed && { sealedMax: SEALED_MAX_DEFAULT }) },
    window: { ...present(drawn.window, "the window's dials"), burstEveryMs: 2_000, faultEveryMs: 1_500 },
    load: { transactions: 0, sizeMax: 40 },
    probe: { faultyObservers: [], attackEveryMs: 0 },
    ...(isSealed && { envelopes: ENVELOPES }),
  };
  // A lying executor's validator follows the protocol, so the table can also lose another validator.
  const plain = { ...(chance(random, 0.6) ? withPeople(random, config, 0) : config), weak: [] };
  return chance(random, 0.4) ? withAmendments(random, plain) : plain;
}

/** Operators amend the chain, which often begins with the first rules and without sealing. */
function withAmendments(random: Random, config: SimConfig): SimConfig {
  const { sealedMax, evm: given, ...params } = config.params;
  const { rules, ...first } = present(given, "the parameter of an Ethereum chain");
  const evm = chance(random, 0.7) ? first : { ...first, rules };
  const isSealedLater = sealedMax !== undefined && chance(random, 0.7);
  return {
    ...config,
    params: { ...params, evm, ...(sealedMax !== undefined && !isSealedLater && { sealedMax }) },
    amendments: {
      topics: isSealedLater ? ["chain", "chain", "sealing"] : ["chain"],
      motionEveryMs: pick(random, [1_000, 3_000]),
    },
  };
}
