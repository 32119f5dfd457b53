/** One line about what a validator has or does at a step of a held round. It uses only that validator's own view. */
import { countOf } from "@/lib/base/format";
import type { Stage } from "@/lib/page/selectors/roundSteps";
import type { Withheld } from "@/lib/trace/fault";
import { currentRound } from "@/lib/trace/phase";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { seatName, tallyOf } from "@/lib/trace/selectors/rounds";
import type { RoundView, View, VoteView } from "@/lib/trace/view";

export interface OwnPart {
  readonly text: string;
  readonly tone: "plain" | "paused" | "withholding" | "final";
}

/** @param height that of the held round */
export function ownPart(displayed: View, height: number, stage: Stage): OwnPart {
  const view = asOf(displayed, displayed.height);
  const round = currentRound(view);
  if (view.mode.type === "paused")
    return { text: `Paused at #${view.tip.height}. Reads nothing, and sends nothing.`, tone: "paused" };
  if (view.tip.height >= height) return { text: describeFinal(view, height), tone: "final" };
  if (view.height < height || round === undefined)
    return { text: `Is still at #${view.tip.height}, and has not begun this round.`, tone: "plain" };
  const givingUp = describeGivingUp(view, round);
  const withheld = givingUp !== null || stage === "begin" ? null : describeWithheld(view, round);
  if (withheld !== null) return { text: withheld, tone: "withholding" };
  return { text: givingUp ?? describeVoting(view, round) ?? describeLeader(view, round, stage), tone: "plain" };
}

function describeFinal(view: View, height: number): string {
  const round = currentRound(view);
  if (!round?.certificates.finality) return `Has fetched block #${height} from a peer, with proof that it is final.`;
  return `Knows ${describeVotes(view, round.finality, "finality vote")}, so block #${height} is final.`;
}

/** A certificate may bring votes that did not arrive one by one. */
function describeVotes(view: View, votes: readonly VoteView[], noun: string): string {
  const { count, isReached } = tallyOf(view, votes);
  return isReached ? countOf(count, noun) : `a quorum of ${noun}s`;
}

const hasOwn = ({ seat }: View, votes: readonly VoteView[]): boolean => votes.some((vote) => vote.seat === seat);

function describeGivingUp(view: View, { nullified, certificates }: RoundView): string | null {
  if (certificates.nullify) return `Knows ${describeVotes(view, nullified, "vote")} to give up, and leaves the round.`;
  if (!hasOwn(view, nullified)) return null;
  const { count, need } = tallyOf(view, nullified);
  return `Has voted to give up the round. Knows ${countOf(count, "such vote")}, and needs ${need}.`;
}

function describeWithheld({ seat, height, faults }: View, round: RoundView): string | null {
  const withholds = (what: Withheld): boolean =>
    faults.some(
      ({ seat: of, fault }) =>
        of === seat && fault.type === "withhold" && fault.what === what && (fault.from ?? 0) <= height,
    );
  const lacksOwn = (votes: readonly VoteView[]): boolean => votes.every((vote) => vote.seat !== seat);
  if (round.drawn === null)
    return round.committer === seat && withholds("commitment") ? "Withholds its commitment." : null;
  if (round.proposal === null)
    return round.drawn.proposer === seat && withholds("proposal") ? "Was drawn, and withholds its block." : null;
  if (round.certificates.attest)
    return lacksOwn(round.finality) && withholds("finality") ? "Withholds its finality vote." : null;
  return lacksOwn(round.attested) && withholds("attestation") ? "Has the block, and withholds its signature." : null;
}

function describeVoting(view: View, { attested, finality, certificates }: RoundView): string | null {
  if (certificates.attest) {
    const own = hasOwn(view, finality) ? "has voted" : "may now vote";
    return `Knows ${describeVotes(view, attested, "attestation")}, and ${own} for finality.`;
  }
  if (!hasOwn(view, attested)) return null;
  const { count, need } = tallyOf(view, attested);
  return `Has signed the block. Knows ${countOf(count, "attestation")}, and needs ${need}.`;
}

function describeLeader(view: View, { committer, drawn, proposal, refused }: RoundView, stage: Stage): string {
  const { seat } = view;
  if (proposal !== null) {
    if (proposal.proposer === seat) return "Has proposed its block to the others.";
    const rest = refused === null ? "checks it" : "refuses it";
    return `Has the block of ${seatName(view, proposal.proposer)}, and ${rest}.`;
  }
  if (drawn !== null) {
    if (drawn.proposer === seat) return "Was drawn, and must propose a block.";
    const own = committer === seat ? "Has committed" : "Has the commitment";
    return `${own}, and waits for the block of ${seatName(view, drawn.proposer)}.`;
  }
  if (committer === seat) return "Must commit a random value.";
  const name = seatName(view, committer);
  return stage === "begin" ? `Knows that ${name} must commit.` : `Has no commitment from ${name}.`;
}
