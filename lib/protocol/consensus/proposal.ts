/** Receives and checks proposals, and bundles a proposal with the data that a peer needs to check it (P7, P8). */

import type { PeerId } from "@/lib/base/peer";
import { proposerOf } from "@/lib/protocol/chain/delegation";
import { eraStart } from "@/lib/protocol/chain/era";
import { evidenceOf } from "@/lib/protocol/chain/evidence";
import type { Round } from "@/lib/protocol/chain/ids";
import { BUNDLED_NULLIFICATIONS_MAX, type CheckedCommitment, type ProposalBundle } from "@/lib/protocol/chain/messages";
import { type Proposal, sameValue } from "@/lib/protocol/chain/votes";
import { wantBlock } from "./blocks";
import { failsDoubleSignCheck } from "./recovery/memory";
import { unmarkSilent } from "./speed/silent";
import { FUTURE_ROUNDS_MAX, withSeat } from "./state";
import { editRound, note, roundOf, type StepContext } from "./stepContext";
import { accuse, recordPeerCertificate } from "./tally";

/**
 * Records the first commitment (VRF proof) that arrives for a round. Later commitments for the round are ignored,
 * because every valid proof gives the same VRF output β, and so selects the same proposer (P5).
 */
export function recordCommitment(context: StepContext, commitment: CheckedCommitment): void {
  const { current } = context.state;
  const { height, round, seat } = commitment;
  if (height !== current.height || round > current.round + FUTURE_ROUNDS_MAX) return;
  if (roundOf(context, round).commitment !== null) return;
  editRound(context, round).commitment = commitment;
  const proposer = proposerOf(context.table, commitment.beta);
  note(context, { type: "drawn", height, round, committer: seat, proposer });
  unmarkSilent(context, seat);
}

export function recordProposal(
  context: StepContext,
  from: PeerId | null,
  bundle: ProposalBundle<CheckedCommitment>,
): void {
  const { proposal, header, txIds, attestation, nullifications } = bundle;
  const { height, round, seat, blockId } = proposal;
  const { current } = context.state;
  if (height !== current.height || round > current.round + FUTURE_ROUNDS_MAX || failsDoubleSignCheck(context, proposal))
    return;
  recordCommitment(context, bundle.commitment);
  for (const certificate of [attestation, ...nullifications])
    if (certificate !== null) recordPeerCertificate(context, certificate);
  countProposal(context, proposal);
  const error = validateProposal(context, bundle);
  if (error !== undefined)
    return note(context, { type: "refused", height, round, blockId, code: "wrong-proposer", detail: error });
  if (roundOf(context, round).received !== null) return;
  editRound(context, round).received = { proposal, from, statusSent: false, atMs: context.now.monotonicMs };
  const { carriedFrom } = proposal;
  note(context, { type: "proposed", height, round, proposer: seat, blockId, carriedFrom, txCount: header.txCount });
  wantBlock(context, { blockId, header, txIds, holders: [seat] });
}

/**
 * P18: records a seat's first proposal in a round. If the seat has already made a different proposal in that round,
 * reports the two as evidence of equivocation, even if that seat is not the round's proposer.
 */
function countProposal(context: StepContext, proposal: Proposal): void {
  const { round, seat } = proposal;
  const { proposals } = roundOf(context, round);
  const first = proposals[seat];
  if (!first) editRound(context, round).proposals = withSeat(proposals, seat, proposal);
  else if (!sameValue(first, proposal)) accuse(context, evidenceOf(first, proposal));
}

/**
 * Returns why the proposal is invalid, or undefined if it is valid. These checks do not depend on which certificates a
 * validator has, so every honest validator gets the same result.
 *
 * The returned text names the signer's seat, because the trace event `refused` has no field for the seat.
 */
function validateProposal(
  context: StepContext,
  { proposal, header, commitment }: ProposalBundle<CheckedCommitment>,
): string | undefined {
  const drawn = proposerOf(context.table, commitment.beta); // P6
  const got = `got a proposal by seat ${proposal.seat}`;
  if (proposal.seat !== drawn) return `${got}, the draw says ${drawn}`;
  if (proposal.carriedFrom !== null) {
    if (proposal.carriedFrom >= proposal.round)
      return `${got} of a block carried from round ${proposal.carriedFrom}, want an earlier one`;
    return header.round > proposal.carriedFrom
      ? `${got} of a carried block that is newer than its certificate`
      : undefined;
  }
  if (header.round !== proposal.round)
    return `${got} of a fresh block of round ${header.round}, want ${proposal.round}`;
  if (header.proposer !== proposal.seat) return `${got} of a fresh block by seat ${header.proposer}`;
  // The header and the commitment each contain a VRF proof, and the two proofs are deliberately not compared. They may
  // differ, because one VRF output β can have several valid proofs (RFC 9381 §3.4). Block validation checks the
  // header's proof (P20).
  return undefined;
}

/** A round's proposal with everything that a peer needs to check it, or null if this node lacks a required part. */
export function bundleOf(context: StepContext, round: Round): ProposalBundle | null {
  const { received, commitment } = roundOf(context, round);
  if (received === null || commitment === null) return null;
  const { proposal } = received;
  const block = context.state.current.blocks.get(proposal.blockId);
  if (!block?.header || block.txIds === null) return null;
  const { carriedFrom } = proposal;
  const attestation = carriedFrom === null ? null : roundOf(context, carriedFrom).attestCertificate;
  const nullifications = [];
  const lowest = Math.max(eraStart(round), (carriedFrom ?? -1) + 1);
  for (let k = round - 1; k >= lowest && nullifications.length < BUNDLED_NULLIFICATIONS_MAX; k--) {
    const { nullifyCertificate } = roundOf(context, k);
    if (nullifyCertificate !== null) nullifications.push(nullifyCertificate);
  }
  return { proposal, header: block.header, txIds: block.txIds, commitment, attestation, nullifications };
}
