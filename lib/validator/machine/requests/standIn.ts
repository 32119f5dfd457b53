/**
 * P31: the newcomer's side of a validator set change. A newcomer requests a seat, collects approvals, and submits the
 * approved change as a transaction. The newcomer requests either a seat that a validator has offered to it, or a silent
 * seat, meaning a seat from which no vote or Status message has arrived recently.
 */

import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { takeToken } from "@/lib/base/tokenBucket";
import { isChanging } from "@/lib/protocol/chain/genesis";
import type { Seat } from "@/lib/protocol/chain/ids";
import {
  changeIdOf,
  consentBytes,
  NO_CONSENT,
  type SeatChange,
  type SeatMessage,
} from "@/lib/protocol/chain/seatChange";
import { isChangePending } from "@/lib/validator/machine/mempool/admission";
import { type Context, feed } from "@/lib/validator/machine/state/context";
import { isReadyForSeat } from "@/lib/validator/machine/state/executionState";
import { ASK_HEIGHTS_MAX, ASK_RATE, LAG_MAX, type SeatRequest } from "@/lib/validator/machine/state/seatingState";
import { hasKey } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { silentSince } from "./absence";
import { submitIfApproved } from "./approvals";
import { awaitsHistory } from "./historyHold";

type AskMessage = Extract<SeatMessage, { type: "ask" }>;

/**
 * A newcomer requests a seat after the seat's owner has sent no vote or Status message for this long. The validators
 * track the owner's absence independently, and may notice it earlier or later.
 */
const SILENT_MS = 30_000;
/**
 * If several seats might be available, a newcomer requests each seat for this long before it tries the next. That is
 * enough time to resend the request several times and to receive the approvals.
 */
export const TURN_MS = 20_000;
/** A newcomer renews its seat request when fewer than this many heights remain before the request expires. */
const HEIGHTS_LEFT_MIN = 32;

/**
 * True if this node is a newcomer that wants a seat. Always false if this node's key has held a seat before, because a
 * former validator needs new keys to rejoin (P32).
 */
const isStandingIn = ({ newcomer, core, table, sets }: NodeState): boolean =>
  newcomer !== null &&
  core.seat === null &&
  isChanging(table) &&
  !sets.some(({ seats }) => hasKey(seats, newcomer.signingKey));

/**
 * True if this node is more than `LAG_MAX` blocks behind the highest block for which it has seen a valid certificate.
 * Heights that peers claim without proof do not count (P33).
 */
const isBehind = ({ sync, core }: NodeState): boolean => sync.goal > core.tip.height + LAG_MAX;

/**
 * Sends a Status message after each block while this node is a newcomer with an open seat request. Validators need the
 * newcomer's height, because they approve only a newcomer that is at most `LAG_MAX` blocks behind. An observer normally
 * sends them no Status while rounds succeed (P13).
 */
export function announceHeight(context: Context): void {
  if (context.node.seating.own !== null && isStandingIn(context.node)) feed(context, { type: "tellHeight" });
}

/**
 * Handles an invitation: a validator tells this node that it will approve this node's request for the given seat.
 * Ignores invitations from observers.
 */
export function onInvite(context: Context, from: PeerId, seat: Seat): void {
  const { node } = context;
  const inviter = node.peers.get(from)?.seat ?? null;
  if (inviter === null || !isStandingIn(node) || seat > node.table.n) return;
  node.bySeat.invitations.set(inviter, seat);
  renewOwnAsk(context);
}

/**
 * Creates or renews this node's seat request. Also submits the validator set change if the request has enough
 * approvals. An approved change may still need submitting in two cases:
 * - The node first had to download the old blocks (historyHold.ts).
 * - An earlier submission became final without effect. A change takes effect only as a block's first transaction.
 */
export function renewOwnAsk(context: Context): void {
  const { node, now, out } = context;
  const { seating, table, core } = node;
  const { own, bucket } = seating;
  if (own?.id) {
    const ask = node.bySeat.asks.get(own.id);
    if (ask !== undefined) submitOwn(context, ask);
  }
  if (!isStandingIn(node) || isBehind(node) || core.tip.height === 0) return;
  if (!provesUnseated(context) || !isReadyForSeat(node.execution, now.monotonicMs)) return;
  const seat = wantedSeat(node, now.monotonicMs);
  const isCurrent =
    own !== null &&
    own.before === table.setHash &&
    own.seat === seat &&
    own.until - core.tip.height >= HEIGHTS_LEFT_MIN;
  if (isCurrent || !takeToken(bucket, ASK_RATE, now.monotonicMs)) return;
  const about = { before: present(table.setHash, "the hash of a set"), until: core.tip.height + ASK_HEIGHTS_MAX };
  seating.own = { ...about, seat, id: null, txId: null };
  const newcomer = present(node.newcomer, "a newcomer");
  const change: SeatChange = { type: seat === table.n ? "add" : "replace", ...about, seat, newcomer };
  const bytes = consentBytes(changeIdOf(table.networkId, change));
  out.push({ type: "signSeating", bytes, purpose: { type: "consent", change } });
}

/**
 * Chooses the seat to request. If more than f validators offer the same seat, at least one of them is honest, so the
 * newcomer requests that seat. Otherwise the newcomer cycles through all offered seats and all seats of absent
 * validators, and requests each one for `TURN_MS`.
 */
function wantedSeat(node: NodeState, nowMs: number): Seat {
  const { seating, table } = node;
  const own = seating.own?.before === table.setHash ? seating.own : null;
  if (own !== null && isChangePending(node, own.txId)) return own.seat;
  const invited = [...node.bySeat.invitations.values()];
  const invitersOf = (seat: Seat): number => invited.filter((each) => each === seat).length;
  const [favourite] = invited.toSorted((a, b) => invitersOf(b) - invitersOf(a));
  if (favourite !== undefined && invitersOf(favourite) > table.f) return favourite;
  const possible = [...invited, ...silentSeats(node, nowMs)];
  // If no seat is available, request one anyway (the previously requested seat, or seat 0), so that the validators
  // learn this node's keys early. They approve a newcomer only after they have known its keys for several blocks.
  return possible[Math.floor(nowMs / TURN_MS) % possible.length] ?? own?.seat ?? 0;
}

/**
 * Returns the seats of the validators from which this node has received no vote or Status message for `SILENT_MS`. Such
 * a seat is not necessarily available: a faulty validator can withhold its messages from this node, and still send them
 * to all other nodes.
 */
const silentSeats = (node: NodeState, nowMs: number): readonly Seat[] =>
  [...node.table.validators.keys()].filter((seat) => nowMs - (silentSince(node, seat) ?? nowMs) >= SILENT_MS);

/**
 * Builds the message that carries this node's signed seat request. Returns null if the wanted seat or the validator set
 * changed while the request was being signed.
 */
export function consentedAsk({ table, seating }: NodeState, change: SeatChange, consent: Bytes): AskMessage | null {
  const { own } = seating;
  if (own === null || own.before !== change.before || own.seat !== change.seat) return null;
  if (change.before !== table.setHash) return null;
  own.id = changeIdOf(table.networkId, change);
  return { type: "ask", change, consent };
}

/** The message that requests the removal of this validator's seat; null if the validator set is fixed. */
export function askForRemoval(node: NodeState, seat: Seat): AskMessage | null {
  const { setHash, networkId } = node.table;
  if (setHash === null) return null;
  const about = { before: setHash, until: node.core.tip.height + ASK_HEIGHTS_MAX, seat };
  const change: SeatChange = { type: "remove", ...about };
  node.seating.own = { ...about, id: changeIdOf(networkId, change), txId: null };
  return { type: "ask", change, consent: NO_CONSENT };
}

/** Submits the change that this node's own seat request asks for, once the change has enough approvals. */
export function submitOwn(context: Context, ask: SeatRequest): void {
  const { own } = context.node.seating;
  if (own?.id !== ask.id || isChangePending(context.node, own.txId)) return;
  if (ask.change.type === "replace" && awaitsHistory(context.node, ask)) return;
  own.txId = submitIfApproved(context, ask) ?? own.txId;
}

/**
 * P36: true if this node is sure that its key never had a seat before the node started. A key file can outlive its
 * store, so a key that had a seat may have signed votes that a new store lacks.
 *
 * Each validator reports the height that it is deciding. The node waits until its own tip has reached the heights that
 * a quorum reported. Any quorum will do, so one false report cannot block the node.
 *
 * The node has then applied any earlier block that gave its key a seat. A quorum voted for that block, and any two
 * quorums share an honest validator. That validator has reported at least the block's height.
 */
function provesUnseated({ node, out }: Context): boolean {
  const { seating, table, core } = node;
  if (!seating.mayHaveVoted) return true;
  if ([...node.bySeat.reported.values()].filter((height) => height <= core.tip.height).length < table.q) return false;
  // If final blocks are being written, wait for that write, because one of the blocks may give this key a seat.
  if (node.finalized.writing !== null) return false;
  seating.mayHaveVoted = false;
  out.push({ type: "write", batch: { forgot: false }, vote: null, purpose: { type: "nothing" } });
  return true;
}
