/**
 * The state of the core: one readonly value, which each step replaces. Whatever belongs to a height is in `current` and
 * is discarded with it.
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
  /** The own commitment of a height that had not begun when it was made (P5). */
  readonly ahead: CommitmentAhead | null;
  readonly poolWaiting: number;
  /** P14: idle mode is possible from this height on; the highest value heard from any peer in Status (P13). */
  readonly idleFrom: Height;
  readonly peers: ReadonlyMap<PeerId, PeerState>;
  /** When this seat last sent a vote to everybody (P35). */
  readonly heardMs: number;
  readonly bySeat: BySeat;
  /** P44: the host wants silent leaders skipped in round 0 also at a table with a clearing phase. */
  readonly alwaysSkips: boolean;
  /** P43: the newest revival that this seat has promised under the present set. */
  readonly revival?: Revival | undefined;
  /** P17: `seat` is null only because this validator has lost memory at a table that is too small to recover. */
  readonly hasLostSeat?: boolean | undefined;
  /** P16: another process has signed for this seat. Status then tells the others not to wait for it (P44). */
  readonly hasSecondSigner?: boolean | undefined;
}

/** What the core knows by seat number beyond one height. A change of the validator set replaces this object (P28). */
export interface BySeat {
  /** P44: the validators that did not vote in a round that timed out, and have not been heard since. */
  readonly silent: readonly SilentMark[];
  /** P44: the tick in which each seat last lost its mark while it still had many blocks to fetch. */
  readonly returned?: ReadonlyMap<Seat, number> | undefined;
  /** P14: how long each proposer's recent blocks have taken from the proposal to the decision. */
  readonly voteMs?: ReadonlyMap<Seat, number> | undefined;
  /** P17: the final heights that the others have reported since this validator began to listen or to recover. */
  readonly reported: ReadonlyMap<Seat, Height>;
}

export const NOTHING_BY_SEAT: BySeat = { silent: [], reported: new Map() };

/**
 * `listening`: after a restart, waits for the Status of others before it votes (P17). `amnesiac`: own votes may have
 * been lost; collects the final heights of others to find one from which voting is safe (P17). `stopped`: saw a fork
 * (P24).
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
  /** It holds if this is the seed before that height. */
  readonly seed: Seed;
  /** Null while it is being proved. */
  readonly commitment: CheckedCommitment | null;
}

export interface HeightState {
  readonly height: Height;
  readonly round: Round;
  /** Counts entries into rounds since the process started; identifies timers (P14). */
  readonly entry: number;
  readonly enteredAtMs: number;
  /** P14: the exponent with which the deadlines of this height start. */
  readonly baseStep: number;
  /** P14: how many rounds of this height failed while their leader was disconnected or silent (P44). */
  readonly leaderless: number;
  /** P13: when the newest vote of this height was counted. */
  readonly heardMs: number;
  readonly phase: RoundPhase;
  readonly rounds: ReadonlyMap<Round, RoundState>;
  readonly blocks: ReadonlyMap<BlockId, BlockState>;
  /** Votes for rounds too far ahead to tally: the one with the highest round per seat and kind (P23). */
  readonly far: ReadonlyMap<string, Vote>;
  /** Keys of certificates that are stored, or are being stored with a vote (P16). */
  readonly durable: ReadonlySet<string>;
  /** The stored votes and proposals of this seat at this height. */
  readonly own: readonly SlotMessage[];
  readonly decision: { readonly certificate: FinalityCertificate; readonly decideEmitted: boolean } | null;
  /** Delay until the next Status while the round makes no progress (P13). */
  readonly statusMs: number;
}

/** How far the clock of the current round has come (P14). */
export interface RoundPhase {
  /** A pause at the start of a round, in which late votes arrive. The validator does not commit, propose or attest during it. */
  readonly clearing: boolean;
  /** Idle mode: the proposer of an empty block waits a minute, and the deadline is that much later. */
  readonly inIdleMode: boolean;
  readonly idleOver: boolean;
  /** The deadline timer was so late that the tab must have been suspended. The next one counts, late or not. */
  readonly slept: boolean;
  readonly deadlinePassed: boolean;
  readonly graceOver: boolean;
  readonly graceScheduled: boolean;
  readonly holdScheduled: boolean;
  readonly collectScheduled: boolean;
  /** Its proposer has not collected the votes in time (P35). */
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
  /** Per seat, the first proposal seen, also if it was refused: a different second one is evidence (P18). */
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
  /** Null for our own. */
  readonly from: PeerId | null;
  /** Status was sent to its sender to get the certificates that justify it. */
  readonly statusSent: boolean;
  /** P14: when it arrived, or was stored. Absent after a restart. */
  readonly atMs?: number;
}

/** What this seat did in a round. Set when the effect is emitted, so that none is emitted twice. */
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
  /** P38: set once this validator is far enough with its answers to attest the block. */
  readonly isAnswered?: true;
}

export interface PeerState {
  readonly seat: Seat | null;
  /** A message takes little time on its way there, and costs more at both ends (P35). */
  readonly isNear: boolean;
  /** The last height at which this observer has said that it has links to all validators (P13). */
  readonly linkedAt?: Height;
  /** So many rounds in a row it has proposed and not collected the votes (P35). */
  readonly uncollected: number;
  /** When that number last changed, on the monotonic clock. */
  readonly uncollectedMs: number;
  /** When its last Status messages were answered, newest last: those for a lower height, and those for the current one. */
  readonly answeredAtMs: Readonly<Record<"behind" | "level", readonly number[]>>;
}

/** P13: how many Status messages of one peer and one kind are answered in full within a second. */
export const STATUS_RESPONSES_PER_SECOND_MAX = 2;
/** P23: votes are tallied up to this many rounds ahead, which bounds the memory that a height takes. */
export const FUTURE_ROUNDS_MAX = 16;

/** A round of which nothing is known. Immutable, so there is one for each table. */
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

/** A list by seats with another value for one seat. `list.with(seat, value)` takes twice as long. */
export function withSeat<T>(list: readonly T[], seat: Seat, value: T): readonly T[] {
  const changed = list.slice();
  changed[seat] = value;
  return changed;
}

/** The attestation certificate of the highest round that counts (P7). */
export function highestAttested(
  { rounds }: HeightState,
  counts = (_round: Round) => true,
): AttestationCertificate | null {
  let best: AttestationCertificate | null = null;
  for (const [round, { attestCertificate }] of rounds)
    if (attestCertificate !== null && counts(round) && (best === null || round > best.round)) best = attestCertificate;
  return best;
}

/** The finality certificate of this height, of whichever round. */
export function finalityIn({ rounds }: HeightState): FinalityCertificate | null {
  for (const { finalityCertificate } of rounds.values()) if (finalityCertificate !== null) return finalityCertificate;
  return null;
}

/** The certificate of the same kind, height and round that this validator has, if any. */
export const heldCertificate = (state: State, { type, height, round }: Certificate): Certificate | null => {
  if (type === "finality" && height === state.tip.height) return state.tipCertificate;
  if (height !== state.current.height) return null;
  const at = state.current.rounds.get(round);
  return at === undefined ? null : certificateIn(at, type);
};

export const certificateIn = (at: RoundState, type: Certificate["type"]): Certificate | null =>
  type === "attest" ? at.attestCertificate : type === "nullify" ? at.nullifyCertificate : at.finalityCertificate;

/** P44: a leader that has let a round of this height time out. */
export interface SilentMark {
  readonly seat: Seat;
  readonly height: Height;
  readonly markedMs: number;
  /** When the seat was marked, or last got a Status while it followed by sync. */
  readonly toldMs: number;
  /** The first height that this validator has left in each recent tick since it made the mark, oldest first. */
  readonly passed?: readonly { readonly tick: number; readonly height: Height }[];
}
