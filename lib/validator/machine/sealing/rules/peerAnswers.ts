/**
 * P38: filters the answers that peers send. An answer is a transaction, in a reserved namespace, in which a validator
 * publishes its key shares for sealed transactions. The mempool accepts only answers that have a valid signature, come
 * from a validator, and are within the limit of sealing/rules/answerLanes.ts. mempool/arrivals.ts asks the store
 * whether the answers are already final, and adds the others to the mempool.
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
  // `answer.height` is the height of the block whose sealed transactions the key shares are for. If this node does not
  // know that height's validator set yet, it cannot identify the signer, and drops the answer. The sender will resend
  // the answer.
  const table = tableAt(node, answer.height);
  const signer = table === "unknown" ? undefined : table.validators[answer.seat]?.signingKey;
  if (signer === undefined || (peer.seat === null && peer.key !== signer)) return null;
  if (!hasRoomFor(node, signer, id, answer)) return null;
  return { id, tx, signer, check: answerCheck(node.table.networkId, signer, answer) };
}

/**
 * Bans the sender of a forged answer (the `blame` effect), unless the sender is a validator. Banning a validator would
 * cost the table that validator's votes. A faulty validator can cause only bounded work anyway, because the signature
 * checks count towards its limit on pending store lookups (mempool/arrivals.ts).
 */
export function onForgedAnswer({ node, out }: Context, from: PeerId): void {
  if (node.peers.get(from)?.seat === null) out.push({ type: "blame", peer: from, rejection: FORGED });
}

/**
 * Adds an answer with a verified signature to the mempool, and returns true if the answer was added. An answer that is
 * already final is not added, but still counts towards its signer's limit ({@link hasRoomFor}). If the signer has
 * reached that limit while the answer was being checked, the answer is ignored.
 */
export function takeAnswer(node: NodeState, signer: PublicKey, id: TxId, tx: Transaction, isFinal: boolean): boolean {
  const answer = answerIn(tx);
  if (answer === null || !hasRoomFor(node, signer, id, answer)) return false;
  if (isFinal) noteAnswer(node, signer, id, answer.height);
  return !isFinal && poolAnswer(node, signer, id, tx, answer.height) === "added";
}
