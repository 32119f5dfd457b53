/**
 * P29: finds the validator set changes in the mempool, and tells which of them have approvals that this node has
 * verified.
 */
import { equalBytes } from "@/lib/base/bytes";
import type { Height } from "@/lib/protocol/chain/ids";
import { CHANGES_NAMESPACE, changeIdOf, changeIn, isQuorum, pendingChange } from "@/lib/protocol/chain/seatChange";
import type { Pooled } from "@/lib/protocol/mempool/pool";
import { takeFromPool } from "@/lib/protocol/mempool/selection";
import { motionChangeOf, motionChangesOf } from "./requestState";
import type { NodeState } from "./state";

/**
 * True if the mempool has a validator set change that can take effect in the next block, and this validator has
 * verified the change's approvals.
 */
export function hasApprovedChange(node: NodeState): boolean {
  const height = node.core.tip.height + 1;
  return pooledChanges(node, height).some(
    (pooled) => isApprovedHere(node, pooled) && pendingChange(node.table, height, pooled.tx) !== null,
  );
}

const EVERYTHING = { txs: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY };

export const pooledChanges = ({ pool }: NodeState, height: Height): Pooled[] =>
  changesAmong(takeFromPool(pool, EVERYTHING, height));

/**
 * True if this validator has verified a quorum of approvals for at least one change. Callers search the whole mempool
 * for an approved change only if this is true.
 */
export const hasQuorumForChange = ({ seating, bySeat, table }: NodeState): boolean =>
  [...bySeat.asks.values(), ...motionChangesOf(seating)].some(({ approvals }) => approvals.size >= table.q);

export const changesAmong = (pooled: readonly Pooled[]): Pooled[] =>
  pooled.filter(({ tx }) => tx.namespace === CHANGES_NAMESPACE);

/** True if this validator has already verified a quorum of the change's approvals (P31), which rules out a forgery. */
export function isApprovedHere(node: NodeState, { tx }: Pooled): boolean {
  const { table, seating, bySeat } = node;
  const approved = bySeat.asks.size + seating.requests.motions.size > 0 ? changeIn(tx) : null;
  if (approved === null || !isQuorum(table, approved.approvals)) return false;
  const id = changeIdOf(table.networkId, approved.change);
  const open = motionChangeOf(seating, id) ?? bySeat.asks.get(id);
  if (open === undefined || !equalBytes(open.consent, approved.consent)) return false;
  return approved.approvals.every(({ seat, vouched, signature }) => {
    const held = open.approvals.get(seat);
    return held?.vouched === vouched && equalBytes(held.signature, signature);
  });
}
