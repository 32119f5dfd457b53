/**
 * Test support: messages as they reach the core. Their signatures are placeholders, because only the runtime checks
 * signatures. Every field that the core reads is real.
 */
import type { PeerId } from "@/lib/base/peer";
import type {
  AttestationCertificate,
  Certificate,
  FinalityCertificate,
  NullificationCertificate,
} from "@/lib/protocol/chain/certificate";
import { committerOf } from "@/lib/protocol/chain/delegation";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, Round, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { CheckedCommitment, ConsensusMessage, ProposalBundle, Verified } from "@/lib/protocol/chain/messages";
import { extensionOf } from "@/lib/protocol/chain/namespaces";
import { BETA_BYTES, nextSeed, VRF_PROOF_BYTES } from "@/lib/protocol/chain/seed";
import { roundsToBitmap, type Status } from "@/lib/protocol/chain/status";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { genesisTip, type Tip, tipOf } from "@/lib/protocol/chain/validity";
import type { Attestation, FinalityVote, NullifyReason, NullifyVote, Proposal } from "@/lib/protocol/chain/votes";
import type { BuiltBlock } from "@/lib/protocol/consensus/input";

export const peerOf = (seat: Seat): PeerId => `seat ${seat}` as PeerId;

const signatureOf = (seat: Seat) => new Uint8Array(64).fill(seat + 1);

/** The round and height of a message. The default height is 1. */
interface At {
  readonly round: Round;
  readonly height?: Height;
}

const slot = (seat: Seat, { height = 1, round }: At) => ({ height, round, seat, signature: signatureOf(seat) });

export const attestation = (seat: Seat, blockId: BlockId, at: At): Attestation => ({
  type: "attest",
  ...slot(seat, at),
  blockId,
});
export const finalityVote = (seat: Seat, blockId: BlockId, at: At): FinalityVote => ({
  type: "finality",
  ...slot(seat, at),
  blockId,
});
export const nullifyVote = (seat: Seat, at: At, reason: NullifyReason = 1): NullifyVote => ({
  type: "nullify",
  ...slot(seat, at),
  reason,
});

const quorumOf = (signers: readonly Seat[], { height = 1, round }: At) => ({
  height,
  round,
  signers,
  signatures: signers.map(signatureOf),
});

export const attested = (blockId: BlockId, signers: readonly Seat[], at: At): AttestationCertificate => ({
  type: "attest",
  ...quorumOf(signers, at),
  blockId,
});
export const finalized = (blockId: BlockId, signers: readonly Seat[], at: At): FinalityCertificate => ({
  type: "finality",
  ...quorumOf(signers, at),
  blockId,
});
export const nullified = (signers: readonly Seat[], at: At): NullificationCertificate => ({
  type: "nullify",
  ...quorumOf(signers, at),
  reasons: signers.map(() => 1),
});

/** A commitment for (height, round) whose VRF output selects `proposer` as the round's proposer. */
export const commitment = (table: ChainConfig, proposer: Seat, { height = 1, round }: At): CheckedCommitment => ({
  type: "commitment",
  ...slot(committerOf(table, height, round), { height, round }),
  proof: proofOf(height, round),
  beta: betaOf(proposer),
});

export const proofOf = (height: Height, round: Round) => new Uint8Array(VRF_PROOF_BYTES).fill(16 * height + round);

/** A VRF output that draws this seat as the proposer, under either delegation rule. */
export function betaOf(proposer: Seat) {
  const beta = new Uint8Array(BETA_BYTES);
  beta[BETA_BYTES - 1] = proposer;
  return beta;
}

/** A block that `proposer` built in (height, round). Blocks with a different `name` have different IDs. */
export function block(
  table: ChainConfig,
  proposer: Seat,
  { height = 1, round }: At,
  { name = "", parent = genesisTip(table), txIds = [] as readonly TxId[], aheadMs = 1 } = {},
): BuiltBlock {
  const header: Header = {
    height,
    round,
    parentId: parent.id,
    timestampMs: parent.timestampMs + aheadMs,
    proposer,
    commitmentProof: proofOf(height, round),
    seedAfter: nextSeed(parent.seed, betaOf(proposer)),
    txCount: txIds.length,
    logSize: parent.logSize + txIds.length,
    logRoot: name === "" ? parent.logRoot : hashOf(name),
    ...extensionOf(table, [], []),
  };
  return { blockId: blockIdOf(header), header, txIds };
}

export const tipAfter = ({ header, blockId }: BuiltBlock): Tip => tipOf(header, blockId);

/**
 * A proposal of a block, bundled with the given certificates and with a commitment that selects the signer as the
 * proposer.
 */
export function proposal(
  table: ChainConfig,
  seat: Seat,
  made: BuiltBlock,
  at: At,
  {
    carriedFrom = null as Round | null,
    attestation: certificate = null as AttestationCertificate | null,
    nullifications = [] as readonly NullificationCertificate[],
    drawn = seat,
  } = {},
): ProposalBundle<CheckedCommitment> {
  const signed: Proposal = { type: "propose", ...slot(seat, at), blockId: made.blockId, carriedFrom };
  const { header, txIds } = made;
  return {
    proposal: signed,
    header,
    txIds,
    commitment: commitment(table, drawn, at),
    attestation: certificate,
    nullifications,
  };
}

/** The Status of a validator at height 1 that has seen nothing, with the given fields replaced. */
export const status = (change: Partial<Status> & { readonly nullifiedRounds?: readonly Round[] } = {}): Status => {
  const { nullifiedRounds = [], ...given } = change;
  return {
    height: 1,
    tipId: hashOf<BlockId>("tip"),
    tipCertificate: null,
    round: 0,
    attestation: null,
    nullified: roundsToBitmap(nullifiedRounds),
    voteFloor: 1,
    idleFrom: 1,
    seen: { commitment: false, proposal: false, attest: [], nullify: [], finality: [] },
    ...given,
  };
};

type Anything =
  | Attestation
  | FinalityVote
  | NullifyVote
  | Certificate
  | CheckedCommitment
  | ProposalBundle<CheckedCommitment>
  | Status;

/** The message that carries this value, as the runtime passes it in after checking it. */
export function carrying(what: Anything): Verified<ConsensusMessage<CheckedCommitment>> {
  const verified = (message: ConsensusMessage<CheckedCommitment>) => message as ReturnType<typeof carrying>;
  if ("proposal" in what) return verified({ type: "proposal", bundle: what });
  if ("voteFloor" in what) return verified({ type: "status", status: what });
  if (what.type === "commitment") return verified({ type: "commitment", commitment: what });
  return "signers" in what
    ? verified({ type: "certificate", certificate: what })
    : verified({ type: "vote", vote: what });
}
