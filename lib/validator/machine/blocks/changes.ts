/**
 * P29: chooses which pending validator set changes a proposer verifies before it builds a block. Any client can submit
 * forged changes, so the proposer verifies only a few per block. The other changes stay in the block as ordinary
 * transactions. They have no effect, because only a block's first transaction can change the validator set.
 */
import { equalBytes } from "@/lib/base/bytes";
import type { Height } from "@/lib/protocol/chain/ids";
import { CHANGES_NAMESPACE, changeIdOf, changeIn, isQuorum, NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import { type Pooled, takeFromPool } from "@/lib/protocol/mempool/pool";
import type { Context } from "@/lib/validator/machine/state/context";
import { ballotOf } from "@/lib/validator/machine/state/requestState";
import { judgeChange } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";

/**
 * The maximum number of pending validator set changes whose signatures a proposer verifies while building a block
 * (P23). The proposer may verify one extra change if it already knows that a quorum has approved that change.
 */
export const CHANGES_PER_BLOCK_MAX = 4;
const EVERYTHING = { txs: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY };

/**
 * Requests signature checks for the first few candidate validator set changes among the transactions selected for the
 * proposal (`taken`). Returns true while a check is pending. The proposer must wait, because a valid change alters the
 * block's header.
 */
export function awaitsVerdicts(context: Context, taken: readonly Pooled[], height: Height): boolean {
  // The chain holds a limited number of transactions, and the last of that capacity is reserved for validator set
  // changes. When only reserved capacity remains, `taken` is empty, so search the whole mempool for a change.
  const { node } = context;
  const everything = () => takeFromPool(node.pool, EVERYTHING, height);
  const changes = changesAmong(taken.length > 0 ? taken : everything());
  // P38: a block takes few envelopes, so a change behind a flood of envelopes could expire before its turn.
  const mayBeStuck = !!node.table.params.sealedMax && hasOpenChanges(node);
  const approved = (mayBeStuck ? changesAmong(everything()) : changes).find((pooled) => isApprovedHere(node, pooled));
  return [...(approved === undefined ? [] : [approved]), ...changes.slice(0, CHANGES_PER_BLOCK_MAX)]
    .map(({ id, tx }) => judgeChange(context, id, tx, height)?.verdict)
    .includes("checking");
}

const hasOpenChanges = ({ seating }: NodeState): boolean => seating.asks.size + seating.requests.motions.size > 0;

const changesAmong = (pooled: readonly Pooled[]): Pooled[] =>
  pooled.filter(({ tx }) => tx.namespace === CHANGES_NAMESPACE);

/** True if this validator has already verified a quorum of the change's approvals (P31), which rules out a forgery. */
function isApprovedHere(node: NodeState, { tx }: Pooled): boolean {
  const { table, seating } = node;
  const approved = hasOpenChanges(node) ? changeIn(tx) : null;
  if (approved === null || !isQuorum(table, approved.approvals)) return false;
  const id = changeIdOf(table.networkId, approved.change);
  const ask = ballotOf(seating, id) ?? seating.asks.get(id);
  if (ask === undefined || !equalBytes("consent" in ask ? ask.consent : NO_CONSENT, approved.consent)) return false;
  return approved.approvals.every(({ seat, vouched, signature }) => {
    const held = ask.approvals.get(seat);
    return held?.vouched === vouched && equalBytes(held.signature, signature);
  });
}
