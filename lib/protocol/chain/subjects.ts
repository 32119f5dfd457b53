/**
 * P41: decides whether two of an operator's requests have the same subject. If they do, the earlier request must end,
 * because it could otherwise undo the later decision.
 */
import type { Amendment } from "./amendment";
import type { PublicKey } from "./ids";
import type { VouchScope } from "./seatChange";
import { type Motion, motionIdOf } from "./standing";

/**
 * An operator's request, reduced to the fields that determine its subject. A validator has only one handover (`leave`)
 * and one revival, so their contents do not matter here.
 */
export type Decision =
  | { readonly type: "vouch"; readonly key: PublicKey; readonly scope: VouchScope }
  | { readonly type: "motion"; readonly motion: Motion }
  | { readonly type: "leave" | "revive" };

type Seated = readonly { readonly signingKey: PublicKey }[];

/** True if the later request ends the earlier one. Repeating a request does not end it. */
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

/** The seat that a vouch gives away, or that a removal takes away; otherwise −1. */
function seatDecidedBy(decision: Decision, validators: Seated): number {
  if (decision.type === "vouch") return typeof decision.scope === "number" ? decision.scope : -1;
  const key = decision.type === "motion" && decision.motion.type === "remove" ? decision.motion.key : null;
  return validators.findIndex(({ signingKey }) => signingKey === key);
}

export const sharesSubject = (later: Amendment, earlier: Amendment): boolean =>
  later.values.some(({ name }) => earlier.values.some((held) => held.name === name)) ||
  // A revocation also ends an earlier addition of the key to the other list. A submitter may also read (P42), so the
  // revoked key could otherwise return through that list.
  later.keys.some(({ list, key, isListed }) =>
    earlier.keys.some((held) => held.key === key && (held.list === list || (held.isListed && !isListed))),
  ) ||
  removesListOf(later, earlier) ||
  removesListOf(earlier, later);

/**
 * True if the first amendment removes a list of which the second names a key. The two conflict, because removing a list
 * admits every key, and adding a key starts the list again.
 */
const removesListOf = ({ values }: Amendment, { keys }: Amendment): boolean =>
  values.some(({ name, value }) => value === 0 && keys.some(({ list }) => list === name));
