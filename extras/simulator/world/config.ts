/**
 * The dials are the settings of a run: the table, the load and the strength of each fault. They are drawn from the seed
 * (swarm.ts) or written by hand (twins.ts and tests). They are plain data, so a trace file can store them and the
 * minimiser can reduce them. Times are in virtual milliseconds. A value of 0 disables a fault.
 */
import type { ObserverFault } from "@/extras/simulator/faults/faultNames";
import type { Seat } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import type { BehaviourName } from "@/lib/validator/faults/catalogue";

export interface SimConfig {
  readonly seats: number;
  /** Goes into the genesis, so that different runs draw different proposers. */
  readonly variant: number;
  /** The founders' names. Default: "seat 0" and so on. */
  readonly names?: readonly string[];
  /** The number of correct hosts without a seat. They follow the chain and submit transactions. */
  readonly observers: number;
  readonly params: Params;
  readonly tier: Tier;
  /** How long faults are injected. Then the network heals, and the run must finish. */
  readonly chaosMs: number;
  readonly network: NetworkConfig;
  readonly storage: StorageConfig;
  readonly node: NodeConfig;
  readonly load: LoadConfig;
  /** Outlines, backfill and repair (historyFaults.ts). Absent: the run has none of their faults. */
  readonly history?: HistoryConfig;
  /** Pruning, long absences and repeated IDs (windowFaults.ts). Requires `dedupWindow` in the parameters. */
  readonly window?: WindowConfig;
  /** Clients that seal, and lies about envelopes (envelopeSenders.ts). Requires `sealedMax` in the parameters. */
  readonly envelopes?: EnvelopeConfig;
  /** The faulty seats, at most f: liars, and seats whose stored state or signer is tampered with. */
  readonly weak: readonly Weakness[];
  /** How the validator set changes; requires `awayMs` in the parameters. Absent if the validator set is fixed. */
  readonly seating?: SeatingConfig;
  /** P36: every host with keys has them in a key file. Absent: the keys are in the stores. */
  readonly keyFiles?: true;
  /** Faulty observers, and the probe of progress after healing (probe.ts). Absent: the run has neither. */
  readonly probe?: ProbeConfig;
  /** A forged chain for a host that joins from a checkpoint (forgeryProbe.ts). Requires `seating`, and excludes `probe`. */
  readonly forgery?: ForgeryConfig;
  /** Operators who amend and revive the table (operators.ts). Requires `window`. */
  readonly amendments?: AmendmentConfig;
  /** Liars and faulty observers repeat valid messages (repeaters.ts). `hasObserver` adds a faulty observer that does only that. */
  readonly repeats?: { readonly everyMs: number; readonly hasObserver: boolean };
  /** Liars send messages with boundary values (boundaryLiar.ts), and the run is recorded for S39. Requires `repeats`. */
  readonly boundaries?: true;
  /** P44: bit i is set if host i skips silent leaders in round 0 also where the table has a clearing phase. */
  readonly skipping?: number;
  /** The only fault: this host stalls at the start, and needs `cpuMs` for each input (stragglerProbe.ts). */
  readonly straggler?: { readonly host: number; readonly stallMs: number; readonly cpuMs: number };
  /** Which hosts are connected in each round of the first heights; null if that is random. */
  readonly script: Script | null;
}

/**
 * `symbolic`: signatures are keyed hashes, and messages are passed without encoding. `codec`: every message is also
 * encoded and decoded. `real`: also uses Ed25519 and ECVRF, and is a thousand times slower.
 */
export type Tier = "symbolic" | "codec" | "real";

export interface NetworkConfig {
  readonly delay: { readonly kind: DelayKind; readonly meanMs: number };
  /** The maximum delay of a message after healing. */
  readonly healedDelayMs: number;
  readonly loss: number;
  readonly duplication: number;
  /** The probability that a message overtakes earlier messages on its link. */
  readonly reordering: number;
  /** Bytes per millisecond that each site, or else each host, can send (uplink.ts). Default: no limit. */
  readonly uplink?: number;
  /** Bytes per millisecond on each link. */
  readonly bandwidth: number;
  /** Mean time between partitions, and how long one lasts. */
  readonly partitionEveryMs: number;
  readonly partitionMs: number;
  /** Mean time between stalls of a random link, and the mean length of a stall. */
  readonly clogEveryMs: number;
  readonly clogMs: number;
  /** Mean time between failures of a random link. Messages in flight on the link are lost. */
  readonly deathEveryMs: number;
  /** The validators treat each other as near, so proposers aggregate the votes (P35). */
  readonly near?: boolean;
  /** Until healing, this host is cut off, and the proposals of the rounds below `rounds` are lost. */
  readonly longHeights?: { readonly absent: number; readonly rounds: number };
  /** Host i is at the site at index i mod length. Hosts of one site are near, and this replaces `near` and the mean delay. */
  readonly sites?: { readonly ofHosts: readonly number[]; readonly delaysMs: readonly (readonly number[])[] };
}

export type DelayKind = "constant" | "uniform" | "exponential" | "log-normal" | "pareto";

export interface StorageConfig {
  /** The minimum and maximum duration of a write. */
  readonly writeMs: readonly [number, number];
  /** Mean time between failed writes on a random disk. The data of a failed write may still be stored. */
  readonly failEveryMs: number;
  /** Mean time until a random disk is full, and the mean time for which it stays full. */
  readonly fullEveryMs: number;
  readonly fullMs: number;
}

export interface HistoryConfig {
  /** A host that lacks more blocks than this asks for an outline. The real threshold is 1,792. */
  readonly farBehind: number;
  /** Mean time until a host goes offline, a block record is damaged, or a client reads an old block. */
  readonly faultEveryMs: number;
  readonly outageMs: number;
  /** Probability that a liar falsifies, truncates or withholds a range or an outline. */
  readonly falseResponses: number;
}

export interface WindowConfig {
  /** The log entries that host i keeps, at index i mod length; null if the host never prunes. */
  readonly keep: readonly (number | null)[];
  /** The minimum age of the blocks that a host prunes. Default: 0. */
  readonly keepForMs?: number;
  /** As in {@link HistoryConfig}. */
  readonly farBehind: number;
  /** Mean time between two bursts of submissions, and the size of the largest burst. */
  readonly burstEveryMs: number;
  readonly burstMax: number;
  /** Mean time until a host is away, a link stalls, or a client submits a final transaction again. */
  readonly faultEveryMs: number;
  /** The longest absence or stall. */
  readonly awayMs: number;
  /** The probability that a host crashes around a write that prunes or adopts an anchor. */
  readonly crashAtWrite: number;
  /** The probability that a liar falsifies an anchor, and that it adds a final transaction to its proposal. */
  readonly lies: number;
}

export interface ForgeryConfig {
  /** How much earlier the joining host meets the forger than the correct hosts. */
  readonly headStartMs: number;
  /**
   * `own chain`: the forger serves only its chain. `mixed`: it also serves parts of the real chain. `late anchor`: it sends
   * its anchor after the host has synced the real chain. `true outline`: it lets the host skip blocks, and then forges them.
   * `false change`: the checkpoint is an ordinary block, and the forger's anchor has another block for the last set change.
   */
  readonly tactic: "own chain" | "mixed" | "late anchor" | "true outline" | "false change";
  /** As in {@link HistoryConfig}. */
  readonly farBehind: number;
}

export interface EnvelopeConfig {
  /** The number of envelopes that clients submit one by one, and the probability that one is malformed. */
  readonly count: number;
  readonly malformed: number;
  /** The number of malformed envelopes that one client submits at once. */
  readonly flood: number;
  /** The probability that a liar alters a proposal, and that it lies in an answer. */
  readonly lies: number;
  /** The longest time that a validator needs to compute an answer, and the probability that it crashes meanwhile. */
  readonly answerMs: number;
  readonly crashAtAnswer: number;
  /** Whether the run checks L10 with a further flood after healing. Requires a `sealedMax` of 1. */
  readonly isFloodProbed: boolean;
  /** Clients, observers and a liar write into the answers' namespace (envelopeJunk.ts). */
  readonly hasJunk?: boolean;
  /** A validator that crashes or pauses for a long time. */
  readonly absence?: { readonly seat: Seat; readonly atMs: number; readonly forMs: number };
  /** Validators that finish no answer before this time. Envelopes then come early, and liars withhold their answers. */
  readonly late?: { readonly seats: readonly Seat[]; readonly untilMs: number };
}

export type Topic = "timing" | "sizes" | "sealing" | "submitters" | "readers" | "invalid" | "chain";

export interface AmendmentConfig {
  /** What the amendments are about, and the mean time between two. */
  readonly topics: readonly Topic[];
  readonly motionEveryMs: number;
  /** From this time on, the operators ask for the removal of a founder, which fails for good first if `isDead`. */
  readonly removal?: { readonly seat: Seat; readonly atMs: number; readonly isDead: boolean };
  /**
   * A founder hands its seat over. Either other validators fail for good `lateMs` after the first finality vote for the change, or
   * the newcomer loses its store that long after its first vote.
   */
  readonly rotation?: { readonly seat: Seat; readonly lateMs: number; readonly fails: "others" | "newcomer" };
  readonly loss?: LossConfig;
  /**
   * The lie that liars tell about every anchor. They falsify the steps' parameters, or they omit the first amendment and offer
   * the block of the second one as the anchor.
   */
  readonly hides?: "parameters" | "first step";
}

export type RevivalLie = "hidden vote" | "invented vote" | "far round" | "two reports" | "restless" | "partial promise";

/** Founders lose their stores or are absent, so that the table is stuck (lostStores.ts). Requires `keyFiles`. */
export interface LossConfig {
  readonly lost: readonly Seat[];
  readonly absent: readonly Seat[];
  /** Null if the absent validators never return. */
  readonly absentMs: number | null;
  /**
   * From `atMs` on, the loss waits for a vote of this kind, for a finality vote for a change of the set, or for a calm moment
   * between two blocks. It comes `lateMs` after that vote.
   */
  readonly atMs: number;
  readonly after: "attest" | "nullify" | "finality" | "change" | "calm";
  readonly lateMs: number;
  /** Whether the survivors are cut off during `lateMs`, and the observers are absent afterwards. */
  readonly isolates: boolean;
  /** The probabilities of a crash, and of a further loss of the same store, after each write of a revival. */
  readonly crashes: number;
  readonly again: number;
  /**
   * Too few stores survive, and the table had run on for `lastsMs` after what they know (lostBranch.ts). With `waitsForVote`, they
   * know a finality vote of a survivor if they can. Requires `after: "calm"`.
   */
  readonly branch?: { readonly lastsMs: number; readonly waitsForVote: boolean };
  /** How the run's liar falsifies its report (revivalLies.ts). The operators name the liar as absent after `timeoutMs`. */
  readonly liar?: { readonly seat: Seat; readonly lie: RevivalLie; readonly timeoutMs: number };
}

export interface NodeConfig {
  /** Mean time between crashes of a random host. */
  readonly crashEveryMs: number;
  /** The probability that a crash happens between two effects instead of between two inputs. */
  readonly crashAtEffect: number;
  readonly downMs: number;
  /** The probability that the whole table crashes once. Only a quorum restarts before healing. */
  readonly allCrash: number;
  readonly pauseEveryMs: number;
  readonly pauseMs: number;
  /** The CPU time of one input on a slow host. */
  readonly cpuMs: number;
  /** The maximum offset of a wall clock, and the maximum drift of a monotonic clock in parts per million. */
  readonly offsetMs: number;
  readonly driftPpm: number;
  /** Probability that one validator starts late. */
  readonly late: number;
}

export interface ProbeConfig {
  /** The faults of each faulty observer. */
  readonly faultyObservers: readonly (readonly ObserverFault[])[];
  /** Mean time between two attacks, of all observers together. */
  readonly attackEveryMs: number;
}

export interface LoadConfig {
  /** The share of the transactions that a client submits to a second host too (S16). */
  readonly shared?: number;
  /** The share of the transactions that a client soon submits to the same host again, together with a new one (S8). */
  readonly retried?: number;
  /** How often several clients submit to one host at once. Absent: never. */
  readonly crowds?: number;
  readonly transactions: number;
  readonly sizeMax: number;
}

/**
 * What users do at a table whose validator set can change. After healing they still click, but start no new departure
 * or absence.
 */
export interface SeatingConfig {
  /** The number of hosts that request a seat. Their key indexes follow those of the founders. */
  readonly newcomers: number;
  /** Mean time between two actions of a random user. */
  readonly clickEveryMs: number;
  /** Mean time between permanent departures of validators, with or without a handover. */
  readonly departEveryMs: number;
  /** Mean time between long absences of validators, and the mean length of an absence. */
  readonly absenceEveryMs: number;
  readonly absenceMs: number;
  /** Users add seats until the table has this many. */
  readonly seatsMax: number;
  /** The probability that a newcomer leaves permanently as soon as it has its seat. */
  readonly silent: number;
}

/** Why a seat counts as faulty. `seat` is a seat of the genesis, or the key index of a lying newcomer. */
export type Weakness =
  | { readonly seat: Seat; readonly kind: "liar"; readonly behaviours: readonly BehaviourName[] }
  /** Two validators with the same key and separate stores (Bano et al., "Twins", 2020). */
  | { readonly seat: Seat; readonly kind: "twin" }
  | { readonly seat: Seat; readonly kind: MemoryFault; readonly atMs: number; readonly forMs: number };

/**
 * `wipe`: the store is lost, including the key. `rollback`: the store is replaced by a copy from `forMs` ago.
 * `relaxed`: a crash loses the last writes, although the disk had confirmed them. `corrupt`: a vote slot fails its
 * checksum. `secondTab`: a second validator uses the same store for `forMs`. `restore`: the store is lost, and the
 * validator starts again from its key file (P36).
 */
export type MemoryFault = "wipe" | "restore" | "rollback" | "relaxed" | "corrupt" | "secondTab";

/**
 * A network that is partitioned by rounds. A message of a given height and round reaches only the sender's group in
 * that round; a message without a round reaches all hosts. If there is only one grouping, no message crosses it until
 * healing.
 */
export interface Script {
  readonly heights: number;
  /** Round r of height h uses groups[((h − 1) · rounds + r) mod length][host], if r < rounds and h ≤ heights. */
  readonly rounds: number;
  readonly groups: readonly (readonly number[])[];
}

/** A run without faults, from which other settings are derived. */
export const calmConfig = (seats: number, params: Params): SimConfig => ({
  seats,
  variant: 0,
  observers: 0,
  params,
  tier: "symbolic",
  chaosMs: 0,
  network: {
    delay: { kind: "uniform", meanMs: 5 },
    healedDelayMs: Math.ceil(params.roundMs / 40),
    loss: 0,
    duplication: 0,
    reordering: 0,
    bandwidth: 0,
    partitionEveryMs: 0,
    partitionMs: 0,
    clogEveryMs: 0,
    clogMs: 0,
    deathEveryMs: 0,
  },
  storage: { writeMs: [1, 2], failEveryMs: 0, fullEveryMs: 0, fullMs: 0 },
  node: {
    crashEveryMs: 0,
    crashAtEffect: 0,
    downMs: 0,
    allCrash: 0,
    pauseEveryMs: 0,
    pauseMs: 0,
    cpuMs: 0,
    offsetMs: 0,
    driftPpm: 0,
    late: 0,
  },
  load: { transactions: 0, sizeMax: 40 },
  weak: [],
  script: null,
});

export const siteOf = ({ sites }: NetworkConfig, host: number): number | undefined =>
  sites?.ofHosts[host % sites.ofHosts.length];
