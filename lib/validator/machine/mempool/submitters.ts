/**
 * P19: enforces the parameter `submitters` (state/submitters.ts). A peer that may not submit can still deliver one kind
 * of transaction: a valid change of the validator set, because a newcomer has to submit the change that seats it (P31).
 */
import type { PeerId } from "@/lib/base/peer";
import type { PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { CHANGES_NAMESPACE, changeIdOf, changeIn } from "@/lib/protocol/chain/seatChange";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { ownIds, pooledTx } from "@/lib/protocol/mempool/pool";
import { type Context, sendTo, trace } from "@/lib/validator/machine/state/context";
import { judgeChange } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { hasListedKey, isUnsendable, maySubmit } from "@/lib/validator/machine/state/submitters";

const NOT_SUBMITTER = reject(
  "not-submitter",
  "got a transaction for a table that takes them only from its validators and submitters, want a submitter's key",
);
const LEAVING = reject(
  "not-submitter",
  "got a transaction while this validator is losing its seat, want it submitted to another validator",
);
/**
 * P23: how long the node ignores a peer's validator set changes after that peer has delivered a forged one. The node
 * does not blame the peer, because an honest peer may relay a change without verifying it. A valid change that the
 * node ignores is not lost. The peer resends it at an interval that is longer than this pause.
 */
export const FORGED_PAUSE_MS = 2_000;

/**
 * Returns a rejection if the parameter `submitters` makes this node refuse all submissions; otherwise undefined.
 *
 * A validator starts to refuse shortly before it loses its seat. It needs that time to forward the transactions that it
 * has accepted, because its peers will refuse them afterwards. The refusal starts when the validator agrees to give up
 * its seat, or when more than f validators approve the change. Faulty validators alone therefore cannot trigger it.
 */
export function submitterRefusal(node: NodeState): Rejection | undefined {
  const { table, core, bySeat } = node;
  if (table.params.submitters === undefined || hasListedKey(node)) return undefined;
  if (!maySubmit(node)) return NOT_SUBMITTER;
  for (const { change, approvals, awaited } of bySeat.asks.values()) {
    if (change.type === "add" || change.seat !== core.seat || change.until <= core.tip.height) continue;
    if (awaited !== undefined || approvals.size > table.f) return LEAVING;
  }
  return undefined;
}

/**
 * Sends the proof that this node holds a key listed in the parameter `submitters`. Call for every `hello`, because a
 * peer that has restarted has forgotten the proof.
 */
export function proveSubmitter(context: Context, to: PeerId): void {
  const { submitter } = context.node.mempool;
  if (submitter !== null) sendTo(context, [to], submitter);
}

/**
 * Records that a peer has proved that it holds the submitter key `key`. Before this call, admit.ts has checked that the
 * proof was made for this link, and the runtime has verified the proof's signature.
 */
export function onSubmitterProved({ node }: Context, from: PeerId, key: PublicKey): void {
  const peer = node.peers.get(from);
  if (peer !== undefined) peer.provenKey ??= key;
}

/**
 * Emits a trace event that lists this node's stranded transactions, if there are any. A transaction is stranded if the
 * node accepted it and then lost the right to submit, so that peers now refuse it. Call at startup and when the
 * validator set changes.
 */
export function reportUnsendable(context: Context): void {
  const { node } = context;
  const ids = maySubmit(node) ? [] : ownIds(node.pool).filter((id) => isUnsendable(node, id));
  if (ids.length > 0) trace(context, { type: "unsendable", ids });
}

/**
 * True if `tx` is a valid validator set change that the mempool lacks. Call this function for a peer that may not
 * submit.
 *
 * If the change's signatures are not verified yet, returns false and keeps the change in `Neighbour.change`. The node
 * drops that peer's further changes until the verification ends (P23).
 */
export function isNewChange(context: Context, from: PeerId, id: TxId, tx: Transaction, pendingAt: number): boolean {
  const { node, now } = context;
  const peer = node.peers.get(from);
  // Refuse a salt longer than one byte, because a newcomer needs no more. No signature covers the salt, so the peer
  // could use a longer salt to put its own data into the log.
  if (tx.namespace !== CHANGES_NAMESPACE || tx.salt.length > 1 || peer?.change !== null) return false;
  if (peer.forgedAtMs !== undefined && now.monotonicMs - peer.forgedAtMs < FORGED_PAUSE_MS) return false;
  if (isChangePooled(node, tx)) return false;
  const verdict = judgeChange(context, id, tx, node.core.tip.height + 1)?.verdict;
  if (verdict === "checking") peer.change = { id, tx, pendingAt };
  return verdict === "valid";
}

/**
 * True if the mempool holds a valid transaction for the same validator set change as `tx`, even with another salt or
 * other approvals.
 */
export function isChangePooled({ pool, table, blocks }: NodeState, tx: Transaction): boolean {
  const idOf = (each: Transaction | undefined) => {
    const approved = changeIn(each);
    return approved === null ? null : changeIdOf(table.networkId, approved.change);
  };
  const wanted = idOf(tx);
  return (
    wanted !== null &&
    [...blocks.changes].some(([id, verdict]) => verdict === "valid" && idOf(pooledTx(pool, id)) === wanted)
  );
}
