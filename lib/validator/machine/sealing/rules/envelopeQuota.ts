/**
 * P19, P38: limits the number of pending envelopes at a gateway. An envelope is an encrypted transaction. A block takes
 * at most `sealedMax` envelopes, and the gateway's mempool queue is first in, first out. Without a limit, a flood of
 * envelopes would therefore delay all other clients.
 */
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { isOwn } from "@/lib/protocol/mempool/pool";
import type { ClientId, PendingEnvelope, RequestId } from "@/lib/validator/machine/state/admissionState";
import type { NodeState } from "@/lib/validator/machine/state/state";

/** The limit on the pending envelopes of all namespaces together, as a multiple of `sealedMax`. */
const BLOCKS_PENDING = 2;
/**
 * Limits one client's share of the pending envelopes. A client may add an envelope only while it holds fewer than
 * `CLIENT_SHARE` times as many places as are free. With 50 free places, the client must hold fewer than 150.
 *
 * For a namespace, the factor is 1. A client gets more, because it may be a backend that serves several namespaces. If
 * one of those namespaces is flooded, the client can still submit to the others.
 */
const CLIENT_SHARE = 3;

/**
 * Returns a function that checks the transactions of one request against the quota. Call it for each transaction in
 * order. The gateway has a fixed number of places for pending envelopes. A namespace may add an envelope only while it
 * holds fewer places than are free.
 *
 * Example: with `sealedMax` = 100, the gateway has 200 places. One busy namespace stops at 100 envelopes, and leaves
 * 100 places for the others. A client that floods many namespaces stops at 150 envelopes (`CLIENT_SHARE`).
 */
export function envelopeQuota(node: NodeState, request: RequestId, client: ClientId) {
  const { table, pool, admission } = node;
  let pending: PendingEnvelope[] | null = null;
  return (id: TxId, tx: Transaction): Rejection | undefined => {
    // An envelope that is already in the mempool takes no further room. A client may resubmit it after a lost response.
    if (!isEnvelope(table.params, tx) || isOwn(pool, id)) return undefined;
    pending ??= pendingEnvelopes(node);
    admission.envelopes = pending;
    const { namespace } = tx;
    const room = BLOCKS_PENDING * (table.params.sealedMax ?? 0) - pending.length;
    let [ofNamespace, ofClient] = [0, 0];
    for (const each of pending) {
      if (each.namespace === namespace) ofNamespace++;
      if (each.client === client) ofClient++;
    }
    if (ofNamespace >= room) return tooMany(`${ofNamespace} of namespace ${namespace}`, pending.length);
    if (ofClient >= CLIENT_SHARE * room) return tooMany(`${ofClient} of this client`, pending.length);
    pending.push({ id, namespace, request, client });
    return undefined;
  };
}

const tooMany = (held: string, total: number): Rejection =>
  reject("pool-full", `got an envelope while ${held} and ${total} in all are pending, want some of them final first`);

/**
 * Returns the envelopes that are still pending. A pending envelope waits first in the admission queue, and then in the
 * mempool's queue for this node's own submissions (the lane `own`).
 */
function pendingEnvelopes({ admission: { envelopes, requests }, pool, table }: NodeState): PendingEnvelope[] {
  if (envelopes !== null)
    return envelopes.filter(({ id, request }) => isOwn(pool, id) || (request !== null && requests.has(request)));
  return [...(pool.lanes.get("own")?.queue.values() ?? [])]
    .filter(({ tx }) => isEnvelope(table.params, tx))
    .map(({ id, tx }) => ({ id, namespace: tx.namespace, request: null, client: null }));
}
