/**
 * P29: chooses which pending validator set changes a proposer verifies before it builds a block. Any client can submit
 * forged changes, so the proposer verifies only a few per block. Only a block's first transaction can change the
 * validator set, and the proposer puts a valid change there. The other changes stay in the block as ordinary
 * transactions, and have no effect.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { Pooled } from "@/lib/protocol/mempool/pool";
import type { Context } from "@/lib/validator/machine/state/context";
import {
  changesAmong,
  hasQuorumForChange,
  isApprovedHere,
  pooledChanges,
} from "@/lib/validator/machine/state/pooledChanges";
import { judgeChange } from "@/lib/validator/machine/state/sets";

/**
 * The maximum number of pending validator set changes that a proposer verifies for one block (P23). The proposer may
 * verify one extra change if it knows that a quorum has approved that change.
 */
export const CHANGES_PER_BLOCK_MAX = 4;

/**
 * Requests signature checks for the first few validator set changes in `taken`, the transactions selected for the
 * proposal. Returns true while a check is pending. The proposer must wait for the result, because a valid change alters
 * the block's header.
 */
export function awaitsVerdicts(context: Context, taken: readonly Pooled[], height: Height): boolean {
  // If no transactions were selected for the proposal (`taken` is empty), search the whole mempool for a validator set
  // change. A change may still fit when nothing else does, because the log has a maximum size and its last entries are
  // reserved for such changes.
  const { node } = context;
  const changes = taken.length > 0 ? changesAmong(taken) : pooledChanges(node, height);
  // If this validator knows that a quorum has approved a change, search the whole mempool for that change. The change
  // may be missing from `taken` because it is at the end of its sender's queue. It could expire there if each block
  // takes only a few transactions, or only a few envelopes (P38).
  const approved = (hasQuorumForChange(node) ? pooledChanges(node, height) : changes).find((pooled) =>
    isApprovedHere(node, pooled),
  );
  return [...(approved === undefined ? [] : [approved]), ...changes.slice(0, CHANGES_PER_BLOCK_MAX)]
    .map(({ id, tx }) => judgeChange(context, id, tx, height)?.verdict)
    .includes("checking");
}
