/**
 * P19, P38: limits the number of envelopes (encrypted transactions) that are pending at a gateway. The gateway's
 * mempool queue (its local lane) is first in, first out, and a block takes at most `sealedMax` envelopes. Without this
 * limit, a flood of envelopes would therefore delay all other clients.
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
 * Limits one client's share of the pending envelopes (encrypted transactions). A client may add an envelope only while
 * its number of pending envelopes is below this factor times the number of free places. For example, with 50 free
 * places, the client must have fewer than 150 pending.
 *
 * Each namespace has the same limit with a factor of 1. A client's factor is higher because one client, such as an
 * application's backend, may serve several namespaces. It can then still submit while one of them is flooded.
 */
const CLIENT_SHARE = 3;

/**
 * Returns a function that checks the transactions of one request against the quota. Call it for each transaction in
 * order. An envelope is accepted only while its namespace has fewer envelopes pending than there are free places under
 * the total limit.
 *
 * Example: with `sealedMax` = 100, the gateway has places for 200 pending envelopes. A single busy namespace stops at
 * 100 envelopes, which fill one block, and leaves 100 places for other namespaces. A client that floods many namespaces
 * stops at 150 envelopes, which is `CLIENT_SHARE` times the 50 places that are then free.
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
