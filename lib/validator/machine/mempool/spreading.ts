/**
 * P19: forwards transactions to the validators. Small transactions are sent in full, in batches. Large transactions are
 * announced by ID, and peers request the ones that they lack.
 */

import type { PeerId } from "@/lib/base/peer";
import { spend } from "@/lib/base/tokenBucket";
import { forgetsOldIds } from "@/lib/protocol/chain/features";
import type { TxId } from "@/lib/protocol/chain/ids";
import { CHANGES_NAMESPACE } from "@/lib/protocol/chain/seatChange";
import { isLarge } from "@/lib/protocol/chain/traffic";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { createSentLog, noteSent } from "@/lib/protocol/gossip/sentLog";
import { forgetOrder } from "@/lib/protocol/mempool/early";
import {
  entryOf,
  guestIds,
  isOwn,
  laneOf,
  ownIds,
  ownSize,
  type Pool,
  pooledTx,
  poolSize,
  predecessorToSend,
} from "@/lib/protocol/mempool/pool";
import {
  BODIES_PER_MESSAGE_BYTES,
  IDS_PER_MESSAGE_MAX,
  PUSHED_TX_BYTES_MAX,
  TXS_PER_MESSAGE_MAX,
} from "@/lib/protocol/wire/limits";
import type { Predecessor } from "@/lib/protocol/wire/message";
import { type Context, sendTo, towardsSeats } from "@/lib/validator/machine/state/context";
import { gatherMs } from "@/lib/validator/machine/state/gatherTime";
import { mayOffer, ownPushedBytesMax, writesByRounds } from "@/lib/validator/machine/state/pacing";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { maySubmit } from "@/lib/validator/machine/state/submitters";
import { proveSubmitter } from "./submitters";
import { storeExpired } from "./window";

/**
 * How long this node collects transactions from observers before forwarding them as one batch. Transactions from this
 * node's own clients skip this delay, because the node already batched them when it wrote them to disk.
 */
export const FORWARD_DELAY_MS = 5;
/**
 * P23: limits how often this node forwards a batch of observers' transactions. Without the limit, observers could
 * trigger a batch every 5 ms, and this node would exceed the message rate that the other validators allow it. A batch
 * costs up to three messages on each link: one with the small transactions, one with the IDs of the large transactions,
 * and one with the large transactions when the peer requests them.
 */
export const FORWARD_RATE = { burst: 200, perSecond: 50 } as const;
const REMIND_MS = 5_000;

/** Schedules a flush, which sends the transactions in the outbox. Does nothing if a flush is already scheduled. */
export function scheduleFlush({ node, out }: Context, delayMs: number): void {
  if (node.mempool.flushScheduled) return;
  node.mempool.flushScheduled = true;
  out.push({ type: "schedule", timer: { type: "flush" }, delayMs });
}

/**
 * Schedules a flush of the outbox, to forward the transactions that observers have delivered. The delay is
 * `FORWARD_DELAY_MS`, or longer while batches exceed `FORWARD_RATE`.
 */
export function scheduleForward(context: Context): void {
  const { node, now } = context;
  if (node.mempool.flushScheduled || node.mempool.outbox.length === 0) return;
  const isBusy = spend(node.mempool.forwards, FORWARD_RATE, 1, now.monotonicMs) < 0;
  scheduleFlush(context, isBusy ? 1_000 / FORWARD_RATE.perSecond : FORWARD_DELAY_MS);
}

export function onFlush(context: Context): void {
  const { node } = context;
  node.mempool.flushScheduled = false;
  storeExpired(context);
  if (!waitsForNextRound(node) && !mayOffer(node)) forward(context);
}

/**
 * Sends the transactions in the outbox towards the validators. The message names each transaction's predecessor, the
 * transaction that must be ordered before it. If this node cannot name a transaction's predecessor yet (see
 * `predecessorToSend`), that transaction stays in the outbox.
 */
export function forward(context: Context): void {
  const { node } = context;
  const small = new Map<TxId, Transaction>();
  const large: TxId[] = [];
  const later: TxId[] = [];
  for (const id of new Set(node.mempool.outbox)) {
    const entry = entryOf(node.pool, id);
    if (entry === undefined) continue;
    entry.forwardedAtMs ??= context.now.monotonicMs;
    const { tx } = entry;
    const bytesMax = isOwn(node.pool, id) ? ownPushedBytesMax(node) : PUSHED_TX_BYTES_MAX;
    if (predecessorToSend(node.pool, id) === undefined) later.push(id);
    else if (maySubmit(node) && encodedTxBytes(tx) <= bytesMax) small.set(id, tx);
    else large.push(id);
  }
  node.mempool.outbox = later;
  if (node.mempool.roundsHeld.size > 0) node.mempool.roundsHeld = new Map();
  const to = towardsSeats(context);
  const forwarders = forwardersAmong(node, to);
  const others = to.filter((peer) => !forwarders.includes(peer));
  sendBodies(context, forwarders, small);
  sendBodies(context, others, small, true);
  const spreaders = large.length === 0 ? null : spreadersAmong(context, to);
  const told = spreaders === null ? to : to.filter((peer) => spreaders.includes(peer) || node.peers.get(peer)?.isNear);
  announce(context, told, large);
  node.mempool.hasForwarded ||= to.length > 0 && small.size + large.length > 0;
}

/**
 * Returns the peers in `to` that should forward this node's transactions to other validators. The remaining peers get
 * the flag `toAll`, which tells them not to forward. The first matching case applies:
 * - This node is a validator, or is connected to less than a quorum: all peers.
 * - This node is connected to every validator that is not marked as silent (P44): no peer.
 * - Otherwise: one peer, so that the unconnected validators get the transactions too.
 */
export function forwardersAmong({ core, peers, table }: NodeState, to: readonly PeerId[]): readonly PeerId[] {
  const reached = new Set(to.flatMap((peer) => peers.get(peer)?.seat ?? []));
  if (core.seat !== null || reached.size < table.q) return to;
  for (const { seat } of core.bySeat.silent) reached.add(seat);
  return reached.size === table.n ? [] : to.slice(0, 1);
}

/**
 * Chooses f + 1 distant validators for an observer whose uplink seems overloaded. The uplink seems overloaded if the
 * observer's oldest transaction has been pending for a whole round timeout.
 *
 * To reduce its upload, the observer announces large transactions only to the chosen validators and to nearby ones. At
 * least one chosen validator is honest, and forwards the transactions to the others.
 * @returns the chosen validators, or null if the node announces to all validators
 */
export function spreadersAmong({ node, now }: Context, to: readonly PeerId[]): readonly PeerId[] | null {
  const { core, pool, peers, table } = node;
  const oldest = core.seat === null ? pool.lanes.get("own")?.queue.values().next().value : undefined;
  const waitedMs = now.monotonicMs - (oldest?.forwardedAtMs ?? now.monotonicMs);
  if (waitedMs <= table.params.roundMs * 2 ** core.current.baseStep) return null;
  const distant = to.filter((peer) => !peers.get(peer)?.isNear);
  return distant.length > table.f + 1 ? distant.slice(0, table.f + 1) : null;
}

/**
 * True if this node must wait for the next round before it forwards more transactions. At a large table under CPU load,
 * a node forwards only one batch per round, because more broadcasts would leave no CPU time for votes. Slower rounds
 * thus produce larger batches.
 */
const waitsForNextRound = ({ table, latenessMs, mempool }: NodeState): boolean =>
  mempool.hasForwarded && isLarge(table.n) && gatherMs(table, latenessMs) > 0;

/**
 * Runs when a round begins. Lets the node store its waiting submissions and forward its outbox. Under load, the node
 * postpones both tasks until this moment. A timer would fire too late for this round's proposal.
 */
export function onRoundBegan(context: Context): void {
  const { node } = context;
  node.mempool.hasForwarded = false;
  if (writesByRounds(node)) node.admission.nextWriteMs = null;
  if (node.mempool.outbox.length === 0) return;
  node.mempool.outbox = node.mempool.outbox.filter((id) => pooledTx(node.pool, id) !== undefined);
  node.mempool.roundsHeld = new Map(node.mempool.outbox.map((id) => [id, (node.mempool.roundsHeld.get(id) ?? 0) + 1]));
  if (!mayOffer(node)) forward(context);
}

/** Announces to these peers the IDs of the pending transactions that {@link idsToAnnounce} returns. */
export const announceOwn = (context: Context, to: readonly PeerId[]): void =>
  announce(context, to, idsToAnnounce(context.node));

/**
 * Returns the pending transactions that this node must keep announcing. These are the transactions submitted to this
 * node, and the node's own answers (its decryption shares for sealed transactions, P38). An observer also keeps
 * announcing the transactions that it relays for other observers.
 */
const idsToAnnounce = ({ pool, core, answering }: NodeState): TxId[] => [
  ...[...answering.signed.keys()].filter((id) => pool.laneOf.has(id)),
  ...ownIds(pool),
  ...(core.seat === null ? guestIds(pool) : []),
];

/**
 * Schedules another announcement of the transactions that are still pending, because a broken link can lose a message.
 */
export function scheduleRemind({ node, out }: Context): void {
  const waiting = node.core.seat === null ? poolSize(node.pool) : ownSize(node.pool) + node.answering.signed.size;
  if (node.mempool.toRemind !== null || waiting === 0) return;
  node.mempool.toRemind = idsToAnnounce(node);
  out.push({ type: "schedule", timer: { type: "remind" }, delayMs: REMIND_MS });
}

export function onRemind(context: Context): void {
  const { node } = context;
  const late = (node.mempool.toRemind ?? []).filter((id) => pooledTx(node.pool, id) !== undefined);
  node.mempool.toRemind = null;
  const to = towardsSeats(context);
  // First resend the proof that this node may submit, because a peer that lacks the proof ignores the announcement.
  if (late.length > 0) for (const peer of to) proveSubmitter(context, peer);
  // Announce the transactions that are still pending. A link delivers in order, so any transaction in transit arrives
  // before this announcement, and the peer does not request it again.
  announce(context, to, late);
}

function announce(context: Context, to: readonly PeerId[], ids: readonly TxId[]): void {
  const { node } = context;
  // If this node is not allowed to submit transactions, announce nothing, because peers would ignore the announcement.
  // Peers accept only validator set changes from such a node, so send those transactions in full.
  if (!maySubmit(node)) return sendBodies(context, to, pooledAmong(node.pool, ids, isChange));
  for (let at = 0; at < ids.length; at += IDS_PER_MESSAGE_MAX)
    sendTo(context, to, { type: "announce", ids: ids.slice(at, at + IDS_PER_MESSAGE_MAX) });
}

const isChange = (tx: Transaction): boolean => tx.namespace === CHANGES_NAMESPACE;

/** Returns the given transactions that are in the mempool and satisfy `isWanted`. */
export function pooledAmong(pool: Pool, ids: readonly TxId[], isWanted: (tx: Transaction) => boolean) {
  const bodies = new Map<TxId, Transaction>();
  for (const id of ids) {
    const tx = pooledTx(pool, id);
    if (tx !== undefined && isWanted(tx)) bodies.set(id, tx);
  }
  return bodies;
}

/**
 * Sends each transaction with the ID of its predecessor, the transaction that must be ordered before it.
 *
 * On a table with a deduplication window, the message also states this node's log size. That tells the receiver that
 * the transactions are not in the log below this position (window.ts).
 * @param toAll tells the validators that they need not forward the transactions
 */
export function sendBodies(
  context: Context,
  to: readonly PeerId[],
  bodies: ReadonlyMap<TxId, Transaction>,
  toAll = false,
): void {
  if (to.length === 0) return;
  const { pool, table, log } = context.node;
  const hasWindow = forgetsOldIds(table.params);
  const extras = { ...(hasWindow && { pendingAt: log.range.size }), ...(toAll && { toAll }) };
  for (const batch of batchesOf(bodies)) {
    const txs = batch.map(([, tx]) => tx);
    const named = batch.map(([id]) => predecessorToSend(pool, id));
    const after = named.map((id, i) => predecessorOf(id, batch[i - 1]?.[0]));
    for (const peer of to) noteBatch(context, peer, batch, named);
    sendTo(context, to, { type: "transactions", txs, after, ...extras });
  }
}

function noteBatch({ node, now }: Context, to: PeerId, batch: readonly Body[], named: readonly Named[]): void {
  const peer = node.peers.get(to);
  if (peer === undefined) return;
  peer.sent ??= createSentLog();
  for (const [i, [id, tx]] of batch.entries()) noteSent(peer.sent, id, named[i], encodedTxBytes(tx), now.monotonicMs);
}

type Named = ReturnType<typeof predecessorToSend>;

function predecessorOf(predecessor: Named, previous: TxId | undefined): Predecessor {
  if (predecessor === undefined) return "unknown";
  return predecessor === previous ? "previous" : (predecessor ?? "none");
}

type Body = readonly [TxId, Transaction];

/** Splits transactions into batches that each fit into one message. */
function* batchesOf(bodies: Iterable<Body>): Generator<readonly Body[]> {
  let batch: Body[] = [];
  let bytes = 0;
  for (const body of bodies) {
    const size = encodedTxBytes(body[1]);
    if (batch.length > 0 && (bytes + size > BODIES_PER_MESSAGE_BYTES || batch.length >= TXS_PER_MESSAGE_MAX)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(body);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

/**
 * P19: sends the greeting, an empty `hello`. The greeting is the first message on every link, and this node greets
 * again when it has lost its mempool (S16). The greeting makes the peer discard two records ({@link onGreeting}):
 * - the record of what the peer has sent to this node, so that the peer can send those transactions again
 * - the record of the order in which this node delivered transactions to the peer, because that order may now change
 */
export const greet = (context: Context, to: PeerId): void => sendTo(context, [to], { type: "hello", sealed: null });

export function onGreeting(context: Context, from: PeerId): void {
  const peer = context.node.peers.get(from);
  if (peer === undefined) return;
  peer.sent = undefined;
  forgetOrder(context.node.pool, context.node.mempool.early, from, laneOf(peer));
}
