/**
 * P19: paces the store writes of submissions, because each write causes a message to every validator. If the CPUs are
 * saturated and the validators have low-latency links to each other, the rounds set the pace: each validator forwards
 * one batch when a round begins, and the proposer waits for these batches. Slower rounds thus produce fewer and larger
 * messages.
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
 * The delay after a write: `perTx` milliseconds for each transaction of that write except the first, and at most `most`
 * milliseconds. As a result, submissions are batched only if more than 200 arrive per second.
 */
const GAP_MS = { perTx: 5, most: 20 };
/**
 * P23: the rate limit on writes. Without the limit, a node with a fast disk would write and send each transaction
 * separately, and could exceed the 400 messages a second (votes included) that a peer accepts.
 */
const WRITE_RATE: TokenRate = { burst: 100, perSecond: 1_000 / GAP_MS.perTx };
/**
 * The number of messages that a write with a large transaction causes: the announcement, the peer's request, the
 * response, and the message with the small transactions.
 */
const ANNOUNCED_COST = 4;
/**
 * The CPUs count as saturated if timers fire at least this late on average. Otherwise the CPUs have spare time, so
 * nothing is gained if a transaction waits for the next round.
 */
const SATURATED_MS = 3;
/**
 * The number of validators whose batches the proposer expects to receive within one batching delay (gatherTime.ts). At
 * a table with fewer validators, the proposer shortens its wait in proportion.
 */
const BATCHES_PER_DELAY = 10;
/**
 * The longest time that a submission waits for the next round, as a multiple of the batching delay. The wait is
 * bounded, because a stalled table must still accept submissions.
 */
const WRITE_DELAYS_MAX = 4;
/**
 * The maximum number of transactions in a batch that a validator sends only to the proposer. A larger batch is
 * broadcast, because the fixed cost per message is small compared with such a batch.
 */
export const OFFERED_TXS_MAX = 8;
/** A transaction that is not final after this many whole rounds is broadcast. */
const ROUNDS_HELD_MAX = 2;

/** P7: how long the proposer waits for transactions, from the start of the round. */
export function proposalDelayMs(node: NodeState): number {
  const delays = isPaced(node) ? Math.min(1, node.table.n / BATCHES_PER_DELAY) : 1;
  return delays * gatherMs(node.table, node.latenessMs);
}

/**
 * True if this validator waits for a round to begin before it writes and forwards its submissions. False at a large
 * table, whose rounds are too long to delay the write. There the validator writes sooner, and delays only the
 * forwarding (mempool/spreading.ts).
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
 * The node sends its own larger transactions in full only while its pending transactions total at most this many bytes.
 * Above this backlog it announces their IDs instead. Announcing then adds no latency, and lets each peer fetch the
 * transactions at the pace of its own link.
 */
const PUSHED_BACKLOG_BYTES_MAX = 1_048_576;

/**
 * Returns the size in bytes up to which this node sends its own transactions in full, instead of announcing their IDs.
 */
export const ownPushedBytesMax = ({ pool }: NodeState, unwrittenBytes = 0): number =>
  ownBytes(pool) + unwrittenBytes <= PUSHED_BACKLOG_BYTES_MAX ? OWN_PUSHED_TX_BYTES_MAX : PUSHED_TX_BYTES_MAX;

/**
 * Sets the earliest time of the next write. Call this function when a write of submissions begins. The next write waits
 * for the longer of two delays: the delay for the rate of submissions, and the delay for the CPU load.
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
  // After a write of a single transaction, the next write does not wait for a round to begin. A second transaction to
  // share that write would probably not arrive in time.
  const delays = writesByRounds(node) && txs.length > 1 ? WRITE_DELAYS_MAX : 1;
  const busyMs = delays * gatherMs(node.table, node.latenessMs);
  node.admission.nextWriteMs = nowMs + Math.max(streamMs, busyMs);
}

/**
 * True for a validator that has submissions of its own, a saturated CPU, and low-latency links to most validators
 * (P35).
 */
function isPaced(node: NodeState): boolean {
  const { core, pool, admission, latenessMs } = node;
  return (
    latenessMs >= SATURATED_MS && core.seat !== null && ownBytes(pool) + admission.turns.size > 0 && isNearMost(node)
  );
}

const isNearMost = ({ core, table }: NodeState): boolean =>
  2 * [...core.peers.values()].filter(({ seat, isNear }) => seat !== null && isNear).length >= table.n;
