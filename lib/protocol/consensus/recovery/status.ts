/** P13: builds and sends this node's Status. respondToStatus.ts handles the Status of peers. */

import type { PeerId } from "@/lib/base/peer";
import { eraOf, roundInEra } from "@/lib/protocol/chain/era";
import { roundsToBitmap, type SeenOfRound, type Status } from "@/lib/protocol/chain/status";
import type { Vote } from "@/lib/protocol/chain/votes";
import { changeMark, followsBySync } from "@/lib/protocol/consensus/speed/silent";
import { type Occasion, shareWithPeers } from "@/lib/protocol/consensus/speed/spread";
import type { RoundState } from "@/lib/protocol/consensus/state";
import { currentRound, emit, type StepContext } from "@/lib/protocol/consensus/stepContext";
import { latestAttested } from "./revival";

export function broadcastStatus(context: StepContext): void {
  emit(context, { type: "broadcast", message: { type: "status", status: statusOf(context) } });
  notifySilent(context);
}

/** Sends a Status to all peers or, at a large table, to the observers and a rotating subset of the validators. */
export function spreadStatus(context: StepContext, occasion: Occasion): void {
  shareWithPeers(context, { type: "status", status: statusOf(context) }, context.state.current.round, occasion);
  notifySilent(context);
}

/**
 * P44: sends a Status to each validator that has long been silent (`followsBySync`). This node no longer broadcasts to
 * such a validator, so the Status tells the validator to catch up by block sync. Each validator gets at most one such
 * Status every `roundMs` / 2.
 */
export function notifySilent(context: StepContext): void {
  const { table, state, now } = context;
  for (const mark of state.bySeat.silent) {
    if (now.monotonicMs - mark.toldMs < table.params.roundMs / 2 || !followsBySync(table, state, mark.seat)) continue;
    changeMark(context, mark, { toldMs: now.monotonicMs });
    for (const [id, { seat }] of state.peers) if (seat === mark.seat) sendStatus(context, id);
  }
}

export const sendStatus = (context: StepContext, to: PeerId): void =>
  emit(context, { type: "send", to, message: { type: "status", status: statusOf(context) } });

function statusOf(context: StepContext): Status {
  const { tip, tipCertificate, current, voteFloor, idleFrom, mode, seat, hasSecondSigner } = context.state;
  const cannotVote = mode.type === "amnesiac" || (seat === null && hasSecondSigner === true);
  const nullified = [...current.rounds].filter(
    ([round, at]) => at.nullifyCertificate && eraOf(round) === eraOf(current.round),
  );
  return {
    height: current.height,
    tipId: tip.id,
    tipCertificate,
    round: current.round,
    attestation: latestAttested(context.state),
    nullified: roundsToBitmap(nullified.map(([round]) => roundInEra(round))),
    voteFloor: cannotVote ? Number.MAX_SAFE_INTEGER : voteFloor,
    idleFrom,
    seen: seenOf(currentRound(context)),
  };
}

const seatsOf = (votes: readonly (Vote | null)[]): number[] =>
  votes.flatMap((vote, seat) => (vote === null ? [] : [seat]));

const seenOf = (at: RoundState): SeenOfRound => ({
  commitment: at.commitment !== null,
  proposal: at.received !== null,
  attest: seatsOf(at.attestations),
  nullify: seatsOf(at.nullifications),
  finality: seatsOf(at.finalities),
});
