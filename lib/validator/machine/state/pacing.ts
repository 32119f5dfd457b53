/**
 * P19: spaces the writes of submissions, because each write costs every validator a message. Where the CPUs are saturated and
 * the validators are near each other, the rounds set the pace: each validator forwards one batch when a round begins, and the
 * proposer waits for these batches. Slower rounds thus produce fewer and larger messages.
 */

import { spend, type TokenRate } from "@/lib/base/tokenBucket";
import { roundInEra } from "@/lib/protocol/chain/era";
import { isLarge } from "@/lib/protocol/chain/traffic";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { ownBytes, pooledTx } from "@/lib/protocol/mempool/pool";
import { OWN_PUSHED_TX_BYTES_MAX, PUSHED_TX_BYTES_MAX } from "@/lib/protocol/wire/limits";
import { gatherMs } from "./gatherTime";
import type { NodeState } from "./state";

/** The delay for each transaction of a write beyond its first, so that only a stream of over 200 per second is batched. */
const GAP_MS = { perTx: 5, most: 20 };
/** P23: a fast disk writes each transaction of a stream alone, but a peer takes only 400 messages a second, votes included. */
const WRITE_RATE: TokenRate = { burst: 100, perSecond: 1_000 / GAP_MS.perTx };
/** The messages of a write with a large transaction: the announcement, the peer's request, the response, and the small transactions. */
const ANNOUNCED_COST = 4;
/** Below this timer lag the CPUs have time left, and a transaction would wait for the next round in vain. */
const SATURATED_MS = 3;
/** The proposer waits one batching delay for the batches of this many validators. */
const BATCHES_PER_DELAY = 10;
/** The longest wait of a submission for the next round, in batching delays. A stalled table must still accept submissions. */
const WRITE_DELAYS_MAX = 4;
/** Above this many transactions in a batch, the fixed cost of a broadcast's messages no longer matters. */
export const OFFERED_TXS_MAX = 8;
/** A transaction that is not final after this many whole rounds is broadcast. */
const ROUNDS_HELD_MAX = 2;

/** P7: how long the proposer waits for transactions, from the start of the round. */
export function proposalDelayMs(node: NodeState): number {
  const delays = isPaced(node) ? Math.min(1, node.table.n / BATCHES_PER_DELAY) : 1;
  return delays * gatherMs(node.table, node.latenessMs);
}

/**
 * True if this validator writes its submissions, and so forwards them, when a round begins. A round of a large table is too
 * long for that: there, submissions are written sooner, and only their forwarding waits (mempool/spreading.ts).
 */
export const writesByRounds = (node: NodeState): boolean => !isLarge(node.table.n) && isPaced(node);

/** True if transactions travel through the proposer, because the table is large, its validators near, and the CPUs busy. */
export const goesThroughProposer = (node: NodeState): boolean =>
  isLarge(node.table.n) && node.core.seat !== null && gatherMs(node.table, node.latenessMs) > 0 && isNearMost(node);

/** True if the outbox goes to the round's proposer instead of all validators (mempool/offers.ts). */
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

/** With a longer backlog, an announcement costs no latency, and lets each peer fetch at the pace of its link. */
const PUSHED_BACKLOG_BYTES_MAX = 1_048_576;

/** The size up to which this node sends its own transactions in full. */
export const ownPushedBytesMax = ({ pool }: NodeState, unwrittenBytes = 0): number =>
  ownBytes(pool) + unwrittenBytes <= PUSHED_BACKLOG_BYTES_MAX ? OWN_PUSHED_TX_BYTES_MAX : PUSHED_TX_BYTES_MAX;

/** Call when a write of submissions begins. The next write waits for the longer of two delays: the stream's and the CPU load's. */
export function delayNextWrite(node: NodeState, txs: readonly Transaction[], nowMs: number): void {
  const sizes = txs.map(encodedTxBytes);
  const bytesMax = ownPushedBytesMax(
    node,
    sizes.reduce((sum, size) => sum + size, 0),
  );
  const cost = sizes.some((size) => size > bytesMax) ? ANNOUNCED_COST : 1;
  const isTooFast = spend(node.admission.writeRate, WRITE_RATE, cost, nowMs) < cost;
  const streamMs = Math.min(GAP_MS.most, GAP_MS.perTx * (txs.length - 1 + (isTooFast ? cost : 0)));
  // After a write of one transaction, the next round would hardly find a second one to share the write with.
  const delays = writesByRounds(node) && txs.length > 1 ? WRITE_DELAYS_MAX : 1;
  const busyMs = delays * gatherMs(node.table, node.latenessMs);
  node.admission.nextWriteMs = nowMs + Math.max(streamMs, busyMs);
}

/** True for a validator that has submissions of its own, a saturated CPU, and low-latency links to most validators (P35). */
function isPaced(node: NodeState): boolean {
  const { core, pool, admission, latenessMs } = node;
  return (
    latenessMs >= SATURATED_MS && core.seat !== null && ownBytes(pool) + admission.turns.size > 0 && isNearMost(node)
  );
}

const isNearMost = ({ core, table }: NodeState): boolean =>
  2 * [...core.peers.values()].filter(({ seat, isNear }) => seat !== null && isNear).length >= table.n;
