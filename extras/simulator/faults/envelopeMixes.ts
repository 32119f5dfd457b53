/**
 * Draws the runs in which envelopes meet other mechanisms: pruning and anchors, outlines and backfill, a liar that
 * leaves, and the limit of 256 heights. They take three to ten times as long as other runs with envelopes, so they get few of the seeds.
 */
import { SUBMITTER_KEY } from "@/extras/simulator/hosts/submitters";
import { calmConfig, type EnvelopeConfig, type SimConfig, type Weakness } from "@/extras/simulator/world/config";
import { signerOf } from "@/extras/simulator/world/keys";
import { chance, integer, pick, type Random, randomStream, shuffled } from "@/extras/simulator/world/random";
import { SEALED_MAX_DEFAULT } from "@/lib/protocol/chain/params";
import { envelopeConfig } from "./envelopeSwarm";
import { historyConfig } from "./historySwarm";
import { configOf } from "./swarm";
import { version3, windowConfig } from "./windowSwarm";

/** Null unless the seed is that of a mixed run. */
export function mixedConfig(seed: number, seats = 4): SimConfig | null {
  const random = randomStream(seed, "envelope mix");
  if (seed % 40 === 38) return withSkippedBlocks(random, windowConfig(seed, seats));
  if (seed % 10 === 8) return withPruning(random, windowConfig(seed, seats));
  if (seed % 20 === 12) return withLeavingLiar(random, seed, seats);
  if (seed % 20 === 16) return withOutlines(random, historyConfig(seed, seats));
  return seed % 20 === 6 && seed > 20 ? withLongWait(random, seed, seats) : null;
}

function withEnvelopes(random: Random, config: SimConfig, more: Partial<EnvelopeConfig>): SimConfig {
  const sealedMax = pick(random, [1, 3, SEALED_MAX_DEFAULT]);
  return {
    ...config,
    tier: chance(random, 0.1) ? config.tier : "symbolic",
    params: version3({ ...config.params, sealedMax }),
    envelopes: {
      count: integer(random, 6, 16),
      malformed: pick(random, [0, 0.3]),
      flood: 0,
      lies: pick(random, [0.5, 1]),
      answerMs: pick(random, [1, 1, 30, 800]),
      crashAtAnswer: pick(random, [0, 0, 0.1]),
      isFloodProbed: false,
      hasJunk: chance(random, 0.3),
      ...more,
    },
  };
}

const withPruning = (random: Random, config: SimConfig): SimConfig =>
  withEnvelopes(random, { ...config, chaosMs: 1_000 * integer(random, 8, 16) }, {});

/**
 * S19: a validator skips blocks that may have envelopes, but have none, so they must not hold back its pruning after the backfill.
 * The run has no other fault, because a restart or an anchor would end the wait.
 */
function withSkippedBlocks(random: Random, { seats, variant, params, window }: SimConfig): SimConfig {
  const chaosMs = 10_000;
  const skipping = window && {
    window: { ...window, keep: [32], keepForMs: 0, farBehind: 2, burstMax: 8, faultEveryMs: 1e9, crashAtWrite: 0 },
  };
  const calm = { ...calmConfig(seats, { ...params, dedupWindow: 32 }), ...skipping, variant, observers: 2, chaosMs };
  const absence = { seat: integer(random, 0, 3), atMs: 500, forMs: integer(random, 1_500, 3_500) };
  return withEnvelopes(random, calm, { count: 0, absence });
}

/** One validator is away for long enough to skip blocks with envelopes. */
function withOutlines(random: Random, { history, ...config }: SimConfig): SimConfig {
  const chaosMs = 1_000 * integer(random, 12, 20);
  const absence = { seat: integer(random, 2, 3), atMs: integer(random, 0, chaosMs >> 2), forMs: chaosMs >> 1 };
  const skipping = history && { history: { ...history, farBehind: pick(random, [2, 4]) } };
  return withEnvelopes(random, { ...config, ...skipping, chaosMs }, { absence });
}

/** A liar sends false answers before and after it hands over its seat. Half of these tables have `submitters`. */
function withLeavingLiar(random: Random, seed: number, seats: number): SimConfig {
  const config = envelopeConfig(seed, seats);
  const submitters = chance(random, 0.5) ? { submitters: [signerOf(SUBMITTER_KEY).publicKey] } : {};
  const weak: Weakness[] = [{ seat: integer(random, 0, 3), kind: "liar", behaviours: [] }];
  const params = { ...config.params, ...submitters };
  return withEnvelopes(random, { ...config, params, weak, chaosMs: 8_000 }, { hasJunk: true });
}

/**
 * P38: two of four validators still owe answers after healing, when L1 applies and the probe's newcomer asks for a seat.
 * The run has few other faults, so that an envelope is final before healing.
 */
export function withOwedAnswers(random: Random, { seats, variant, params: drawn, chaosMs }: SimConfig): SimConfig {
  // L1 judges only rounds that leave time to fetch missing data.
  const params = { ...drawn, roundMs: 4_000 };
  const untilMs = chaosMs + params.roundMs * integer(random, 2, 4);
  const calm = { ...calmConfig(seats, params), variant, chaosMs, probe: { faultyObservers: [], attackEveryMs: 0 } };
  return withEnvelopes(random, calm, {
    count: 3,
    late: { seats: shuffled(random, [0, 1, 2, 3]).slice(0, 2), untilMs },
  });
}

/** About 25 blocks a second. */
const FAST = { roundMs: 400, clearingMs: 0, idleMs: 10 };

/**
 * Some validators sign no answer for hundreds of heights, and a liar withholds its answers. With few late validators, a
 * malformed envelope reaches the limit. With more, the table must wait for them.
 */
function withLongWait(random: Random, seed: number, seats: number): SimConfig {
  const config = configOf(seed, seats, (drawn) => version3({ ...drawn, ...FAST }));
  const { network, storage, node } = config;
  const [liar = 0, ...honest] = shuffled(random, [...Array(seats).keys()]);
  const weak: Weakness[] = chance(random, 0.7) ? [{ seat: liar, kind: "liar", behaviours: [] }] : [];
  const chaosMs = 16_000;
  const late = {
    seats: honest.slice(0, pick(random, [1, 1, 2, 3])),
    untilMs: pick(random, [chaosMs, integer(random, chaosMs >> 1, chaosMs)]),
  };
  const rare = (everyMs: number): number => 4 * everyMs;
  const calmer: SimConfig = {
    ...config,
    chaosMs,
    network: {
      ...network,
      delay: { kind: "uniform", meanMs: 4 },
      healedDelayMs: FAST.roundMs / 40,
      loss: network.loss / 100,
      bandwidth: 0,
      partitionEveryMs: rare(network.partitionEveryMs),
      clogEveryMs: rare(network.clogEveryMs),
      deathEveryMs: rare(network.deathEveryMs),
    },
    storage: { ...storage, writeMs: [0, 2], failEveryMs: rare(storage.failEveryMs), fullEveryMs: 0 },
    node: { ...node, cpuMs: 0, allCrash: 0, pauseEveryMs: 0, crashEveryMs: rare(node.crashEveryMs), late: 0 },
    load: { transactions: integer(random, 0, 60), sizeMax: 40 },
    weak,
  };
  const pruning = chance(random, 0.4) && {
    params: { ...config.params, dedupWindow: 8 },
    window: {
      keep: [8],
      farBehind: 200,
      burstEveryMs: 500,
      burstMax: 4,
      faultEveryMs: 8_000,
      awayMs: 2_000,
      crashAtWrite: 0,
      lies: 0,
    },
  };
  return withEnvelopes(
    random,
    { ...calmer, ...pruning },
    { late, malformed: 0.6, lies: 0.5, answerMs: 1, hasJunk: false },
  );
}
