/**
 * P19, P38: limits the envelopes that are pending at a gateway. The local lane keeps its order and a block takes at
 * most `sealedMax` envelopes, so without this limit a flood would hold up all other clients.
 */
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { type Transaction, transactionFault, txIdOf } from "@/lib/protocol/chain/transaction";
import { isOwn } from "@/lib/protocol/mempool/pool";
import type { ValidatorRuntime } from "./validatorRuntime";

/** All namespaces together may have this many times `sealedMax` envelopes pending. */
const BLOCKS_PENDING = 2;
/**
 * A client may have this many times as many envelopes pending as there is room left. It is more than a namespace gets, so
 * that a client which serves several namespaces, such as an application's backend, survives a flood in one of them.
 */
const CLIENT_SHARE = 3;

/** The client of each accepted envelope. After a restart, a pending envelope counts only for its namespace. */
const clients = new WeakMap<Transaction, string>();

/**
 * Returns a check for the transactions of one request, in their order. A namespace may have fewer envelopes pending than
 * there is room left. One namespace alone thus gets `sealedMax`, the limit of a block, and leaves room for the others.
 * A client that floods many namespaces gets three quarters of the room.
 * After a refusal, the check refuses the rest of the request, so that no later transaction overtakes the refused one.
 */
export function envelopeQuota(runtime: ValidatorRuntime, client?: string): (tx: Transaction) => Rejection | null {
  const { table, pool } = runtime.deps.node;
  let pending: Pending | null = null;
  let refusal: Rejection | null = null;
  return (tx) => {
    if (refusal !== null || !isEnvelope(table.params, tx)) return refusal;
    // The state machine refuses such a transaction for good. It may be too long to have an ID.
    if (transactionFault(tx, table.params) !== undefined) return null;
    pending ??= pendingEnvelopes(runtime, client);
    // An envelope that is sent again after a lost response takes no further room.
    if (isOwn(pool, txIdOf(table.networkId, tx))) return null;
    refusal = refusalOf(pending, tx, BLOCKS_PENDING * (table.params.sealedMax ?? 0) - pending.total);
    if (refusal !== null) return refusal;
    if (client !== undefined) clients.set(tx, client);
    count(pending, tx);
    return null;
  };
}

function refusalOf(
  { total, byNamespace, ofClient }: Pending,
  { namespace }: Transaction,
  room: number,
): Rejection | null {
  const full = (held: string): Rejection =>
    reject("pool-full", `got an envelope while ${held} and ${total} in all are pending, want some of them final first`);
  const ofNamespace = byNamespace.get(namespace) ?? 0;
  if (ofNamespace >= room) return full(`${ofNamespace} of namespace ${namespace}`);
  return ofClient >= CLIENT_SHARE * room ? full(`${ofClient} of this client`) : null;
}

interface Pending {
  readonly client: string | undefined;
  total: number;
  ofClient: number;
  readonly byNamespace: Map<number, number>;
}

function count(pending: Pending, tx: Transaction): void {
  pending.total++;
  if (pending.client !== undefined && clients.get(tx) === pending.client) pending.ofClient++;
  pending.byNamespace.set(tx.namespace, (pending.byNamespace.get(tx.namespace) ?? 0) + 1);
}

/** A submission waits for room, then for its lookup in the log, and then in the local lane. */
function pendingEnvelopes({ outside, deps: { node } }: ValidatorRuntime, client?: string): Pending {
  const pending: Pending = { client, total: 0, ofClient: 0, byNamespace: new Map() };
  for (const stage of [outside.queue, node.submitting, node.pool.lanes.get("own")?.queue])
    for (const { tx } of stage?.values() ?? []) if (isEnvelope(node.table.params, tx)) count(pending, tx);
  return pending;
}
