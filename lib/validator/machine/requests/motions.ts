/**
 * P41: signs a motion (an amendment or a removal) once a quorum of operators has asked for it, and submits the approved
 * change.
 */

import { amendedParams } from "@/lib/protocol/chain/amendment";
import { type ChainConfig, isChanging, seatOf } from "@/lib/protocol/chain/genesis";
import type { ChangeId, Height, Seat } from "@/lib/protocol/chain/ids";
import { quorum } from "@/lib/protocol/chain/quorum";
import {
  type Approval,
  changeIdOf,
  changeTransaction,
  NO_CONSENT,
  type TableChange,
  validateChange,
} from "@/lib/protocol/chain/seatChange";
import type { Motion } from "@/lib/protocol/chain/standing";
import { sharesSubject } from "@/lib/protocol/chain/subjects";
import { encodedTxBytes } from "@/lib/protocol/chain/transaction";
import { isChangePending } from "@/lib/validator/machine/mempool/admission";
import { approvalObstacle, type Context, leaveIdleMode } from "@/lib/validator/machine/state/context";
import { hasApprovedChange } from "@/lib/validator/machine/state/pooledChanges";
import { type HeldMotion, type MotionChange, noteRequests } from "@/lib/validator/machine/state/requestState";
import { ASK_HEIGHTS_MAX } from "@/lib/validator/machine/state/seatingState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { SIGNED_MAX } from "@/lib/validator/records/requests";
import { votingSeats } from "./absence";
import { signApproval, submitIfApproved } from "./approvals";

/**
 * Signs and submits the motions that are ready. Call when the tip, a peer or an approval has changed, and when a peer
 * reports a change in its operator's requests.
 */
export function pumpMotions(context: Context): void {
  const { node } = context;
  const { seat, mode } = node.core;
  for (const [motionId, held] of node.seating.requests.motions) {
    const open = renewChange(node, held);
    if (open === null || seat === null) continue;
    const isDue = mode.type === "active" && requestersOf(node, motionId).length >= node.table.q;
    if (isDue && !open.isSigning && obstacleOf(context, held.motion) === undefined) {
      open.isSigning = true;
      if (open.change.type === "amend") noteSigned(node, open);
      signApproval(context, open, { seat, vouched: true });
    }
    submitInTurn(context, open);
  }
}

function noteSigned(node: NodeState, { id, change }: MotionChange): void {
  const others = signedAndValid(node).filter((signed) => signed.id !== id);
  node.seating.requests.signed = [...others, { id, change }].slice(-SIGNED_MAX);
  noteRequests(node.seating);
}

/**
 * Returns the earlier amendments that the motion corrects: amendments of the same parameter or key that this validator
 * has signed, and that can still become final.
 */
export const correctedBy = (node: NodeState, motion: Motion): ChangeId[] =>
  signedAndValid(node).flatMap(({ id, change }) =>
    change.type === "amend" && motion.type === "amend" && sharesSubject(change.amendment, motion.amendment) ? [id] : [],
  );

export const signedAndValid = ({ seating, table, core }: NodeState) =>
  seating.requests.signed.filter(({ change }) => change.before === table.setHash && change.until > core.tip.height);

/** Returns the seats whose operators have asked for this motion, as far as this node knows. */
export function requestersOf({ core, seating, peers }: NodeState, motionId: string): Seat[] {
  const seats = new Set(core.seat !== null && seating.requests.motions.has(motionId) ? [core.seat] : []);
  for (const { seat, motionIds } of peers.values()) if (seat !== null && motionIds?.includes(motionId)) seats.add(seat);
  return [...seats].sort((a, b) => a - b);
}

/**
 * Returns the expiry height for the change that carries out a motion. All validators must sign the same change, so the
 * result moves only once every `UNTIL_STEP` heights. For example, tips 0 to 127 give 256, and tips 128 to 255 give 384.
 */
const untilOf = (tip: Height): Height => (Math.floor(tip / UNTIL_STEP) + 2) * UNTIL_STEP;
const UNTIL_STEP = ASK_HEIGHTS_MAX / 2;

function changeOf(table: ChainConfig, motion: Motion, tip: Height): TableChange | null {
  if (table.setHash === null) return null;
  const about = { before: table.setHash, until: untilOf(tip) };
  if (motion.type === "amend") return { ...motion, ...about };
  const seat = seatOf(table, motion.key);
  return seat === null ? null : { type: "remove", ...about, seat };
}

function renewChange({ table, core: { tip } }: NodeState, held: HeldMotion): MotionChange | null {
  const last = held.open?.change;
  if (last?.before === table.setHash && last.until === untilOf(tip.height)) return held.open;
  const change = changeOf(table, held.motion, tip.height);
  const progress = { consent: NO_CONSENT, approvals: new Map(), isSigning: false, txId: null, lookedAt: null };
  held.open = change && { id: changeIdOf(table.networkId, change), change, ...progress };
  return held.open;
}

/** Returns the reason why this validator refuses its operator's motion, or undefined. */
export function validateMotion(node: NodeState, motion: Motion): string | undefined {
  const { table, core } = node;
  if (!isChanging(table)) return "got a table with a fixed validator set, want genesis version 2 or 3";
  const change = changeOf(table, motion, core.tip.height);
  if (change === null) return "got a key that has no seat, want a current validator";
  const error = validateChange(table, change, core.tip.height + 1);
  if (error !== undefined) return error;
  const amended = motion.type === "amend" ? amendedParams(table.params, table.n, motion.amendment) : null;
  if (amended?.ok === false) return amended.error;
  const approvals = Array<Approval>(table.q).fill({ seat: 0, vouched: true, signature: NO_CONSENT });
  const bytes = encodedTxBytes(
    changeTransaction({ change, consent: NO_CONSENT, approvals }, new Uint8Array(SALT_BYTES)),
  );
  if (bytes > table.params.maxTxBytes)
    return `got a change of ${bytes} bytes, want at most maxTxBytes ${table.params.maxTxBytes}; split it`;
  return undefined;
}

/**
 * Returns why this validator would not sign the motion now, even if a quorum of operators had asked for it. Returns
 * undefined if there is no such obstacle.
 */
export function obstacleOf(context: Pick<Context, "node" | "features">, motion: Motion): string | undefined {
  const { node } = context;
  const { table } = node;
  const leaver = motion.type === "remove" ? seatOf(table, motion.key) : null;
  const staying = votingSeats(node).filter((seat) => seat !== leaver).length;
  const needed = quorum(table.n - (leaver === null ? 0 : 1));
  return (
    validateMotion(node, motion) ??
    (leaver === null ? undefined : approvalObstacle(context, leaver)) ??
    amendmentObstacle(context, motion) ??
    (staying < needed ? `got ${staying} voting validators that stay, want a quorum of ${needed}` : undefined)
  );
}

function amendmentObstacle({ node, features }: Pick<Context, "node" | "features">, motion: Motion): string | undefined {
  const amended = motion.type === "amend" ? amendedParams(node.table.params, node.table.n, motion.amendment) : null;
  if (!amended?.ok) return undefined;
  return features.map(({ obstacleToAmendment }) => obstacleToAmendment?.(node, amended.value)).find(Boolean);
}

/**
 * Submits the approved change if it is this validator's turn. The turn belongs to seat `tip.height % n`. If an earlier
 * submission became final without taking effect, the validator submits the change again.
 *
 * The validators take turns so that the log normally gets only one copy of the change. All n seats get a turn, because
 * a faulty validator can lie about whether it supports the motion.
 */
function submitInTurn(context: Context, open: MotionChange): void {
  const { node } = context;
  const { table, core } = node;
  const { height } = core.tip;
  if (open.approvals.size < table.q || open.lookedAt === height) return;
  open.lookedAt = height;
  // P14: leave idle mode, in which the table makes one block a minute. Only one validator may submit the change at each
  // height, so in idle mode every validator that fails to submit would delay the change by a minute.
  leaveIdleMode(context);
  if (height % table.n !== core.seat || isChangePending(node, open.txId)) return;
  if (!hasApprovedChange(node)) open.txId = submitIfApproved(context, open, SALT_BYTES);
}

/**
 * The length of the salt in a motion's transaction. The salt lets a validator submit the same change again under a new
 * transaction ID.
 *
 * A change takes effect only as the first transaction of a block. A hostile proposer can put the change second, which
 * uses up the ID without effect. With 16 bytes of salt, the IDs cannot run out.
 */
const SALT_BYTES = 16;
