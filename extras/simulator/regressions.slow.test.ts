/**
 * Runs that once violated an invariant. Their dials are written out, because a change to the swarm gives a seed
 * different dials.
 */
import { expect, test } from "vitest";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { run } from "./run";

const params = { ...PRESETS.fast, maxTxBytes: 4096, maxBlockBytes: 8192, maxBlockTxs: 2 };
const calm = calmConfig(4, params);

/**
 * A proposer caught up by sync, passed through two rounds by certificates, and sent a Status in each round. Peers
 * answer only two Status messages a second (P13), so they ignored the third, and the proposer learned too late that it
 * was drawn.
 */
const ledTooFast: SimConfig = {
  ...calm,
  variant: 854,
  chaosMs: 6_000,
  network: {
    ...calm.network,
    delay: { kind: "pareto", meanMs: 1 },
    loss: 0.12321812636218965,
    reordering: 0.10988689314108342,
    deathEveryMs: 6_000,
  },
  storage: { ...calm.storage, writeMs: [1, 60], fullMs: 3_000 },
  node: { ...calm.node, crashAtEffect: 1, downMs: 1_377, pauseEveryMs: 7_000, pauseMs: 5_000, late: 0.3 },
  load: { transactions: 1, sizeMax: 40 },
  weak: [{ seat: 3, kind: "liar", behaviours: ["equivocate attestation"] }],
};

test("P13: a validator that catches up several rounds at once learns in time that it is the proposer", () => {
  expect(run(854, ledTooFast).violation).toBeNull();
});

/**
 * A newcomer to a table of one seat had fetched the last of its missing blocks. No peer could prove the earlier blocks
 * without those last ones, because peers that had synced them stored their certificates unchecked. The newcomer
 * requested the earlier blocks forever.
 */
const gapWithoutProof: SimConfig = {
  ...calmConfig(1, { ...PRESETS.fast, awayMs: 0 }),
  variant: 479,
  chaosMs: 7_000,
  network: {
    ...calm.network,
    delay: { kind: "log-normal", meanMs: 5 },
    healedDelayMs: 500,
    duplication: 0.11398484725505115,
    bandwidth: 5,
    clogEveryMs: 2_000,
    clogMs: 200,
    deathEveryMs: 2_000,
  },
  node: { ...calm.node, downMs: 1_566, offsetMs: 50, driftPpm: 200, late: 0.3 },
  load: { transactions: 48, sizeMax: 300 },
  seating: {
    newcomers: 3,
    clickEveryMs: 30,
    departEveryMs: 1_000,
    absenceEveryMs: 0,
    absenceMs: 7_000,
    seatsMax: 2,
    silent: 0,
  },
};

test("P22: a node backfills missing blocks whose finality can be proven only through later blocks", () => {
  expect(run(479, gapWithoutProof).violation).toBeNull();
});

/**
 * Two validators restarted after failed writes while their link stayed open. Until a new greeting arrived, they
 * forwarded transactions without predecessors, which overtook earlier ones.
 */
const bothRestarted: SimConfig = {
  ...calmConfig(2, { ...params, maxBlockTxs: 5 }),
  variant: 226,
  observers: 1,
  chaosMs: 10_000,
  network: {
    ...calm.network,
    delay: { kind: "exponential", meanMs: 5 },
    healedDelayMs: 25,
    duplication: 0.1312712820712477,
    bandwidth: 5,
    partitionEveryMs: 6_000,
    partitionMs: 2_000,
  },
  storage: { writeMs: [1, 5], failEveryMs: 6_000, fullEveryMs: 5_000, fullMs: 1_000 },
  node: { ...calm.node, downMs: 1_289, pauseEveryMs: 8_000, pauseMs: 1_000, cpuMs: 4, offsetMs: 25_000 },
  load: { transactions: 54, sizeMax: 3_000 },
};

test("P19: transactions keep their order when both ends of an open link restart", () => {
  expect(run(226, bothRestarted).violation).toBeNull();
});

/**
 * The proposer had lost the early commitment before the network healed. It asks for the commitment at half its deadline,
 * but another validator's deadline was only half as long. The protocol allows that round to fail, and the oracle did not.
 */
const earlyCommitmentLost: SimConfig = {
  ...calmConfig(3, { ...PRESETS.fast, awayMs: 0 }),
  variant: 1614,
  chaosMs: 9_000,
  network: {
    ...calm.network,
    delay: { kind: "pareto", meanMs: 1 },
    healedDelayMs: 25,
    loss: 0.09618414994329214,
    reordering: 0.026663884869776666,
    partitionEveryMs: 2_000,
    partitionMs: 2_000,
  },
  storage: { ...calm.storage, writeMs: [1, 5], fullMs: 3_000 },
  node: {
    ...calm.node,
    downMs: 3_248,
    allCrash: 0.5,
    pauseEveryMs: 10_000,
    pauseMs: 3_000,
    offsetMs: 25_000,
    driftPpm: 50_000,
    late: 0.3,
  },
  load: { transactions: 40, sizeMax: 300 },
  seating: {
    newcomers: 0,
    clickEveryMs: 30,
    departEveryMs: 4_000,
    absenceEveryMs: 0,
    absenceMs: 9_000,
    seatsMax: 4,
    silent: 0,
  },
};

test("P5: the table continues after a round whose VRF commitment was sent in advance and lost in a network fault", () => {
  expect(run(1614, earlyCommitmentLost).violation).toBeNull();
});

/**
 * A proposer was three heights behind when the early commitment arrived, and dropped it. While it caught up, its peers
 * answered two of its Status messages. If these count against the two that then ask for the commitment, the round fails.
 */
const ledThroughHeights: SimConfig = {
  ...calmConfig(
    4,
    unboundedParams({ ...PRESETS.fast, idleMs: 700, delegation: "whitepaper", awayMs: 0, sealedMax: 3 }),
  ),
  variant: 17_611,
  chaosMs: 4_000,
  network: {
    ...calm.network,
    delay: { kind: "pareto", meanMs: 5 },
    healedDelayMs: 25,
    loss: 0.05848040007986128,
    reordering: 0.24027400366030632,
  },
  storage: { ...calm.storage, writeMs: [1, 5], fullEveryMs: 7_000, fullMs: 2_000 },
  node: { ...calm.node, downMs: 218 },
  load: { transactions: 0, sizeMax: 40 },
  envelopes: { count: 3, malformed: 0, flood: 0, lies: 0, answerMs: 800, crashAtAnswer: 0, isFloodProbed: false },
};

test("P13: a proposer that has just caught up gets the round's VRF commitment in time", () => {
  expect(run(17_611, ledThroughHeights).violation).toBeNull();
});

/** A client submitted one transaction to two hosts. Its successor at one host overtook another client's transaction. */
const twoOrigins: SimConfig = {
  ...calmConfig(5, {
    ...params,
    roundMs: 40_000,
    clearingMs: 1_000,
    idleMs: 20_000,
    maxDriftMs: 60_000,
    maxBlockTxs: 6,
  }),
  variant: 1242,
  chaosMs: 360_000,
  network: {
    ...calm.network,
    delay: { kind: "pareto", meanMs: 30 },
    healedDelayMs: 1_000,
    loss: 0.299313885346055,
    partitionEveryMs: 160_000,
    partitionMs: 200_000,
    clogEveryMs: 120_000,
    clogMs: 8_000,
    deathEveryMs: 200_000,
    near: true,
  },
  storage: { ...calm.storage, writeMs: [0, 0], fullEveryMs: 120_000, fullMs: 160_000 },
  node: {
    ...calm.node,
    crashAtEffect: 1,
    downMs: 8_959,
    allCrash: 0.5,
    pauseEveryMs: 240_000,
    pauseMs: 40_000,
    cpuMs: 0.2,
    offsetMs: 1_400,
  },
  load: { transactions: 52, sizeMax: 3_000, crowds: 1 },
};

test("S16: a transaction that is submitted to two nodes does not reorder other clients' transactions", () => {
  expect(run(1242, twoOrigins).violation).toBeNull();
});
