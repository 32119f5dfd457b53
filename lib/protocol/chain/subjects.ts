/**
 * P41: detects conflicts between two requests of the same operator. Two requests conflict if they concern the same
 * subject, such as the same seat, parameter or key. The validator then cancels the earlier request, so that it cannot
 * take effect afterwards and undo the later one.
 */
import type { Amendment } from "./amendment";
import type { PublicKey } from "./ids";
import type { VouchScope } from "./seatChange";
import { type Motion, motionIdOf } from "./standing";

/**
 * An operator's request, reduced to the fields that can reveal a conflict. `leave` and `revive` need no fields, because
 * a validator stores at most one request of each of these types.
 */
export type Decision =
  | { readonly type: "vouch"; readonly key: PublicKey; readonly scope: VouchScope }
  | { readonly type: "motion"; readonly motion: Motion }
  | { readonly type: "leave" | "revive" };

type Seated = readonly { readonly signingKey: PublicKey }[];

/** True if the later request cancels the earlier request. A repeat of the same request does not cancel it. */
export function replaces(later: Decision, earlier: Decision, validators: Seated): boolean {
  if (later.type === "vouch" && earlier.type === "vouch" && later.key === earlier.key) return false;
  if (later.type === "motion" && earlier.type === "motion") {
    const [next, held] = [later.motion, earlier.motion];
    if (next.type !== "amend" || held.type !== "amend") return false;
    return motionIdOf(next) !== motionIdOf(held) && sharesSubject(next.amendment, held.amendment);
  }
  const seat = seatDecidedBy(later, validators);
  return seat >= 0 && seat === seatDecidedBy(earlier, validators);
}

/**
 * The seat that a request concerns, or −1 if there is none. A request to vouch for a newcomer may name a seat. A
 * request to remove a validator concerns that validator's seat.
 */
function seatDecidedBy(decision: Decision, validators: Seated): number {
  if (decision.type === "vouch") return typeof decision.scope === "number" ? decision.scope : -1;
  const key = decision.type === "motion" && decision.motion.type === "remove" ? decision.motion.key : null;
  return validators.findIndex(({ signingKey }) => signingKey === key);
}

export const sharesSubject = (later: Amendment, earlier: Amendment): boolean =>
  later.values.some(({ name }) => earlier.values.some((held) => held.name === name)) ||
  // Two amendments that name the same key conflict in two cases:
  // - Both change the same key list (`readers` or `submitters`).
  // - The later one removes the key from one list, and the earlier one adds it to the other list. For example,
  //   submitters may read too (P42), so adding a removed reader to `submitters` would let it read again.
  later.keys.some(({ list, key, isListed }) =>
    earlier.keys.some((held) => held.key === key && (held.list === list || (held.isListed && !isListed))),
  ) ||
  removesListOf(later, earlier) ||
  removesListOf(earlier, later);

/**
 * True if the first amendment turns off a key list (`readers` or `submitters`), and the second amendment adds or
 * removes a key in that list. Such amendments conflict. For example, turning off `readers` lets every peer read, but
 * adding a reader afterwards would turn the list on again and lock the other peers out.
 */
const removesListOf = ({ values }: Amendment, { keys }: Amendment): boolean =>
  values.some(({ name, value }) => value === 0 && keys.some(({ list }) => list === name));
