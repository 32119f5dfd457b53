/**
 * The state of the consensus core (step.ts): one readonly value, which each step replaces. Whatever belongs to a height
 * is in `current` and is discarded with it.
 */

import type { PeerId } from "@/lib/base/peer";
import type {
  AttestationCertificate,
  Certificate,
  FinalityCertificate,
  Fork,
  NullificationCertificate,
} from "@/lib/protocol/chain/certificate";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, Round, Seat, Seed, TxId } from "@/lib/protocol/chain/ids";
import type { CheckedCommitment } from "@/lib/protocol/chain/messages";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { Revival } from "@/lib/protocol/chain/standing";
import type { Tip } from "@/lib/protocol/chain/validity";
import type { Attestation, FinalityVote, NullifyVote, Proposal, SlotMessage, Vote } from "@/lib/protocol/chain/votes";

export interface State {
  /** This validator's seat, or null for an observer, which does everything except vote. */
  readonly seat: Seat | null;
  readonly mode: Mode;
  /** This seat never votes below this height again (P16, P17). */
  readonly voteFloor: Height;
  readonly tip: Tip;
  readonly tipCertificate: FinalityCertificate | null;
  readonly current: HeightState;
  /**
   * P5: a commitment (VRF proof) for the first round of a height, which this validator makes in advance, while the
   * previous block is still becoming final. Null if there is none.
   */
  readonly ahead: CommitmentAhead | null;
  readonly poolWaiting: number;
  /**
   * P14: the first height at which idle mode (one empty block a minute) is allowed. Activity raises this height, and so
   * can a peer's Status (P13).
   */
  readonly idleFrom: Height;
  readonly peers: ReadonlyMap<PeerId, PeerState>;
  /** When this validator last broadcast a vote (P35). */
  readonly heardMs: number;
  readonly bySeat: BySeat;
  /**
   * P44: if true, this validator skips every round whose leader is silent, even at a table for teaching. Such a table
   * has `clearingMs` > 0. Its validators normally wait for the deadline in round 0, so that an audience can watch that
   * round fail.
   */
  readonly alwaysSkips: boolean;
  /**
   * P43: the newest revival (the agreed restart of a stuck table) that this validator has promised to join. A change of
   * the validator set clears this field.
   */
  readonly revival?: Revival | undefined;
  /**
   * P17: true if this validator has become an observer (`seat` is null) only because it has lost its stored votes. That
   * happens at a table with too few validators for a recovery.
   */
  readonly hasLostSeat?: boolean | undefined;
  /**
   * P16: true if another process has signed for this seat. In that case this validator no longer votes, and its Status
   * tells the peers not to wait for its votes (P44).
   */
  readonly hasSecondSigner?: boolean | undefined;
}

/** Per-seat state that outlives a height. A change of the validator set resets this object (P28). */
export interface BySeat {
  /** P44: the silent validators, which did not vote in a round that timed out and have not been heard from since. */
  readonly silent: readonly SilentMark[];
  /**
   * P44: the tick at which each formerly silent validator came back. A tick is half of `roundMs`. Only validators that
   * came back many blocks behind are listed. They cannot be marked as silent again for a few ticks, so that they can
   * catch up.
   */
  readonly returned?: ReadonlyMap<Seat, number> | undefined;
  /** P14: how long each proposer's recent blocks have taken from the proposal to the decision. */
  readonly voteMs?: ReadonlyMap<Seat, number> | undefined;
  /**
   * P17: the final height that each other validator has reported. This validator collects the reports while it waits to
   * vote again, after a restart (mode `listening`) or after losing its stored votes (mode `amnesiac`).
   */
  readonly reported: ReadonlyMap<Seat, Height>;
}

export const NOTHING_BY_SEAT: BySeat = { silent: [], reported: new Map() };

/**
 * Whether the validator may vote:
 * - `active`: normal operation.
 * - `listening`: after a restart, the validator waits for the Status of other validators before it votes (P17).
 * - `amnesiac`: the validator may have lost its own votes. It collects the final heights of other validators, to find
 *   a height from which voting is safe (P17). `raising` is true while the new vote floor is being stored.
 * - `stopped`: the validator has seen a fork (P24).
 */
export type Mode =
  | { readonly type: "active" }
  | { readonly type: "listening" }
  | { readonly type: "amnesiac"; readonly raising: boolean }
  | { readonly type: "stopped"; readonly fork: Fork };

/** P24: the fork that has stopped the core, if any. */
export const forkIn = ({ mode }: State): Fork | undefined => (mode.type === "stopped" ? mode.fork : undefined);

export interface CommitmentAhead {
  readonly height: Height;
  /** The seed that the commitment was made with. The commitment is valid only if the preceding block has this seed. */
  readonly seed: Seed;
  /** Null while the runtime is computing the proof. */
  readonly commitment: CheckedCommitment | null;
}

export interface HeightState {
  readonly height: Height;
  readonly round: Round;
  /** How many times this process has entered a round. Timers carry this number, so stale ones can be ignored (P14). */
  readonly entry: number;
  readonly enteredAtMs: number;
  /** P14: the exponent e of this height's first deadline, which is `roundMs` × 2^e. */
  readonly baseStep: number;
  /** P14: how many rounds of this height failed while their leader was disconnected or silent (P44). */
  readonly leaderless: number;
  /** P13: when the newest vote of this height was counted. */
  readonly heardMs: number;
  readonly phase: RoundPhase;
  readonly rounds: ReadonlyMap<Round, RoundState>;
  readonly blocks: ReadonlyMap<BlockId, BlockState>;
  /**
   * P23: buffered votes whose rounds are too far ahead to count yet. For each seat and kind of vote, the map holds only
   * the vote with the highest round.
   */
  readonly far: ReadonlyMap<string, Vote>;
  /**
   * P16: identifies the certificates that are already in the store or are being written, so that the next vote does not
   * store them again. Each entry is a `certificateKey`.
   */
  readonly durable: ReadonlySet<string>;
  /** The stored votes and proposals of this seat at this height. */
  readonly own: readonly SlotMessage[];
  readonly decision: { readonly certificate: FinalityCertificate; readonly decideEmitted: boolean } | null;
  /** The delay until the next Status while the round makes no progress (P13). */
  readonly statusMs: number;
}

/** Which timers of the current round have been scheduled or have fired (P14). */
export interface RoundPhase {
  /**
   * True during the clearing phase, a pause at the start of a round in which late votes arrive. The validator does not
   * commit, propose or attest during that phase.
   */
  readonly clearing: boolean;
  /**
   * True in idle mode, in which the proposer waits a minute before it proposes an empty block. The deadline is extended
   * to allow for that wait.
   */
  readonly inIdleMode: boolean;
  readonly idleOver: boolean;
  /**
   * True if this round's deadline was extended because the deadline timer fired very late, which suggests that the
   * browser tab was suspended. A round gets only one such extension, so the next deadline timer counts even if it is
   * late too.
   */
  readonly slept: boolean;
  readonly deadlinePassed: boolean;
  readonly graceOver: boolean;
  readonly graceScheduled: boolean;
  readonly holdScheduled: boolean;
  readonly collectScheduled: boolean;
  /** True if the round's proposer has not collected the votes in time, so this validator broadcasts its votes (P35). */
  readonly isUncollected: boolean;
}

export const freshPhase = (clearing: boolean, inIdleMode: boolean): RoundPhase => ({
  clearing,
  inIdleMode,
  idleOver: false,
  slept: false,
  deadlinePassed: false,
  graceOver: false,
  graceScheduled: false,
  holdScheduled: false,
  collectScheduled: false,
  isUncollected: false,
});

export interface RoundState {
  readonly commitment: CheckedCommitment | null;
  readonly received: ReceivedProposal | null;
  /** Per seat, the first proposal seen, even if it was refused. A different second proposal is evidence (P18). */
  readonly proposals: readonly (Proposal | null)[];
  /** Per seat, the first vote seen of each kind. */
  readonly attestations: readonly (Attestation | null)[];
  readonly nullifications: readonly (NullifyVote | null)[];
  readonly finalities: readonly (FinalityVote | null)[];
  readonly attestCertificate: AttestationCertificate | null;
  readonly nullifyCertificate: NullificationCertificate | null;
  readonly finalityCertificate: FinalityCertificate | null;
  readonly mine: OwnRound;
}

export interface ReceivedProposal {
  readonly proposal: Proposal;
  /** The peer that sent the proposal, or null if the proposal is this validator's own. */
  readonly from: PeerId | null;
  /**
   * True once this validator has asked the peer `from` for the certificates that justify the proposal. It asks at most
   * once, by sending a Status. The flag starts as true if the proposal is this validator's own.
   */
  readonly statusSent: boolean;
  /** P14: when the proposal arrived or, if it is our own, when it was stored. Absent after a restart. */
  readonly atMs?: number;
}

/**
 * What this validator has done in a round. Each field is set as soon as the core asks the runtime for the action, and
 * not when the action completes. That keeps the voting rules from requesting the same action twice.
 */
export interface OwnRound {
  readonly hasProved: boolean;
  readonly hasProposed: boolean;
  readonly hasAttested: boolean;
  readonly resolved: "nullify" | "finality" | null;
}

export interface BlockState {
  readonly header: Header | null;
  readonly txIds: readonly TxId[] | null;
  readonly verdict: "checking" | "valid" | Rejection;
  /**
   * P38: set once the runtime has permitted this validator to attest the block. Only a table with sealed (encrypted)
   * transactions needs this permission.
   */
  readonly isAnswered?: true;
}

export interface PeerState {
  readonly seat: Seat | null;
  /** True if the link has such low latency that processing a message takes longer than delivering it (P35). */
  readonly isNear: boolean;
  /** P13: for an observer, the last height at which it reported that it is connected to a quorum of validators. */
  readonly linkedAt?: Height;
  /** The number of consecutive times that this peer, as the proposer, has failed to collect the votes (P35). */
  readonly uncollected: number;
  /** When `uncollected` last changed, on the monotonic clock. */
  readonly uncollectedMs: number;
  /**
   * When this validator recently responded to the peer's Status messages, newest last. `behind` covers the messages
   * from a lower height, and `level` covers those from the current height.
   */
  readonly answeredAtMs: Readonly<Record<"behind" | "level", readonly number[]>>;
}

/**
 * P13: the most Status messages per second and peer that get a full response. A Status beyond the limit gets at most
 * the round's commitment. Status messages from a lower height and from the current height are counted separately
 * (`answeredAtMs`).
 */
export const STATUS_RESPONSES_PER_SECOND_MAX = 2;
/** P23: votes are tallied up to this many rounds ahead, which bounds the memory that a height takes. */
export const FUTURE_ROUNDS_MAX = 16;

/** The state of a round about which nothing is known yet. The value is immutable, so it is cached per table. */
export function emptyRound(table: ChainConfig): RoundState {
  let round = EMPTY_ROUNDS.get(table);
  if (round === undefined) {
    const none = Array<null>(table.n).fill(null);
    round = {
      commitment: null,
      received: null,
      proposals: none,
      attestations: none,
      nullifications: none,
      finalities: none,
      attestCertificate: null,
      nullifyCertificate: null,
      finalityCertificate: null,
      mine: { hasProved: false, hasProposed: false, hasAttested: false, resolved: null },
    };
    EMPTY_ROUNDS.set(table, round);
  }
  return round;
}

const EMPTY_ROUNDS = new WeakMap<ChainConfig, RoundState>();

/** Copies a per-seat list and replaces one seat's value. `list.with(seat, value)` takes twice as long. */
export function withSeat<T>(list: readonly T[], seat: Seat, value: T): readonly T[] {
  const changed = list.slice();
  changed[seat] = value;
  return changed;
}

/** P7: the attest certificate with the highest round, among the rounds for which `counts` returns true. */
export function highestAttested(
  { rounds }: HeightState,
  counts = (_round: Round) => true,
): AttestationCertificate | null {
  let best: AttestationCertificate | null = null;
  for (const [round, { attestCertificate }] of rounds)
    if (attestCertificate !== null && counts(round) && (best === null || round > best.round)) best = attestCertificate;
  return best;
}

/** The finality certificate of this height, from any round. */
export function finalityIn({ rounds }: HeightState): FinalityCertificate | null {
  for (const { finalityCertificate } of rounds.values()) if (finalityCertificate !== null) return finalityCertificate;
  return null;
}

/**
 * Returns the certificate that this node already has for the same kind, height and round as the given certificate, or
 * null. For a finality certificate at the tip's height, returns the tip's certificate even if the rounds differ.
 */
export const heldCertificate = (state: State, { type, height, round }: Certificate): Certificate | null => {
  if (type === "finality" && height === state.tip.height) return state.tipCertificate;
  if (height !== state.current.height) return null;
  const at = state.current.rounds.get(round);
  return at === undefined ? null : certificateIn(at, type);
};

export const certificateIn = (at: RoundState, type: Certificate["type"]): Certificate | null =>
  type === "attest" ? at.attestCertificate : type === "nullify" ? at.nullifyCertificate : at.finalityCertificate;

/** P44: the mark of a silent validator, which did not vote in a round that timed out at `height`. */
export interface SilentMark {
  readonly seat: Seat;
  readonly height: Height;
  readonly markedMs: number;
  /**
   * When this node last sent a Status to the silent validator; initially `markedMs`. A validator that stays silent gets
   * a periodic Status instead of broadcasts (see `followsBySync`).
   */
  readonly toldMs: number;
  /**
   * The heights that this node has recently completed, oldest first. They show how far behind in time the silent
   * validator is when it reports its height. Time is measured in ticks, and a tick is half of `roundMs`. The list
   * starts empty with the mark, and gains at most one height per tick.
   */
  readonly passed?: readonly { readonly tick: number; readonly height: Height }[];
}
