/**
 * P38: guards the answers' namespace against peers. The mempool takes from it only answers with a valid signature, from a
 * validator, and within the limit of sealing/rules/answerLanes.ts. arrivals.ts looks them up and adds them.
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

/** An answer whose signature is worth checking. */
export interface Candidate {
  readonly id: TxId;
  readonly tx: Transaction;
  readonly signer: PublicKey;
  readonly check: SignatureCheck;
}

const FORGED = reject("bad-signature", "got an answer whose signature does not verify");

/**
 * Judges a peer's transaction in the answers' namespace; null if the mempool does not take it. A validator may forward the
 * answers of others, and a former validator may deliver only its own. That also holds on a table with `submitters`.
 */
export function candidateOf(node: NodeState, from: PeerId, id: TxId, tx: Transaction): Candidate | null {
  const peer = node.peers.get(from);
  if (peer === undefined || node.pool.laneOf.has(id)) return null;
  const answer = answerIn(tx);
  if (answer === null) return null;
  // The sender repeats an answer that comes too early.
  const table = tableAt(node, answer.height);
  const signer = table === "unknown" ? undefined : table.validators[answer.seat]?.signingKey;
  if (signer === undefined || (peer.seat === null && peer.key !== signer)) return null;
  if (!hasRoomFor(node, signer, id, answer)) return null;
  return { id, tx, signer, check: answerCheck(node.table.networkId, signer, answer) };
}

/** A validator is not blamed, because a ban would cost the table its votes. Its limit on lookups bounds the work. */
export function onForgedAnswer({ node, out }: Context, from: PeerId): void {
  if (node.peers.get(from)?.seat === null) out.push({ type: "blame", peer: from, rejection: FORGED });
}

/** Takes a verified answer, unless others have used up its signer's limit meanwhile. True if the mempool has grown. */
export function takeAnswer(node: NodeState, signer: PublicKey, id: TxId, tx: Transaction, isFinal: boolean): boolean {
  const answer = answerIn(tx);
  if (answer === null || !hasRoomFor(node, signer, id, answer)) return false;
  if (isFinal) noteAnswer(node, signer, id, answer.height);
  return !isFinal && poolAnswer(node, signer, id, tx, answer.height) === "added";
}
