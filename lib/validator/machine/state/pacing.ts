/**
 * P19: decides how often a node writes submitted transactions to its store. After each write the node sends a message
 * to every validator, so fewer writes mean fewer and larger messages.
 *
 * If the CPUs are saturated and the links between the validators have low latency, the validators batch by round. Each
 * validator forwards one batch of transactions when a round begins, and the proposer waits for these batches. The
 * slower the rounds get, the fewer messages the validators send.
 */

import { spend, type TokenRate } from "@/lib/base/tokenBucket";
import { roundInEra } from "@/lib/protocol/chain/era";
import { isLarge } from "@/lib/protocol/chain/traffic";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { ownBytes, pooledTx } from "@/lib/protocol/mempool/pool";
import { OWN_PUSHED_TX_BYTES_MAX, PUSHED_TX_BYTES_MAX } from "@/lib/protocol/wire/limits";
import { gatherMs } from "./gatherTime";
import type { NodeState } from "./state";

/**
 * The pause between two writes of submitted transactions. New submissions collect into a batch during the pause. After
 * a write of k transactions, the pause is (k − 1) × `perTx` milliseconds, up to `most`. One transaction thus causes no
 * pause, and three cause 10 ms. The pauses die out unless more than 200 transactions arrive per second.
 */
const GAP_MS = { perTx: 5, most: 20 };
/**
 * P23: the rate limit on writes. Without the limit, a node with a fast disk would write and send each transaction
 * separately, and could exceed the 400 messages a second (votes included) that a peer accepts.
 */
const WRITE_RATE: TokenRate = { burst: 100, perSecond: 1_000 / GAP_MS.perTx };
/**
 * The cost of a write that includes a large transaction, in tokens of `WRITE_RATE`. A normal write causes one message,
 * and costs one token. This write causes four messages:
 * - The node announces the large transaction's ID.
 * - The peer requests the transaction.
 * - The node responds with the transaction.
 * - The node sends the write's small transactions.
 */
const ANNOUNCED_COST = 4;
/**
 * The CPUs count as saturated if timers fire at least this late on average. A validator with saturated CPUs may hold
 * its submissions for the next round (`isPaced`), because fewer and larger messages cost less CPU time. If the CPUs
 * have spare time, holding the submissions gains nothing.
 */
const SATURATED_MS = 3;
/**
 * Shortens the proposer's wait for transactions at a small table, which has fewer batches to wait for. Applies only
 * while the validators batch by round (`isPaced`). With this many validators or more, the proposer waits one full
 * batching delay (gatherTime.ts). With fewer, the wait shrinks in proportion: four validators give 0.4 of the delay.
 */
const BATCHES_PER_DELAY = 10;
/**
 * The longest time that a submission waits for the next round, as a multiple of the batching delay (gatherTime.ts). On
 * a stalled table the next round may not come, and the node must still accept submissions.
 */
const WRITE_DELAYS_MAX = 4;
/**
 * If a validator has at most this many transactions to forward, it may save messages by sending them only to the
 * proposer. A larger batch is broadcast to all validators, because it is large enough to be worth one message to each.
 */
export const OFFERED_TXS_MAX = 8;
/** A transaction that was sent only to proposers is broadcast if it is still not final after this many whole rounds. */
const ROUNDS_HELD_MAX = 2;

/** P7: how long the proposer waits for transactions, from the start of the round. */
export function proposalDelayMs(node: NodeState): number {
  const delays = isPaced(node) ? Math.min(1, node.table.n / BATCHES_PER_DELAY) : 1;
  return delays * gatherMs(node.table, node.latenessMs);
}

/**
 * True if this validator holds submitted transactions until the next round begins, and only then stores and forwards
 * them. Always false at a table with many validators (`isLarge`), where a round takes too long for clients to wait.
 * There the validator stores the transactions sooner, and delays only the forwarding (mempool/spreading.ts).
 */
export const writesByRounds = (node: NodeState): boolean => !isLarge(node.table.n) && isPaced(node);

/**
 * True if this validator's transactions reach the other validators through the proposer. That is the case if the table
 * is large, most validators have low-latency links to this one, and the CPUs are busy.
 */
export const goesThroughProposer = (node: NodeState): boolean =>
  isLarge(node.table.n) && node.core.seat !== null && gatherMs(node.table, node.latenessMs) > 0 && isNearMost(node);

/**
 * True if the node may send its queued transactions (`outbox`) only to the round's proposer, instead of to all
 * validators (mempool/offers.ts).
 */
export function mayOffer(node: NodeState): boolean {
  const { pool, core } = node;
  const { outbox, roundsHeld } = node.mempool;
  if (roundInEra(core.current.round) > 0 || outbox.length > OFFERED_TXS_MAX || !goesThroughProposer(node)) return false;
  return outbox.every((id) => {
    const tx = pooledTx(pool, id);
    return tx === undefined || (isSmall(tx) && (roundsHeld.get(id) ?? 0) <= ROUNDS_HELD_MAX);
  });
}

export const isSmall = (tx: Transaction): boolean => encodedTxBytes(tx) <= PUSHED_TX_BYTES_MAX;

/**
 * Decides how a node sends its own large transactions. While its own pending transactions total at most this many
 * bytes, the node sends them in full, which saves a round trip. With a larger backlog, it announces only their IDs, and
 * each peer fetches them as fast as the peer's link allows. The extra round trip then adds no latency, because the
 * transactions have to queue anyway.
 */
const PUSHED_BACKLOG_BYTES_MAX = 1_048_576;

/**
 * Returns the size in bytes up to which this node sends its own transactions in full, instead of announcing their IDs.
 */
export const ownPushedBytesMax = ({ pool }: NodeState, unwrittenBytes = 0): number =>
  ownBytes(pool) + unwrittenBytes <= PUSHED_BACKLOG_BYTES_MAX ? OWN_PUSHED_TX_BYTES_MAX : PUSHED_TX_BYTES_MAX;

/**
 * Sets the earliest time of the next write. Call this function when a write of submissions begins. The next write waits
 * for the longer of two delays: one grows with the rate of submissions (`GAP_MS`), and the other with the CPU load
 * (`gatherMs`).
 */
export function delayNextWrite(node: NodeState, txs: readonly Transaction[], nowMs: number): void {
  const sizes = txs.map(encodedTxBytes);
  const bytesMax = ownPushedBytesMax(
    node,
    sizes.reduce((sum, size) => sum + size, 0),
  );
  const cost = sizes.some((size) => size > bytesMax) ? ANNOUNCED_COST : 1;
  const isTooFast = spend(node.admission.writeRate, WRITE_RATE, cost, nowMs) < cost;
  const streamMs = Math.min(GAP_MS.most, GAP_MS.perTx * (txs.length - 1 + (isTooFast ? cost : 0)));
  // Wait for the next round only if this write has several transactions. A write of one transaction means that
  // submissions are rare, so waiting would probably not produce a batch.
  const delays = writesByRounds(node) && txs.length > 1 ? WRITE_DELAYS_MAX : 1;
  const busyMs = delays * gatherMs(node.table, node.latenessMs);
  node.admission.nextWriteMs = nowMs + Math.max(streamMs, busyMs);
}

/**
 * True if this node batches its submissions by round: it forwards one batch when each round begins. That applies to a
 * validator that has submissions of its own, a saturated CPU, and low-latency links to most validators (P35).
 */
function isPaced(node: NodeState): boolean {
  const { core, pool, admission, latenessMs } = node;
  return (
    latenessMs >= SATURATED_MS && core.seat !== null && ownBytes(pool) + admission.turns.size > 0 && isNearMost(node)
  );
}

const isNearMost = ({ core, table }: NodeState): boolean =>
  2 * [...core.peers.values()].filter(({ seat, isNear }) => seat !== null && isNear).length >= table.n;
