/** Dispatches verified messages from peers. Any of them may be late, repeated or early. */

import type { PeerId } from "@/lib/base/peer";
import type { Certificate } from "@/lib/protocol/chain/certificate";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import type { ConsensusMessage, VerifiedMessage } from "@/lib/protocol/chain/messages";
import { recordCommitment, recordProposal } from "./proposal";
import { haltIfForked } from "./recovery/fork";
import { failsDoubleSignCheck } from "./recovery/memory";
import { onStatus } from "./recovery/respondToStatus";
import { isCertificateGivenUp, isGivenUp } from "./recovery/revival";
import type { State } from "./state";
import { emit, type StepContext } from "./stepContext";
import { accuse, countVote, recordPeerCertificate } from "./tally";

export function onMessage(context: StepContext, from: PeerId, message: VerifiedMessage): void {
  if (message.type !== "ownProposal" && isOfLostBranch(context.state, message)) return;
  switch (message.type) {
    case "commitment":
      return recordCommitment(context, message.commitment);
    case "proposal":
      return recordProposal(context, from, message.bundle);
    case "ownProposal":
      failsDoubleSignCheck(context, message.proposal);
      return;
    case "vote":
      // A vote for a later height cannot be counted yet, but it still gets the double-sign check (P17). If this
      // validator signed that vote, the validator's store has lost data.
      if (message.vote.height > context.state.current.height) failsDoubleSignCheck(context, message.vote);
      else countVote(context, message.vote);
      return;
    case "certificate":
      return onCertificate(context, from, message.certificate);
    case "status":
      return onStatus(context, from, message.status);
    case "evidence":
      return onEvidence(context, message.evidence);
  }
}

/**
 * P43: true if the message belongs to an abandoned branch of the chain. Operators can abandon the newest blocks when
 * they restart a stuck table (a revival). Only a message for a height above this node's tip can count as abandoned.
 */
export function isOfLostBranch(state: State, message: ConsensusMessage): boolean {
  switch (message.type) {
    case "commitment":
      return isGivenUp(state, message.commitment);
    case "proposal":
      return isGivenUp(state, message.bundle.proposal);
    case "vote":
      return isGivenUp(state, message.vote);
    case "certificate":
      return isCertificateGivenUp(state, message.certificate);
    case "status":
      return message.status.tipCertificate !== null && isGivenUp(state, message.status.tipCertificate);
    case "evidence": // Evidence proves equivocation, whichever branch it is from.
      return false;
  }
}

function onCertificate(context: StepContext, from: PeerId, certificate: Certificate): void {
  const { current } = context.state;
  if (certificate.type === "finality" && haltIfForked(context, certificate)) return;
  if (certificate.height === current.height) recordPeerCertificate(context, certificate);
  else if (certificate.height > current.height && certificate.type === "finality")
    emit(context, { type: "behind", peer: from, height: certificate.height, round: certificate.round });
}

/**
 * P18: handles evidence from a peer. Evidence against this validator's own seat means that another process signs for
 * the seat, or that this validator has lost stored votes.
 */
function onEvidence(context: StepContext, evidence: Evidence): void {
  const { seat, voteFloor } = context.state;
  if (evidence.first.seat === seat && evidence.first.height >= voteFloor)
    for (const message of [evidence.first, evidence.second]) if (failsDoubleSignCheck(context, message)) return;
  accuse(context, evidence);
}
