/**
 * Counts votes and builds certificates from them. For each seat, round and kind, only the first vote counts. A
 * different second vote is evidence of equivocation (P18).
 */

import { assert } from "@/lib/base/assert";
import { type Certificate, certificateFrom, votesIn } from "@/lib/protocol/chain/certificate";
import { type Evidence, evidenceOf } from "@/lib/protocol/chain/evidence";
import type { Round } from "@/lib/protocol/chain/ids";
import { type SlotMessage, sameValue, type Vote } from "@/lib/protocol/chain/votes";
import { wantBlock } from "./blocks";
import { deadlineMs } from "./clock";
import { haltIfForked } from "./recovery/fork";
import { failsDoubleSignCheck } from "./recovery/memory";
import { isCertificateGivenUp } from "./recovery/revival";
import { sendCertificate } from "./speed/collect";
import { noteSkipped, unmarkSilent } from "./speed/silent";
import { certificateIn, FUTURE_ROUNDS_MAX, type RoundState, type State, withSeat } from "./state";
import {
  type Draft,
  editHeight,
  editRound,
  editVotes,
  emit,
  note,
  noteLastVoteTime,
  roundOf,
  type StepContext,
} from "./stepContext";

/** Counts a vote of the current height, or sets it aside if its round is too far ahead (P23). */
export function countVote(context: StepContext, vote: Vote): void {
  const { current } = context.state;
  if (vote.height !== current.height || failsDoubleSignCheck(context, vote)) return;
  if (vote.round > current.round + FUTURE_ROUNDS_MAX) putAside(context, vote);
  else tally(context, vote);
}

function tally(context: StepContext, vote: Vote): void {
  const at = roundOf(context, vote.round);
  const conflicting = conflictOf(at, vote);
  if (conflicting !== null) accuse(context, evidenceOf(conflicting, vote));
  if (votesBySeat(at, vote.type)[vote.seat] !== null) return;
  const votes = withSeat<Vote | null>(votesBySeat(at, vote.type), vote.seat, vote);
  keepVotes(context, vote, votes);
  noteCounted(context, vote);
  noteLastVoteTime(context);
  unmarkSilent(context, vote.seat);
  if (certificateIn(at, vote.type) === null) certify(context, vote, votes);
}

// `votesBySeat` and `keepVotes` select the round's field with a switch, because a computed access such as `at[name]`
// takes several times as long.

function votesBySeat(at: RoundState, type: Vote["type"]): readonly (Vote | null)[] {
  switch (type) {
    case "attest":
      return at.attestations;
    case "finality":
      return at.finalities;
    case "nullify":
      return at.nullifications;
  }
}

function keepVotes(context: StepContext, { type, round }: Vote, votes: readonly (Vote | null)[]): void {
  switch (type) {
    case "attest":
      editVotes(context, round).attestations = votes as RoundState["attestations"];
      return;
    case "finality":
      editVotes(context, round).finalities = votes as RoundState["finalities"];
      return;
    case "nullify": // P10: the rules react to nullify votes even before they form a certificate.
      editRound(context, round).nullifications = votes as RoundState["nullifications"];
  }
}

/**
 * P2: builds a certificate once a quorum (q seats) has cast the same vote. `votes` has one element per seat, so no seat
 * counts twice.
 */
function certify(context: StepContext, vote: Vote, votes: readonly (Vote | null)[]): void {
  let agreeing = 0;
  for (const other of votes) if (other !== null && sameValue(other, vote)) agreeing++;
  if (agreeing < context.table.q) return;
  const certificate = certificateFrom(votes.filter((other) => other !== null && sameValue(other, vote)) as Vote[]);
  if (recordCertificate(context, certificate)) sendCertificate(context, certificate);
}

export const votesOf = (at: RoundState, type: Vote["type"]): Vote[] =>
  votesBySeat(at, type).filter((vote) => vote !== null);

/** Returns the vote already counted for the given vote's seat, height, round and kind, or null if there is none. */
export function countedVote({ current }: State, { type, height, round, seat }: Vote): Vote | null {
  const at = height === current.height ? current.rounds.get(round) : undefined;
  return at === undefined ? null : (votesBySeat(at, type)[seat] ?? null);
}

/** Records a certificate of the current height that came from a peer or from the store, and counts its votes. */
export function recordPeerCertificate(context: StepContext, certificate: Certificate): void {
  if (!recordCertificate(context, certificate)) return;
  // The certificate's votes are counted too, because the web UI shows them, and they may be evidence of equivocation.
  for (const vote of votesIn(certificate)) if (!failsDoubleSignCheck(context, vote)) tally(context, vote);
}

/**
 * Records a certificate and returns true. Returns false, without recording it, in three cases:
 * - The round already has a certificate of this kind.
 * - A revival (the restart of a stuck chain, P43) has abandoned the certificate's branch of the chain.
 * - The certificate proves a fork.
 */
function recordCertificate(context: StepContext, certificate: Certificate): boolean {
  const { current } = context.state;
  assert(certificate.height === current.height, "a certificate is taken over at its own height");
  if (isCertificateGivenUp(context.state, certificate)) return false; // P43
  if (certificate.type === "finality" && haltIfForked(context, certificate)) return false; // P24
  if (certificateIn(roundOf(context, certificate.round), certificate.type) !== null) return false;
  setCertificate(editRound(context, certificate.round), certificate);
  if (certificate.type === "nullify" && certificate.round === current.round)
    noteSkipped(context, deadlineMs(context.table, current, current.round));
  note(context, { type: "certified", certificate });
  if (certificate.type !== "nullify")
    wantBlock(context, { blockId: certificate.blockId, header: null, txIds: null, holders: certificate.signers });
  return true;
}

function setCertificate(round: Draft<RoundState>, certificate: Certificate): void {
  switch (certificate.type) {
    case "attest":
      round.attestCertificate = certificate;
      return;
    case "nullify":
      round.nullifyCertificate = certificate;
      return;
    case "finality":
      round.finalityCertificate = certificate;
  }
}

/**
 * P18: passes evidence of equivocation to the runtime, which stores and forwards it. The runtime also identifies the
 * offender, because the core does not know which validator held a seat at an earlier height.
 */
export const accuse = (context: StepContext, evidence: Evidence): void => emit(context, { type: "evidence", evidence });

/**
 * Returns an already counted vote that contradicts `vote`, or null. Only votes of the same seat and round are compared.
 * A nullify vote and a finality vote contradict each other, because a seat may cast only one of the two in a round
 * (P16).
 */
function conflictOf(at: RoundState, vote: Vote): SlotMessage | null {
  const same = votesBySeat(at, vote.type)[vote.seat];
  if (same && !sameValue(same, vote)) return same;
  if (vote.type === "nullify") return at.finalities[vote.seat] ?? null;
  if (vote.type === "finality") return at.nullifications[vote.seat] ?? null;
  return null;
}

/**
 * P23: buffers a vote whose round is too far ahead to be counted yet. For each seat and kind of vote, the buffer keeps
 * only the vote with the highest round.
 */
function putAside(context: StepContext, vote: Vote): void {
  const { far } = context.state.current;
  const key = `${vote.seat}/${vote.type}`;
  if ((far.get(key)?.round ?? -1) < vote.round) editHeight(context).far = new Map(far).set(key, vote);
}

/** Counts the votes that `putAside` has buffered, if their round is no longer too far ahead. */
export function countSetAsideVotes(context: StepContext, round: Round): void {
  const { far } = context.state.current;
  if (far.size === 0) return;
  const near = [...far].filter(([, vote]) => vote.round <= round + FUTURE_ROUNDS_MAX);
  if (near.length === 0) return;
  editHeight(context).far = new Map([...far].filter(([, vote]) => vote.round > round + FUTURE_ROUNDS_MAX));
  for (const [, vote] of near) tally(context, vote);
}

function noteCounted(context: StepContext, vote: Vote): void {
  const { height, round, seat, type: kind } = vote;
  const blockId = vote.type === "nullify" ? null : vote.blockId;
  const reason = vote.type === "nullify" ? vote.reason : null;
  emit(context, { type: "heard", seat });
  note(context, { type: "counted", kind, height, round, seat, blockId, reason });
}
