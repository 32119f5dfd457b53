/**
 * Checks a message before it may enter the consensus core, in three steps:
 * 1. `checksOf` runs the checks that need no curve arithmetic. It lists the signatures and the VRF proof to verify.
 * 2. The caller verifies them. lib/validator/runtime uses WebCrypto and noble, and extras/simulator simulates this.
 * 3. The caller passes the message to `mintVerified`, which returns it with the type `Verified`.
 */

import { type Bytes, equalBytes, fromHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { type Certificate, validateCertificate, votesIn } from "./certificate";
import { committerOf } from "./delegation";
import type { ChainConfig } from "./genesis";
import { blockIdOf } from "./header";
import type { Height, Round, Seat, Seed } from "./ids";
import type { CheckedCommitment, ConsensusMessage, ProposalBundle, VerifiedMessage } from "./messages";
import { ignore, type Rejection, reject } from "./rejection";
import { approvalCheck, changeIdOf, consentCheck, type SeatMessage } from "./seatChange";
import { vrfAlpha } from "./seed";
import type { Status } from "./status";
import { type SubmitterProof, submitterBytes } from "./submitter";
import { validateIds } from "./validity";
import { type Commitment, type SignatureCheck, type SignedMessage, sameValue, signedBytes, type Vote } from "./votes";

export interface VrfCheck {
  readonly key: Bytes;
  readonly alpha: Bytes;
  readonly proof: Bytes;
}
export interface Checks {
  readonly signatures: readonly SignatureCheck[];
  readonly vrf: VrfCheck | null;
  /**
   * Set if the message contains a commitment (a round's VRF proof) that this node has already verified. Holds the
   * verified copy, with its VRF output. `vrf` is then null, because the proof needs no second check.
   */
  readonly known: CheckedCommitment | null;
}

const NOTHING_TO_CHECK: Checks = { signatures: [], vrf: null, known: null };

const HEIGHT_ZERO = reject("malformed", "got height 0, want at least 1");

export const UNKNOWN_SET = ignore("future", "got a message by validators that are not known here yet");

/** What the receiver already knows, so that nothing is verified twice (P23). */
export interface CheckContext {
  readonly table: ChainConfig;
  /** The configuration with the validator set of `height`, or "unknown" if this node does not know that set (P30). */
  tableAt(height: Height): ChainConfig | "unknown";
  /**
   * The height that this node is deciding now. The node can check proposals and commitments only at this height,
   * because it knows the VRF seed of no other height.
   */
  readonly height: Height;
  readonly seed: Seed;
  commitment(round: Round): CheckedCommitment | undefined;
  /**
   * True if the receiver already has an equivalent certificate, so that the signatures of `certificate` need no check.
   */
  holds(certificate: Certificate): boolean;
  /**
   * Looks for an already counted vote that has the same seat, height, round and type as the vote `like`. Returns null
   * if there is none. The signature of a counted vote is known to be valid: this node has either made it or verified
   * it.
   */
  counted(like: Vote): Vote | null;
}

export function checksOf(
  message: ConsensusMessage | Exclude<SeatMessage, { type: "invite" }> | SubmitterProof,
  context: CheckContext,
): Result<Checks, Rejection> {
  switch (message.type) {
    case "ask": {
      const { change, consent } = message;
      if (change.type === "remove") return ok(NOTHING_TO_CHECK);
      const check = consentCheck(change.newcomer, changeIdOf(context.table.networkId, change), consent);
      return ok({ ...NOTHING_TO_CHECK, signatures: [check] });
    }
    case "approval": {
      const { id, approval } = message;
      if (approval.seat >= context.table.n)
        return err(reject("unknown-seat", `got seat ${approval.seat}, want a seat below ${context.table.n}`));
      return ok({ ...NOTHING_TO_CHECK, signatures: [approvalCheck(context.table, id, approval)] });
    }
    case "submitter": {
      const { key, session, signature } = message;
      return ok({
        ...NOTHING_TO_CHECK,
        signatures: [{ key: fromHex(key), bytes: submitterBytes(session), signature }],
      });
    }
    case "commitment":
      return commitmentChecks(message.commitment, context);
    case "proposal":
      return bundleChecks(message.bundle, context);
    case "vote":
      return signatures([message.vote], withGuess(context, message.vote.height));
    case "certificate":
      return certificateChecks([message.certificate], withGuess(context, message.certificate.height));
    case "status":
      return statusChecks(message.status, withGuess(context, message.status.height));
    case "evidence":
      return signatures([message.evidence.first, message.evidence.second], context);
  }
}

/**
 * P33: returns a context for checking a message of `height`. If this node is behind, and does not know the validator
 * set of that height yet, the returned context uses the current set as a guess.
 *
 * - If the signature is valid under the guess, a current validator has signed at a later height, so this node starts to
 *   sync. The consensus core neither counts nor forwards the message.
 * - If that valid signature is this validator's own, the validator must have lost its stored votes (P17).
 * - If the signature is invalid under the guess, the sender is not blamed, because the guess may be wrong.
 */
function withGuess(context: CheckContext, height: Height): CheckContext {
  const { table, tableAt } = context;
  if (tableAt(height) !== "unknown") return context;
  return { ...context, tableAt: (at) => (tableAt(at) === "unknown" ? table : tableAt(at)) };
}

/**
 * Marks a message as verified. Call it only after all `checks` have passed. `beta` is the VRF output, or null if
 * `checks.vrf` is null.
 */
export function mintVerified(
  message: Parameters<typeof checksOf>[0],
  checks: Checks,
  beta: Bytes | null,
): VerifiedMessage {
  const withBeta = (commitment: Commitment): CheckedCommitment =>
    checks.known ?? Object.assign({}, commitment, { beta: beta as Bytes });
  if (message.type === "commitment") return { ...message, commitment: withBeta(message.commitment) } as VerifiedMessage;
  if (message.type !== "proposal") return message as VerifiedMessage;
  // If there is no VRF output, drop the rest of the bundle, because it is unverified. This happens only for this
  // validator's own proposal of a later height (P17). For such a proposal, `bundleChecks` lists only the signature.
  if (beta === null && checks.known === null)
    return { type: "ownProposal", proposal: message.bundle.proposal } as VerifiedMessage;
  return {
    ...message,
    bundle: { ...message.bundle, commitment: withBeta(message.bundle.commitment) },
  } as VerifiedMessage;
}

function commitmentChecks(commitment: Commitment, context: CheckContext): Result<Checks, Rejection> {
  const { table, height, seed } = context;
  const { round, seat, proof } = commitment;
  // This node has only the current height's VRF seed, so it cannot check a commitment of another height. The commitment
  // may well be valid, so the node ignores it without blaming the sender.
  if (commitment.height !== height)
    return err(ignore("stale", `got a commitment of height ${commitment.height}, at ${height}`));
  const committer = committerOf(table, height, round);
  if (seat !== committer)
    return err(reject("wrong-committer", `got a commitment by seat ${seat}, want seat ${committer}`)); // P4
  const known = context.commitment(round);
  // If this node has already verified the same VRF proof for this round, reuse that result.
  if (known !== undefined && equalBytes(known.proof, proof)) return ok({ signatures: [], vrf: null, known });
  const signed = signatures([commitment], context);
  if (!signed.ok) return signed;
  const vrf = { key: keyOf(table, seat, "vrfKey"), alpha: vrfAlpha(table.networkId, height, round, seed), proof };
  return ok({ signatures: signed.value.signatures, vrf, known: null });
}

function bundleChecks(bundle: ProposalBundle, context: CheckContext): Result<Checks, Rejection> {
  const { proposal, header, commitment, attestation, nullifications } = bundle;
  const { height, round } = proposal;
  if (header.height !== height || header.round > round)
    return err(reject("malformed", `got block ${header.height}/${header.round} in a proposal for ${height}/${round}`));
  if (blockIdOf(header) !== proposal.blockId)
    return err(reject("malformed", "got a header that is not the proposed block's"));
  if (commitment.height !== height || commitment.round !== round)
    return err(reject("malformed", "got the commitment of another round"));
  // A proposal for a later height reaches this function only if it claims to be from this validator's own seat. A valid
  // signature proves that this validator once reached that height, and has since lost its stored votes (P17). The node
  // needs nothing else from such a proposal, so it checks only the signature.
  if (height > context.height) return signatures([proposal], withGuess(context, height));
  const ids = validateIds(header, bundle.txIds);
  if (ids !== undefined) return err(ids);
  const led = commitmentChecks(commitment, context);
  if (!led.ok) return led;
  const certificates = attestation === null ? nullifications : [attestation, ...nullifications];
  if (certificates.some((certificate) => certificate.height !== height))
    return err(reject("malformed", "got a certificate of another height"));
  return merge(signatures([proposal], context), led, certificateChecks(certificates, context));
}

function statusChecks(status: Status, context: CheckContext): Result<Checks, Rejection> {
  const { height, tipCertificate, attestation } = status;
  if (height < 1) return err(HEIGHT_ZERO);
  if (tipCertificate === null && height > 1) return err(reject("malformed", "got a tip without its certificate"));
  if (tipCertificate !== null && (tipCertificate.height !== height - 1 || tipCertificate.blockId !== status.tipId))
    return err(reject("malformed", "got a certificate that is not the tip's"));
  if (attestation !== null && attestation.height !== height)
    return err(reject("malformed", "got an attestation certificate of another height"));
  return certificateChecks(
    [tipCertificate, attestation].filter((certificate) => certificate !== null),
    context,
  );
}

function certificateChecks(certificates: readonly Certificate[], context: CheckContext): Result<Checks, Rejection> {
  const votes: SignedMessage[] = [];
  for (const certificate of certificates) {
    if (certificate.height < 1) return err(HEIGHT_ZERO);
    const table = context.tableAt(certificate.height);
    if (table === "unknown") return err(UNKNOWN_SET);
    const error = validateCertificate(certificate, table);
    if (error !== undefined) return err(reject("bad-certificate", error));
    if (context.holds(certificate)) continue;
    for (const vote of votesIn(certificate)) if (!isSameVote(context.counted(vote), vote)) votes.push(vote);
  }
  return signatures(votes, context);
}

/**
 * True if `vote`, from a received certificate, is identical to `known`, a vote that this node has already counted. The
 * signature of `vote` then needs no check. Equal voted values are not enough: the signatures must be equal too.
 * Otherwise this node could accept, and then forward, a certificate that contains an invalid signature.
 */
const isSameVote = (known: Vote | null, vote: Vote): boolean =>
  known !== null &&
  sameValue(known, vote) &&
  (known.type !== "nullify" || vote.type !== "nullify" || known.reason === vote.reason) &&
  equalBytes(known.signature, vote.signature);

function signatures(messages: readonly SignedMessage[], { tableAt }: CheckContext): Result<Checks, Rejection> {
  const checks: SignatureCheck[] = [];
  for (const message of messages) {
    if (message.height < 1) return err(HEIGHT_ZERO);
    const table = tableAt(message.height);
    if (table === "unknown") return err(UNKNOWN_SET);
    if (message.seat >= table.n)
      return err(reject("unknown-seat", `got seat ${message.seat}, want a seat below ${table.n}`));
    checks.push(signatureCheck(message, table));
  }
  return ok({ signatures: checks, vrf: null, known: null });
}

/** The signature checks for these messages. Each message's seat must be below n. */
export const signatureChecks = (messages: readonly SignedMessage[], table: ChainConfig): SignatureCheck[] =>
  messages.map((message) => signatureCheck(message, table));

const signatureCheck = (message: SignedMessage, table: ChainConfig): SignatureCheck => ({
  key: keyOf(table, message.seat, "signingKey"),
  bytes: signedBytes(table.networkId, message),
  signature: message.signature,
});

function merge(...parts: readonly Result<Checks, Rejection>[]): Result<Checks, Rejection> {
  let all: Checks = { signatures: [], vrf: null, known: null };
  for (const part of parts) {
    if (!part.ok) return part;
    const { signatures, vrf, known } = part.value;
    all = { signatures: [...all.signatures, ...signatures], vrf: all.vrf ?? vrf, known: all.known ?? known };
  }
  return ok(all);
}

/** Caches the validators' keys of each configuration as bytes, because every signature check needs a decoded key. */
const keysOf = new WeakMap<ChainConfig, Readonly<Record<"signingKey" | "vrfKey", readonly Bytes[]>>>();

function keyOf(table: ChainConfig, seat: Seat, purpose: "signingKey" | "vrfKey"): Bytes {
  let keys = keysOf.get(table);
  if (keys === undefined) {
    const { validators } = table;
    keys = {
      signingKey: validators.map(({ signingKey }) => fromHex(signingKey)),
      vrfKey: validators.map(({ vrfKey }) => fromHex(vrfKey)),
    };
    keysOf.set(table, keys);
  }
  return keys[purpose][seat] as Bytes;
}
