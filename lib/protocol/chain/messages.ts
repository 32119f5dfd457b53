/**
 * The consensus messages. A proposal is sent in a "bundle", together with what the receiver needs to check it: the
 * block's header, its transaction IDs and certificates. The proposer signs only the proposal, not the whole bundle
 * (P7).
 */
import type { Brand } from "@/lib/base/brand";
import type { Bytes } from "@/lib/base/bytes";
import type { AttestationCertificate, Certificate, CertificateParts, NullificationCertificate } from "./certificate";
import { listUpTo, literal, nullable, type Part, struct } from "./codec";
import { type Evidence, evidencePart } from "./evidence";
import { type Header, headerPart } from "./header";
import { type TxId, txIdPart } from "./ids";
import { PARAMS } from "./params";
import { type Status, statusPart } from "./status";
import { type Commitment, commitmentPart, type Proposal, proposalPart, type Vote, votePart } from "./votes";

/** A message whose signatures and proofs were checked (checks.ts). The consensus core accepts only messages of this type. */
export type Verified<T> = Brand<T, "Verified">;

/** A commitment whose VRF proof was checked, with its output β, which selects the proposer (P6). */
export interface CheckedCommitment extends Commitment {
  readonly beta: Bytes;
}

export interface ProposalBundle<C extends Commitment = Commitment> {
  readonly proposal: Proposal;
  readonly header: Header;
  readonly txIds: readonly TxId[];
  /** The VRF proof ("commitment") of the proposal's round. Its output selected the proposer. */
  readonly commitment: C;
  /** For a re-proposed block, its attestation certificate from round `proposal.carriedFrom`. Null for a new block. */
  readonly attestation: AttestationCertificate | null;
  /**
   * Certificates that prove that earlier rounds of this height have failed. For a new block, they cover all earlier
   * rounds. For a re-proposed block, they cover the rounds after `carriedFrom`. If there are too many, the bundle has
   * only the latest ones.
   */
  readonly nullifications: readonly NullificationCertificate[];
}

export type VerifiedMessage = Verified<ConsensusMessage<CheckedCommitment> | OwnProposal>;

/**
 * A proposal that this validator itself has signed, for a height above its current one. Such a proposal proves that the
 * validator has lost its record of what it signed (P17). Only the proposal's signature has been checked.
 */
export interface OwnProposal {
  readonly type: "ownProposal";
  readonly proposal: Proposal;
}

/**
 * The most nullification certificates (proofs that a round has failed) that are sent along with one proposal. A
 * receiver that needs more gets them in response to its Status message (P13). With 64 seats, 16 certificates take about
 * 70 KiB.
 */
export const BUNDLED_NULLIFICATIONS_MAX = 16;

export type ConsensusMessage<C extends Commitment = Commitment> =
  | { readonly type: "commitment"; readonly commitment: C }
  | { readonly type: "proposal"; readonly bundle: ProposalBundle<C> }
  | { readonly type: "vote"; readonly vote: Vote }
  | { readonly type: "certificate"; readonly certificate: Certificate }
  | { readonly type: "status"; readonly status: Status }
  | { readonly type: "evidence"; readonly evidence: Evidence };

export const txIdsPart: Part<readonly TxId[]> = listUpTo(PARAMS.maxBlockTxs.max, txIdPart);

type Member<K extends ConsensusMessage["type"]> = Extract<ConsensusMessage, { type: K }>;

/** The encodings of the consensus messages. lib/protocol/wire joins them with its own messages in one union. */
export function consensusMembers(parts: CertificateParts) {
  const bundle = struct<ProposalBundle>({
    proposal: proposalPart,
    header: headerPart,
    txIds: txIdsPart,
    commitment: commitmentPart,
    attestation: nullable(parts.attest),
    nullifications: listUpTo(BUNDLED_NULLIFICATIONS_MAX, parts.nullify),
  });
  return {
    commitment: [1, struct<Member<"commitment">>({ type: literal("commitment"), commitment: commitmentPart })],
    proposal: [2, struct<Member<"proposal">>({ type: literal("proposal"), bundle })],
    vote: [3, struct<Member<"vote">>({ type: literal("vote"), vote: votePart })],
    certificate: [4, struct<Member<"certificate">>({ type: literal("certificate"), certificate: parts.any })],
    status: [5, struct<Member<"status">>({ type: literal("status"), status: statusPart(parts) })],
    evidence: [6, struct<Member<"evidence">>({ type: literal("evidence"), evidence: evidencePart })],
  } as const;
}
