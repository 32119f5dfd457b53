/**
 * P29: signs and resends the approvals of a change, and submits the approved change. Seat requests (P31) and motions
 * (operators' requests for an amendment or a removal, P41) share these functions.
 */
import type { PeerId } from "@/lib/base/peer";
import type { Seat, TxId } from "@/lib/protocol/chain/ids";
import { approvalBytes, vouchersNeeded } from "@/lib/protocol/chain/seatChange";
import { submitChange } from "@/lib/validator/machine/mempool/admission";
import { type Context, sendTo } from "@/lib/validator/machine/state/context";
import type { OpenChange } from "@/lib/validator/machine/state/requestState";

export function signApproval({ out }: Context, { id }: OpenChange, unsigned: { seat: Seat; vouched: boolean }): void {
  out.push({ type: "signSeating", bytes: approvalBytes(id, unsigned), purpose: { type: "approval", id, ...unsigned } });
}

export function repeatApproval(context: Context, { id, approvals }: OpenChange, to: readonly PeerId[]): void {
  const approval = approvals.get(context.node.core.seat ?? -1);
  if (approval !== undefined) sendTo(context, to, { type: "approval", id, approval });
}

/**
 * Submits the change if it has enough approvals, and returns its transaction ID; otherwise returns null. A change needs
 * approvals from a quorum. At least {@link vouchersNeeded} of them must be `vouched`: decided by an operator, not
 * automatic.
 */
export function submitIfApproved(context: Context, open: OpenChange, saltBytes?: number): TxId | null {
  const { table } = context.node;
  const all = [...open.approvals.values()].sort((a, b) => Number(b.vouched) - Number(a.vouched) || a.seat - b.seat);
  const approvals = all.slice(0, table.q).sort((a, b) => a.seat - b.seat);
  if (all.length < table.q || approvals.filter(({ vouched }) => vouched).length < vouchersNeeded(table)) return null;
  return submitChange(context, { change: open.change, consent: open.consent, approvals }, saltBytes);
}
