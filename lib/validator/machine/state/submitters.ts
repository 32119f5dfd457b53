/**
 * P19: decides which nodes may submit transactions. If the table (the network) sets the parameter `submitters`, a list
 * of keys, only validators and the holders of those keys may submit. Without the parameter, every node may submit.
 * There are exceptions. For example, any node may deliver a validator set change (P31).
 */
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { CHANGES_NAMESPACE } from "@/lib/protocol/chain/seatChange";
import { isOwn, pooledTx } from "@/lib/protocol/mempool/pool";
import type { Neighbour, NodeState } from "./state";

const isListed = ({ table }: NodeState, key: PublicKey | null | undefined): boolean =>
  table.params.submitters?.some((listed) => listed === key) ?? false;

/** True if this node takes transactions and announcements from the peer. Observers apply the same rule as validators. */
export const mayDeliver = (node: NodeState, peer: Neighbour | undefined): boolean =>
  node.table.params.submitters === undefined ||
  (peer !== undefined && (peer.seat !== null || isListed(node, peer.provenKey) || isListed(node, peer.key)));

/** True if the peers take transactions from this node. */
export function maySubmit(node: NodeState): boolean {
  const { table, signingKey } = node;
  if (table.params.submitters === undefined) return true;
  return hasListedKey(node) || (signingKey !== null && seatOf(table, signingKey) !== null);
}

export const hasListedKey = (node: NodeState): boolean =>
  isListed(node, node.mempool.submitter?.key) || isListed(node, node.signingKey);

/**
 * True if this node accepted the transaction and has since lost the right to submit, so that its peers refuse the
 * transaction.
 */
export const isUnsendable = (node: NodeState, id: TxId): boolean =>
  !maySubmit(node) && isOwn(node.pool, id) && pooledTx(node.pool, id)?.namespace !== CHANGES_NAMESPACE;

/**
 * The status reported for a transaction that this node accepted before it lost the right to submit. The transaction
 * stays in the store, and still becomes final if a validator received it earlier.
 */
export const UNSENDABLE = {
  type: "refused",
  code: "not-submitter",
  detail: "this node may no longer submit: unless the transaction becomes final, submit it through another node",
} as const;
