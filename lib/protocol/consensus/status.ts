/** P13: making and sending Status. The reaction to the Status of a peer is in answerStatus.ts. */

import type { PeerId } from "@/lib/base/peer";
import { roundsToBitmap, type SeenOfRound, type Status } from "@/lib/protocol/chain/status";
import type { Vote } from "@/lib/protocol/chain/votes";
import { carriable } from "./revival";
import { type Occasion, spread } from "./spread";
import type { RoundState } from "./state";
import { currentRound, emit, type StepContext } from "./stepContext";

export const broadcastStatus = (context: StepContext): void =>
  emit(context, { type: "broadcast", message: { type: "status", status: statusOf(context) } });

/** To the seats whose turn it is. */
export const spreadStatus = (context: StepContext, occasion: Occasion): void =>
  spread(context, { type: "status", status: statusOf(context) }, context.state.current.round, occasion);

export const sendStatus = (context: StepContext, to: PeerId): void =>
  emit(context, { type: "send", to, message: { type: "status", status: statusOf(context) } });

function statusOf(context: StepContext): Status {
  const { tip, tipCertificate, current, voteFloor, restFrom, mode, seat, hasSecondSigner } = context.state;
  const cannotVote = mode.type === "amnesiac" || (seat === null && hasSecondSigner === true);
  return {
    height: current.height,
    tipId: tip.id,
    tipCertificate,
    round: current.round,
    attestation: carriable(context.state),
    nullified: roundsToBitmap([...current.rounds].filter(([, at]) => at.nullified !== null).map(([round]) => round)),
    voteFloor: cannotVote ? Number.MAX_SAFE_INTEGER : voteFloor,
    restFrom,
    seen: seenOf(currentRound(context)),
  };
}

const seatsOf = (votes: readonly (Vote | null)[]): number[] =>
  votes.flatMap((vote, seat) => (vote === null ? [] : [seat]));

const seenOf = (at: RoundState): SeenOfRound => ({
  commitment: at.commitment !== null,
  proposal: at.proposal !== null,
  attest: seatsOf(at.attestations),
  nullify: seatsOf(at.nullifications),
  finality: seatsOf(at.finalities),
});
