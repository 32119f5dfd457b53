/**
 * Draws how the validator set of a table changes: what users do, how many newcomers there are, and whether validators
 * approve the takeover of a silent seat automatically (P31). It uses its own random stream, so the other dials of a
 * seed do not depend on it.
 */

import type { SimConfig, Weakness } from "@/extras/simulator/world/config";
import { calmConfig } from "@/extras/simulator/world/config";
import { chance, integer, pick, type Random, randomStream, shuffled, unit } from "@/extras/simulator/world/random";
import { CHANGE_BYTES_MIN, PARAMS, PRESETS } from "@/lib/protocol/chain/params";
import type { BehaviourName } from "@/lib/validator/faults/catalogue";
import { BEHAVIOUR_NAMES } from "@/lib/validator/faults/catalogue";
import { mixedConfig, withOwedAnswers } from "./envelopeMixes";
import { envelopeConfig } from "./envelopeSwarm";
import { historyConfig } from "./historySwarm";
import { withProbe } from "./probeSwarm";
import { farStragglerOf, stragglerOf } from "./stragglerSwarm";
import { configOf } from "./swarm";
import { sometimesVersion3, version3, windowConfig } from "./windowSwarm";

/** The share of the swarm's tables whose validator set changes, and the maximum size of those tables. */
const SHARE = 0.4;
const SEATS_MAX = 7;
/** One seed in this many is a run about old blocks, which takes several times as long as the others. */
const HISTORY_EVERY = 12;
/** One seed in this many is a run about illegal proposals in later rounds. */
const LATE_ROUNDS_EVERY = 24;
/** One seed in this many is a run in which a height has more than sixteen rounds. */
const LONG_HEIGHT_EVERY = 48;
/** One seed in this many is a run with a slow or distant validator, which makes hundreds of blocks. */
const STRAGGLER_EVERY = 96;
/** One seed in this many is a run with finite uplinks and large transactions. */
const THIN_UPLINKS_EVERY = 48;
/** One seed in this many is a run with envelopes. */
const ENVELOPES_EVERY = 24;
/** In one run with envelopes in this many, a change of the set meets validators that owe answers. */
const OWED_ANSWERS_EVERY = 40;
/** In one run about changes in this many, the keys are in key files. */
const KEY_FILES_EVERY = 4;
/** Table sizes in campaigns about changes. They are small, because a block costs n² messages. */
const SIZES = [1, 2, 2, 3, 3, 3, 3, 4, 4, 4, 4, 4, 4, 4, 5, 5, 5, 6, 7] as const;
/** Sizes at which the table keeps deciding without one validator, so the others can detect its silence. */
const SPARING_SIZES = [4, 4, 4, 4, 5, 7] as const;
/** Sizes at which removing a seat lowers the quorum (P31). */
const CAN_SHRINK: ReadonlySet<number> = new Set([2, 3, 5, 6]);
/** With slow rounds, a run with few blocks lasts several times the minimum `awayMs`. Other runs use quick rounds. */
const SLOW = { roundMs: 30_000, clearingMs: 500, idleMs: 20_000 };
const QUICK = { roundMs: 1_000, clearingMs: 0, idleMs: 400 };

/** The dials for a seed of the swarm. In a share of the seeds the validator set changes. */
export function swarmOf(seed: number, seats?: number): SimConfig {
  if (seed % HISTORY_EVERY === HISTORY_EVERY - 1 && (seats ?? 0) <= SEATS_MAX) return historyOf(seed, seats);
  if (seed % ENVELOPES_EVERY === ENVELOPES_EVERY - 3 && seats === undefined) return envelopesOf(seed);
  if (seed % (2 * STRAGGLER_EVERY) === STRAGGLER_EVERY + 24 && seats === undefined) return farStragglerOf(seed);
  if (seed % STRAGGLER_EVERY === 24 && seats === undefined) return stragglerOf(seed);
  if (seed % THIN_UPLINKS_EVERY === 42 && seats === undefined) return thinUplinksOf(seed);
  return sometimesRetried(seed, sometimesShared(seed, sometimesVersion3(seed, ordinaryOf(seed, seats))));
}

const RETRIED = { every: 24, share: 0.3 };

const sometimesRetried = (seed: number, config: SimConfig): SimConfig =>
  seed % RETRIED.every === 8 ? { ...config, load: { ...config.load, retried: RETRIED.share } } : config;

const SHARED = { every: 4, share: 0.3 };

/** S16 applies only without faulty validators. In some of those runs, many transactions have two origins. */
const sometimesShared = (seed: number, config: SimConfig): SimConfig =>
  seed % SHARED.every === 1 && config.weak.length === 0
    ? { ...config, load: { ...config.load, shared: SHARED.share } }
    : config;

function ordinaryOf(seed: number, seats?: number): SimConfig {
  if (seed % LATE_ROUNDS_EVERY === LATE_ROUNDS_EVERY - 2 && seats === undefined) return lateRoundsOf(seed);
  if (seed % LONG_HEIGHT_EVERY === 16 && seats === undefined) return longHeightOf(seed);
  const random = randomStream(seed, "seating");
  const isChanging = chance(random, SHARE);
  const awayMs = awayOf(random, 0.3);
  const plain = configOf(seed, seats);
  if (!isChanging || plain.seats > SEATS_MAX) return withProbe(seed, plain);
  const slowed = awayMs === 0 ? plain : configOf(seed, seats, (drawn) => ({ ...drawn, ...SLOW }));
  return withProbe(seed, withPeople(random, slowed, awayMs));
}

/** The dials for a run that focuses on validator set changes: a small table with few other faults. */
export function changesOf(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "changes");
  const awayMs = awayOf(random, 0.3);
  const pace = awayMs === 0 ? QUICK : SLOW;
  const size = pick(random, awayMs === 0 ? SIZES : SPARING_SIZES);
  const config = configOf(seed, seats ?? size, (drawn) => ({ ...drawn, ...pace }));
  const { network, node, tier } = config;
  // If the validators keep losing their quorum, no seat is silent for long enough to be given away.
  const isQuiet = awayMs > 0 && chance(random, 0.6);
  const calmer: SimConfig = {
    ...config,
    chaosMs: pace.roundMs * (awayMs === 0 ? integer(random, 5, 8) : integer(random, 12, 16)),
    tier: chance(random, 0.2) ? tier : "symbolic",
    network: {
      ...network,
      delay: { ...network.delay, meanMs: Math.min(30, network.delay.meanMs) },
      healedDelayMs: pace.roundMs / 40,
      loss: network.loss / 6,
      bandwidth: 0,
      partitionEveryMs: isQuiet ? 0 : network.partitionEveryMs,
      deathEveryMs: isQuiet ? 0 : network.deathEveryMs,
    },
    node: { ...node, cpuMs: 0, allCrash: node.allCrash / 4, crashEveryMs: isQuiet ? 0 : node.crashEveryMs },
    load: { transactions: integer(random, 0, 8), sizeMax: 40 },
    weak: chance(random, 0.5) ? [] : config.weak,
  };
  const changing = sometimesVersion3(seed, withProbe(seed, withPeople(random, calmer, awayMs)));
  return seed % KEY_FILES_EVERY === KEY_FILES_EVERY - 1 ? withKeyFiles(seed, changing) : changing;
}

/** P36: all keys are in key files. At a table that tolerates a fault, the only faulty seat loses its store. */
function withKeyFiles(seed: number, config: SimConfig): SimConfig {
  const random = randomStream(seed, "key files");
  const { seats, seating, chaosMs } = config;
  const known: SimConfig = { ...config, params: version3(config.params), keyFiles: true };
  if (seats < 4) return known;
  const seat = integer(random, 0, seats + (seating?.newcomers ?? 0) - 1);
  const atMs = integer(random, 0, chaosMs - 1);
  return { ...known, weak: [{ seat, kind: "restore", atMs, forMs: 0 }] };
}

/** The dials of a run about old blocks (historySwarm.ts). In some of these runs the validator set changes as well. */
export function historyOf(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "history seating");
  const config = historyConfig(seed, seats);
  return sometimesVersion3(seed, chance(random, 0.25) ? withPeople(random, config, 0) : config);
}

/**
 * The dials of a run of `--windows` (windowSwarm.ts). In half of these runs the validator set changes. Half end with
 * the probe, in which a host with an empty disk joins.
 */
export function windowsOf(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "window seating");
  const plain = windowConfig(seed, seats);
  const config = chance(random, 0.5) ? withPeople(random, plain, 0) : plain;
  return chance(random, 0.5) ? { ...config, probe: { faultyObservers: [], attackEveryMs: 0 } } : config;
}

/**
 * The dials of a run with envelopes (envelopeSwarm.ts, envelopeMixes.ts). In a third of the small tables the validator set changes. Some of
 * those end with the probe, in which a newcomer must get a seat while envelopes keep coming.
 */
export function envelopesOf(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "envelope seating");
  if (seed % OWED_ANSWERS_EVERY === 14 && seats === undefined)
    return withPeople(random, withOwedAnswers(random, envelopeConfig(seed, 4)), 0);
  const plain = mixedConfig(seed, seats) ?? envelopeConfig(seed, seats);
  // A liar that sends junk needs a successor, to go on as a former validator.
  const share = plain.envelopes?.hasJunk && plain.chaosMs >= 8_000 && plain.weak.length > 0 ? 1 : 1 / 3;
  if (plain.seats > SEATS_MAX || plain.envelopes?.late || !chance(random, share)) return plain;
  const config = withPeople(random, plain, 0);
  return chance(random, 0.1) ? { ...config, probe: { faultyObservers: [], attackEveryMs: 0 } } : config;
}

/** Draws `awayMs` (P31): either 0, so that every approval needs a user's click, or usually the minimum allowed. */
const awayOf = (random: Random, share: number): number =>
  chance(random, share) ? PARAMS.awayMs.min * pick(random, [1, 1, 1, 2]) : 0;

export function withPeople(random: Random, config: SimConfig, awayMs: number): SimConfig {
  const { seats, params, weak } = config;
  const { roundMs, maxTxBytes } = params;
  // Some tables have no newcomers, so they can only remove seats.
  const newcomers = CAN_SHRINK.has(seats) && chance(random, 0.4) ? 0 : pick(random, [1, 1, 1, 2, 2, 3]);
  const isLastLying = seats >= 4 && newcomers > 1 && chance(random, 0.25);
  return {
    ...config,
    params: { ...params, awayMs, maxTxBytes: Math.max(CHANGE_BYTES_MIN, maxTxBytes) },
    weak: isLastLying ? [...weak, liar(random, seats + newcomers - 1)] : weak,
    seating: {
      newcomers,
      clickEveryMs: Math.ceil(roundMs * pick(random, [0.03, 0.05, 0.1])),
      departEveryMs: roundMs * pick(random, awayMs === 0 ? [1, 2, 4] : [2, 4, 8]),
      absenceEveryMs: chance(random, awayMs === 0 ? 0.2 : 0.8) ? roundMs * integer(random, 1, 4) : 0,
      absenceMs: roundMs * integer(random, 6, 16),
      // If seats can be added, newcomers get those before any seat has been silent for long enough.
      seatsMax: seats + pick(random, awayMs === 0 ? [0, 1, 1, 1, 1, 2] : [0, 0, 0, 0, 1]),
      silent: pick(random, [0, 0, 0.5]),
    },
  };
}

const liar = (random: Random, seat: number): Weakness => ({
  seat,
  kind: "liar",
  behaviours: shuffled(random, BEHAVIOUR_NAMES).slice(0, integer(random, 1, 3)),
});

// Draws runs about later rounds, which independent faults rarely reach. An illegal proposal (P7, P8) needs a liar that is drawn
// as proposer right after a round in which a block was proposed but did not become final.

const SEATS = 4;
const ROUNDS = 60;
const PROPOSALS: readonly BehaviourName[] = ["propose afresh", "replay block", "claim carried"];

/** The liar withholds its finality votes, so that one lost vote is enough to leave an attested block undecided. */
function lateRoundsOf(seed: number): SimConfig {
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
function longHeightOf(seed: number): SimConfig {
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

const CHAOS_MS = 8_000;
/** In bytes per millisecond: 1 to 3 Mbit/s. A faster uplink would need more transactions to fill it. */
const UPLINKS = [125, 125, 250, 375];

/** Draws the runs with finite uplinks and large transactions (S38). Their links lose nothing, but some break, and hosts restart. */
function thinUplinksOf(seed: number): SimConfig {
  const random = randomStream(seed, "uplinks");
  const calm = calmConfig(pick(random, [4, 4, 5, 7]), pick(random, [PRESETS.fast, PRESETS.live]));
  const [uplink, sizeMax] = [pick(random, UPLINKS), pick(random, [16_000, 60_000, 60_000])];
  // The share of each uplink that one copy of each transaction needs, roughly.
  const share = pick(random, [0.5, 1, 1.5]);
  const sometimes = (everyMs: number): number => (chance(random, 0.3) ? everyMs : 0);
  return sometimesVersion3(seed, {
    ...calm,
    variant: seed,
    observers: integer(random, 0, 1),
    chaosMs: CHAOS_MS,
    network: { ...calm.network, delay: { kind: "constant", meanMs: 25 }, uplink, deathEveryMs: sometimes(3_000) },
    node: {
      ...calm.node,
      crashEveryMs: sometimes(4_000),
      downMs: 1_000,
      pauseEveryMs: sometimes(4_000),
      pauseMs: 2_000,
    },
    load: { transactions: Math.ceil((share * uplink * CHAOS_MS) / (sizeMax / 2)), sizeMax },
  });
}
