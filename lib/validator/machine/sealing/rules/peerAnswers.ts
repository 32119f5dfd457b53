/**
 * P38: filters the answers that peers send. An answer is a transaction in which a validator publishes its key shares
 * for sealed transactions. Answers have a reserved namespace.
 *
 * The mempool accepts an answer only if it has a valid signature, comes from a validator, and is within its signer's
 * limit (answerLanes.ts). The caller, mempool/arrivals.ts, also asks the store whether the answer is already final.
 */
import type { PeerId } from "@/lib/base/peer";
import type { PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { reject } from "@/lib/protocol/chain/rejection";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import { answerCheck, answerIn } from "@/lib/protocol/envelope/answer";
import type { Context } from "@/lib/validator/machine/state/context";
import { tableAt } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { hasRoomFor, noteAnswer, poolAnswer } from "./answerLanes";

/** An answer (a validator's key shares) that has passed the cheap checks, and whose signature is still unverified. */
export interface Candidate {
  readonly id: TxId;
  readonly tx: Transaction;
  readonly signer: PublicKey;
  readonly check: SignatureCheck;
}

const FORGED = reject("bad-signature", "got an answer whose signature does not verify");

/**
 * Runs the cheap checks on a peer's transaction in the namespace for answers (validators' key shares). Returns the data
 * for the signature check, or null if the mempool would refuse the answer even with a valid signature.
 *
 * A validator may forward any validator's answers, but a former validator may deliver only its own. A table's list of
 * allowed `submitters` does not apply to answers.
 */
export function candidateOf(node: NodeState, from: PeerId, id: TxId, tx: Transaction): Candidate | null {
  const peer = node.peers.get(from);
  if (peer === undefined || node.pool.laneOf.has(id)) return null;
  const answer = answerIn(tx);
  if (answer === null) return null;
  // Look up the signer in the validator set of the block that the answer is for. If this node does not know that set
  // yet, drop the answer. The sender will resend it.
  const table = tableAt(node, answer.height);
  const signer = table === "unknown" ? undefined : table.validators[answer.seat]?.signingKey;
  if (signer === undefined || (peer.seat === null && peer.key !== signer)) return null;
  if (!hasRoomFor(node, signer, id, answer)) return null;
  return { id, tx, signer, check: answerCheck(node.table.networkId, signer, answer) };
}

/**
 * Bans the sender of a forged answer, unless the sender is a validator. The table needs that validator's votes.
 *
 * A faulty validator can still cause only bounded work. Each peer has a limit on pending store lookups, and these
 * signature checks count towards that limit (mempool/arrivals.ts).
 */
export function onForgedAnswer({ node, out }: Context, from: PeerId): void {
  if (node.peers.get(from)?.seat === null) out.push({ type: "blame", peer: from, rejection: FORGED });
}

/**
 * Adds a verified answer to the mempool, and returns true if it was added. Ignores the answer if its signer has reached
 * the limit of {@link hasRoomFor} during the verification. A final answer is not added, but counts towards that limit.
 */
export function takeAnswer(node: NodeState, signer: PublicKey, id: TxId, tx: Transaction, isFinal: boolean): boolean {
  const answer = answerIn(tx);
  if (answer === null || !hasRoomFor(node, signer, id, answer)) return false;
  if (isFinal) noteAnswer(node, signer, id, answer.height);
  return !isFinal && poolAnswer(node, signer, id, tx, answer.height) === "added";
}
