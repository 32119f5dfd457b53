/**
 * P38: guards the answers' namespace against peers. The mempool takes from it only answers with a valid signature, from a
 * validator, and within the limit of sealing/rules/answerLanes.ts. arrivals.ts looks them up and adds them.
 */
import type { PeerId } from "@/lib/base/peer";
import { remember } from "@/lib/base/recent";
import type { PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { reject } from "@/lib/protocol/chain/rejection";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import { answerCheck, answerIn } from "@/lib/protocol/envelope/answer";
import { LANE_LIMITS } from "@/lib/protocol/mempool/pool";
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

/**
 * P19: release 1.1.0 accepts a client's transaction in this namespace, and names it as the predecessor of the next one.
 * That next transaction inherits the discarded one's predecessor, so it neither waits forever nor overtakes.
 * @returns true if the transaction can never be an answer
 */
export function discard({ peers }: NodeState, from: PeerId, id: TxId, tx: Transaction, after: TxId | null): boolean {
  const peer = peers.get(from);
  if (peer === undefined || answerIn(tx) !== null) return false;
  remember(peer.discarded, id, after, LANE_LIMITS.own.txs);
  return true;
}

/** Only a faulty peer makes a longer chain, because each discarded transaction has itself inherited its predecessor. */
const INHERITED_MAX = 16;

/** The nearest predecessor that was not discarded; null if there is none. */
export function inherited({ peers }: NodeState, from: PeerId, named: TxId | null): TxId | null {
  const discarded = peers.get(from)?.discarded;
  let after = named;
  for (let steps = 0; after !== null && discarded?.has(after); steps++)
    after = steps < INHERITED_MAX ? (discarded.get(after) ?? null) : null;
  return after;
}

/** A validator is not blamed, because release 1.1.0 forwards the forgeries of observers. */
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
