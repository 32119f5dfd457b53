/**
 * Why a round failed, as far as this tab knows. The card, the steps, the grid, the Timeline and the messages of the
 * Playwright matchers all take their words from here.
 */
import { countOf } from "@/lib/base/format";
import { REASON } from "@/lib/protocol/chain/votes";
import type { RoundView, Silence, View } from "@/lib/trace/view";
import { asOf } from "./pastSeats";
import type { Topic } from "./reasons";
import { letterOf, type Side, seatName, sidesOf, someNames, tallyOf } from "./rounds";

export interface Failure {
  /** P10's reason, from the votes to give up. This tab may have seen more of the round than the voters, or less. */
  readonly reason: number;
  /** The seat that failed to act or lied; null if it was no single one. */
  readonly seat: number | null;
  /** True if the words call `seat` a liar or the author of something invalid. Only this tab's own checks justify that. */
  readonly isAccused?: boolean;
  /** "no commitment from Ada". */
  readonly words: string;
  /** The same in whole sentences. */
  readonly cause: string;
  /** The rule that ends such a round. */
  readonly topic: Topic;
}

export function failureOf(now: View, round: AnyRound): Failure {
  const view = asOf(now, round.height ?? now.height);
  const { skipped, certificates, signedTwice = [] } = round;
  if (skipped !== undefined) return silentLeader(view, round, skipped);
  // P11: an attested round ends without being nullified, and the next one carries its block on.
  const failure =
    certificates.attest && !certificates.nullify ? tooFew(view, round, "finality") : nullified(view, round);
  if (signedTwice.length === 0) return failure;
  return {
    ...failure,
    cause: `${failure.cause} This tab has proof that ${someNames(view, signedTwice)} signed twice.`,
  };
}

/** P44. The validator may be voting late, or behind a broken link, so the words say only what has arrived in time. */
const describeSkip = (view: View, { seat, height, round }: Silence): string =>
  `Skipped: no vote from ${seatName(view, seat)} in time since round ${height}/${round}`;

const silentLeader = (view: View, { drawn }: RoundView, silence: Silence): Failure => ({
  // The commitment of a skipped committer may still arrive.
  reason: drawn?.proposer === silence.seat ? REASON.noProposal : REASON.noCommitment,
  seat: silence.seat,
  words: describeSkip(view, silence),
  cause: `This round was skipped at once, because no vote from ${seatName(view, silence.seat)} had arrived in time since #${silence.height}.`,
  topic: "silent",
});

/** The most informative first, without that of following others. */
const REASONS = Object.values(REASON).filter((reason) => reason !== REASON.followed);

type AnyRound = RoundView & { readonly height?: number };

/**
 * The reason that most validators signed. Up to f of them may lie, so a reason with no more votes than that gives way to this
 * validator's own reason, and to what this tab has seen.
 */
function signedReason(view: View, round: RoundView): number {
  const { table, seat } = view;
  const votes = (reason: number): number => votersFor(round, reason).length;
  const given = REASONS.filter((reason) => votes(reason) > 0).toSorted((a, b) => votes(b) - votes(a));
  const isDoubtful = (reason: number): boolean =>
    (reason === REASON.noCommitment && round.drawn !== null) ||
    (reason === REASON.noProposal && round.proposal !== null) ||
    (reason < REASON.noQuorum && round.attested.some((vote) => vote.seat === seat));
  return (
    given.find((reason) => votes(reason) > (table?.f ?? 0)) ??
    given.find((reason) => hasSigned(view, round, reason)) ??
    given.find((reason) => !isDoubtful(reason)) ??
    REASON.followed
  );
}

const votersFor = ({ nullified }: RoundView, reason: number): readonly number[] =>
  nullified.filter((vote) => vote.reason === reason).map(({ seat }) => seat);

function nullified(view: View, round: AnyRound): Failure {
  const signed = signedReason(view, round);
  // A validator that has restarted keeps its attestation, but not the commitment and the proposal that led to it.
  const hasForgotten = round.proposal === null && round.attested.some(({ seat }) => seat === view.seat);
  const reason = hasForgotten && signed <= REASON.noProposal ? REASON.noQuorum : signed;
  if (reason === REASON.noCommitment) return { reason, seat: round.committer, ...badCommitment(view, round) };
  if (reason < REASON.noQuorum)
    return { reason, seat: round.drawn?.proposer ?? null, ...badBlock(view, round, reason) };
  const sides = sidesOf(round.attested);
  if (sides.length > 1 && !round.certificates.attest) return split(view, round, sides);
  if (reason === REASON.noQuorum) return tooFew(view, round, "attested");
  const cause = "This tab has only seen that the other validators gave the round up.";
  return { reason, seat: null, words: "the others had given it up", cause, topic: "giveUp" };
}

type Told = Omit<Failure, "reason" | "seat">;

/**
 * P5: an honest committer's early commitment fails verification if it has voted for another block than the final one.
 * That takes more than one round. Empty if this tab can rule that out.
 */
export const describeEarly = ({ blocks }: View, height: number, round: number | null): string =>
  round === 0 && height > 1 && !blocks.some((it) => it.height === height - 1 && it.finalRound === 0)
    ? " That need not be a lie: it may have been made early, for a block that did not become final."
    : "";

/** Whether this validator has itself voted to give up the round for this reason. */
const hasSigned = ({ seat }: View, round: RoundView, reason: number): boolean =>
  votersFor(round, reason).some((voter) => voter === seat);

/** For a message that this tab has, and that others lacked. It may be this validator's own. */
const describeLate = (view: View, round: RoundView, what: "commitment" | "proposal", name: string): string =>
  hasSigned(view, round, what === "commitment" ? REASON.noCommitment : REASON.noProposal)
    ? `no ${what} from ${name} in time`
    : `others lacked the ${what} of ${name}`;

function badCommitment(view: View, failed: AnyRound): Told {
  const { height = view.height, round, committer, drawn, unverified } = failed;
  const name = seatName(view, committer);
  const but = `${name} was the committer, but its VRF commitment`;
  const excuse = describeEarly(view, height, round);
  if (drawn === null && unverified?.includes("commitment"))
    return {
      words: `${excuse === "" ? "an invalid" : "a refused"} commitment from ${name}`,
      cause: `${but} failed verification and was refused, so no proposer was drawn.${excuse}`,
      topic: "draw",
      isAccused: excuse === "",
    };
  // The signed reason does not tell a missing commitment from a refused one.
  const rest = drawn === null ? ", so no proposer was drawn" : " at the others in time, or they refused it";
  const words = drawn === null ? `no commitment from ${name}` : describeLate(view, failed, "commitment", name);
  return { words, cause: `${but} did not arrive${rest}.`, topic: "deadline" };
}

/** Why this tab has refused the proposal of the round's proposer; null if it has not. */
export function refusalOf({ proposal, refused, unverified = [] }: RoundView): string | null {
  // Any seat can cause this code, by proposing out of turn.
  if (refused !== null && refused.code !== "wrong-proposer") return refused.detail;
  return proposal === null && unverified.includes("proposal") ? "it failed verification" : null;
}

/** P8: objections to a valid block. Their cause may lie with this tab. */
const OBJECTIONS: readonly (string | undefined)[] = ["unjustified", "unanswered", "clock-off"];

function badBlock(view: View, round: RoundView, reason: number): Told {
  const { committer, drawn, proposal, refused } = round;
  const name = drawn === null ? "the drawn seat" : seatName(view, drawn.proposer);
  const but = `The VRF commitment of ${seatName(view, committer)} drew ${drawn === null ? "a proposer" : `${name} to propose`}, but`;
  const refusedAs = (isAccused: boolean, how: string): Told => ({
    words: `${isAccused ? "an invalid" : "a refused"} proposal from ${name}`,
    cause: `${but} ${how}.`,
    topic: "propose",
    isAccused,
  });
  if (reason === REASON.bodyMissing)
    return {
      words: "the block's transactions were missing",
      cause: `${but} the block's transactions did not arrive.`,
      topic: "propose",
    };
  const refusal = refusalOf(round);
  if (refusal !== null) return refusedAs(!OBJECTIONS.includes(refused?.code), `its block was refused: ${refusal}`);
  // Honest voters sign this reason for an objection too, so no number of votes proves the block invalid.
  if (reason === REASON.invalidProposal) {
    const voters = someNames(view, votersFor(round, reason));
    return refusedAs(false, `${voters} reported refusing its block. This tab has found no fault in the block`);
  }
  const cause = `${but} no block arrived${proposal === null ? "" : " at the others in time"}.`;
  const words = proposal === null ? `no proposal from ${name}` : describeLate(view, round, "proposal", name);
  return { words, cause, topic: "deadline" };
}

/** A liar may attest a block that nobody has proposed. A block that an honest validator has attested was proposed. */
function split(view: View, { drawn, proposal, signedTwice = [] }: RoundView, sides: readonly Side[]): Failure {
  const { f = 0, q = 0 } = view.table ?? {};
  // A table that tolerates no liar may still have one.
  const unknownLiars = Math.max(0, Math.max(f, 1) - signedTwice.length);
  const hasHonest = (seats: readonly number[]) => seats.filter((it) => !signedTwice.includes(it)).length > unknownLiars;
  const proposed = sides.filter(({ blockId, seats }) => blockId === proposal?.blockId || hasHonest(seats));
  const seat = proposed.length > 1 ? (drawn?.proposer ?? proposal?.proposer ?? null) : null;
  const shares = sides.map(({ seats }, at) => `${someNames(view, seats)} attested block ${letterOf(at)}`).join("; ");
  const lie = seat === null ? "The attestations named different blocks" : `${seatName(view, seat)} proposed two blocks`;
  return {
    reason: REASON.noQuorum,
    seat,
    words: seat === null ? "votes for different blocks" : `two blocks from ${seatName(view, seat)}`,
    cause: `${lie}: ${shares}. No block got the ${countOf(q, "signature")} that it needed in time.`,
    topic: "liar",
    isAccused: seat !== null,
  };
}

function tooFew(view: View, round: RoundView, votes: "attested" | "finality"): Failure {
  const { count, need, missing } = tallyOf(view, round[votes]);
  const what = votes === "attested" ? "signature" : "finality vote";
  const proposer = round.drawn?.proposer ?? round.proposal?.proposer;
  const but = `${proposer === undefined ? "A validator" : seatName(view, proposer)} proposed a block, but`;
  const needed = `${countOf(need, "signature")}${votes === "finality" ? " for finality" : ""}`;
  const common = { reason: REASON.noQuorum, seat: null, topic: votes === "attested" ? "quorum" : "finality" } as const;
  // Votes are counted after the round too, so a quorum may have arrived after its deadline.
  if (count >= need || (votes === "attested" && round.certificates.attest))
    return { ...common, words: `the ${what}s came too late`, cause: `${but} its ${needed} came too late.` };
  const rest =
    missing.length === 0 ? "The others named another block" : `None arrived from ${someNames(view, missing)}`;
  return {
    ...common,
    words: `only ${count} of ${countOf(need, what)}`,
    cause: `${but} it got only ${count} of the ${needed} that it needed. ${rest}.`,
  };
}
