/**
 * P19: lets a validator send a few small transactions only to the round's proposer, which passes them on. This saves
 * messages: broadcasts by all n validators would take about n² per round, while the votes take only about 4n. A
 * validator does this only if the table is large, most of its links have low latency, and its CPUs are busy.
 */
import { proposerOf } from "@/lib/protocol/chain/delegation";
import type { TxId } from "@/lib/protocol/chain/ids";
import { type Context, seatedPeers, towardsSeats } from "@/lib/validator/machine/state/context";
import { goesThroughProposer, isSmall, mayOffer, OFFERED_TXS_MAX } from "@/lib/validator/machine/state/pacing";
import { forward, pooledAmong, sendBodies } from "./spreading";

/**
 * Runs after every input. Sends the transactions in the outbox to the round's proposer, if the proposer is known and
 * has not yet proposed. The transactions stay in the outbox until they are final or broadcast.
 */
export function offerToProposer(context: Context): void {
  const { node } = context;
  if (node.mempool.outbox.length === 0 || node.mempool.hasForwarded) return;
  if (!mayOffer(node)) return node.mempool.flushScheduled ? undefined : forward(context);
  const { rounds, round, decision } = node.core.current;
  const { commitment = null, received = null } = rounds.get(round) ?? {};
  if (commitment === null || received !== null || decision !== null) return;
  const bodies = pooledAmong(node.pool, node.mempool.outbox, isSmall);
  node.mempool.outbox = [...bodies.keys()];
  const proposer = proposerOf(node.table, commitment.beta);
  const to = seatedPeers(context, (seat) => seat === proposer);
  if (to.length === 0 && proposer !== node.core.seat) return forward(context);
  sendBodies(context, to, bodies);
  node.mempool.hasForwarded = bodies.size > 0;
}

/**
 * If the validators currently send their transactions only to the proposer, broadcasts a small block's transactions
 * ahead of the proposal. The other validators then need not request those transactions.
 */
export function pushProposed(context: Context, ids: readonly TxId[]): void {
  const { node } = context;
  if (ids.length <= OFFERED_TXS_MAX * node.table.n && goesThroughProposer(node))
    sendBodies(context, towardsSeats(context), pooledAmong(node.pool, ids, isSmall));
}
