/**
 * Twins (Bano et al., "Twins: BFT systems made robust", 2020): two correct validators with the same key and separate
 * stores behave like one Byzantine validator that equivocates, votes twice or forgets. The network is partitioned by
 * rounds, and the partitions are enumerated: scenario k is written in the base of the number of groupings, and each
 * digit selects the grouping of one round.
 */

import { faultyMax, quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { calmConfig, type SimConfig, type Weakness } from "@/extras/simulator/world/config";
import { integer, randomStream, shuffled } from "@/extras/simulator/world/random";
import { type Params, PRESETS } from "@/lib/protocol/chain/params";

/** Short rounds, because only their order matters here. */
const PARAMS: Params = { ...PRESETS.fast, roundMs: 250, clearingMs: 0, idleMs: 60 };
/** Scripted rounds of the first two heights. */
const HEIGHTS = 2;
const ROUNDS = 3;
const CHAOS_ROUNDS = 10;

/** The dials of scenario k: usually four seats with one twin, sometimes seven seats with two twins. */
export function twinsOf(k: number): SimConfig {
  const seats = k % 8 === 7 ? 7 : 4;
  const twins = faultyMax(seats);
  const random = randomStream(k, "twins");
  const hosts = seats + twins;
  const groups = groupings(hosts);
  let rest = Math.floor(k / 4);
  const digits = Array.from({ length: HEIGHTS * ROUNDS }, (_, i) => {
    // The first height is enumerated, the second drawn at random.
    if (i >= ROUNDS) return integer(random, 0, groups.length - 1);
    const digit = rest % groups.length;
    rest = Math.floor(rest / groups.length);
    return digit;
  });
  const weak = Array.from({ length: twins }, (_, i): Weakness => ({ seat: (k + 3 * i) % seats, kind: "twin" }));
  return scripted(
    seats,
    k,
    weak,
    digits.map((digit) => groups[digit] as readonly number[]),
    HEIGHTS,
    ROUNDS,
  );
}

/** All ways to divide the hosts into at most three groups. Each way lists the group of every host. */
function groupings(hosts: number): readonly (readonly number[])[] {
  const known = GROUPINGS.get(hosts);
  if (known !== undefined) return known;
  let all: number[][] = [[]];
  for (let i = 0; i < hosts; i++)
    all = all.flatMap((groups) =>
      [0, 1, 2].filter((group) => group <= Math.max(-1, ...groups) + 1).map((group) => [...groups, group]),
    );
  GROUPINGS.set(hosts, all);
  return all;
}

const GROUPINGS = new Map<number, readonly (readonly number[])[]>();

/**
 * The dials of a planned fork (fork.ts): 2q − n seats have twins, and each half of the honest validators is connected
 * to one twin of each pair.
 */
export function forkOf(seats: number, k: number): SimConfig {
  const liars = 2 * quorumOf(seats) - seats;
  const order = shuffled(
    randomStream(k, `fork ${seats}`),
    Array.from({ length: seats }, (_, seat) => seat),
  );
  const twinned = order.slice(0, liars);
  const honest = order.slice(liars);
  const groups = Array.from({ length: seats }, (_, seat) => (honest.indexOf(seat) * 2 < honest.length ? 0 : 1));
  for (const seat of twinned) groups[seat] = 0;
  const weak = twinned.map((seat): Weakness => ({ seat, kind: "twin" }));
  return scripted(seats, k, weak, [[...groups, ...twinned.map(() => 1)]], 1, 1);
}

function scripted(
  seats: number,
  variant: number,
  weak: readonly Weakness[],
  groups: readonly (readonly number[])[],
  heights: number,
  rounds: number,
): SimConfig {
  const calm = calmConfig(seats, PARAMS);
  return {
    ...calm,
    variant,
    chaosMs: CHAOS_ROUNDS * PARAMS.roundMs,
    // Clocks differ, so that the two twins of a proposer build different blocks.
    node: { ...calm.node, offsetMs: 20 },
    network: { ...calm.network, delay: { kind: "uniform", meanMs: 2 } },
    storage: { ...calm.storage, writeMs: [0, 1] },
    weak,
    script: { heights, rounds, groups },
  };
}
