/**
 * P19, P38: limits the envelopes that are pending at a gateway. The local lane keeps its order and a block takes at
 * most `sealedMax` envelopes, so without this limit a flood would hold up all other clients.
 */
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { isOwn } from "@/lib/protocol/mempool/pool";
import type { ClientId, PendingEnvelope, RequestId } from "@/lib/validator/machine/state/admissionState";
import type { NodeState } from "@/lib/validator/machine/state/state";

/** All namespaces together may have this many times `sealedMax` envelopes pending. */
const BLOCKS_PENDING = 2;
/**
 * A client may have this many times as many envelopes pending as there is room left. It is more than a namespace gets, so
 * that a client which serves several namespaces, such as an application's backend, survives a flood in one of them.
 */
const CLIENT_SHARE = 3;

/**
 * Returns a check for the transactions of one request, in their order. A namespace may have fewer envelopes pending than
 * there is room left. One namespace alone thus gets `sealedMax`, the limit of a block, and leaves room for the others.
 * A client that floods many namespaces gets three quarters of the room.
 */
export function envelopeQuota(node: NodeState, request: RequestId, client: ClientId) {
  const { table, pool, admission } = node;
  let pending: PendingEnvelope[] | null = null;
  return (id: TxId, tx: Transaction): Rejection | undefined => {
    // An envelope that is sent again after a lost response takes no further room.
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

/** An envelope waits in the admission queue, and then in the local lane. */
function pendingEnvelopes({ admission: { envelopes, requests }, pool, table }: NodeState): PendingEnvelope[] {
  if (envelopes !== null)
    return envelopes.filter(({ id, request }) => isOwn(pool, id) || (request !== null && requests.has(request)));
  return [...(pool.lanes.get("own")?.queue.values() ?? [])]
    .filter(({ tx }) => isEnvelope(table.params, tx))
    .map(({ id, tx }) => ({ id, namespace: tx.namespace, request: null, client: null }));
}
