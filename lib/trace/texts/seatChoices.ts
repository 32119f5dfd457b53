/**
 * P31: what a vouch or a handover will do, decided from the view before the validator is told. The page, the seats API and
 * `roundtable seats` share these rules and sentences.
 */

import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import type { Seat } from "@/lib/protocol/chain/ids";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import type { VouchScope } from "@/lib/protocol/chain/seatChange";
import type { StandInView, TableView, ValidatorView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

type Seating = Pick<View, "table" | "seat" | "standIns">;

/** A newcomer chooses its own name, so only the key tells two newcomers apart. */
export const withKey = ({ name, signingKey }: ValidatorView): string => `${name} (key ${signingKey.slice(0, 8)})`;

/** The validators approve a removal only if it lowers the quorum. */
export const canShrink = ({ n, q }: Pick<TableView, "n" | "q">): boolean => n > 1 && quorum(n - 1) < q;

/** The newcomers that could take this validator's seat: those that its user has not assigned to another seat. */
export function successorsOf({ seat, standIns }: Seating): readonly StandInView[] {
  const named = standIns.filter(({ isSuccessor, vouchedFor }) => isSuccessor || vouchedFor === seat);
  return named.length > 0 ? named : standIns.filter(({ vouchedFor }) => typeof vouchedFor !== "number");
}

/**
 * The successor of a handover that names none; null if no newcomer waits, which means a removal. A handover is permanent,
 * so this function never chooses among several newcomers. The error lists them.
 */
export function soleSuccessor(view: Seating): Result<StandInView | null, string> {
  if (view.standIns.length === 0) return ok(null);
  const [first, second] = successorsOf(view);
  if (first !== undefined && second === undefined) return ok(first);
  const waiting = view.standIns.map(({ name, signingKey }) => `${name} has ${signingKey}`).join(", ");
  return err(`got a handover without a successor, want the key of one of the waiting newcomers: ${waiting}`);
}

/** The scope of a vouch, as the end of the phrase "vouched for". */
export function describeScope(validators: readonly ValidatorView[], scope: VouchScope): string {
  if (scope === "handover") return "a handover";
  if (scope === "any") return "any free seat";
  const owner = validators[scope];
  return owner === undefined ? "an additional seat" : `seat ${scope} of ${owner.name}`;
}

/** All that a vouch permits, in sentences. */
export function vouchEffect(table: TableView, own: Seat | null, newcomer: ValidatorView, scope: VouchScope): string {
  if (scope === own) return handOverEffect(table, scope, newcomer);
  const { n, q, params, validators } = table;
  const vouches = `This validator vouches for ${withKey(newcomer)}`;
  if (scope === "handover" || (scope === "any" && !params.awayMs))
    return `${vouches} for a seat that its validator hands to this newcomer. The vouch does not cover the seat of an absent validator.`;
  if (scope === "any")
    return `${vouches} for any seat that is handed to this newcomer, or whose validator is absent for ${(params.awayMs ?? 0) / 1_000} s. That validator then loses its seat permanently.`;
  const owner = validators[scope];
  const approved = `With the approval of ${q} of ${countOf(n, "validator")}`;
  return owner === undefined
    ? `${vouches} for an additional seat. ${approved}, ${describeSize(n + 1)}.`
    : `${vouches} for seat ${scope} only. ${approved}, ${withKey(owner)} loses that seat permanently.`;
}

/** All that a handover does, in sentences. @param successor null for a removal */
export function handOverEffect(table: TableView, seat: Seat, successor: ValidatorView | null): string {
  const { n, validators } = table;
  const [own, last] = [validators[seat], validators[n - 1]];
  const givesUp = `${own ? withKey(own) : "This validator"} gives up seat ${seat} permanently`;
  if (successor !== null) return `${givesUp}, to ${withKey(successor)} and to no other newcomer.`;
  const moves = last === undefined || last === own ? "" : ` ${last.name} moves to seat ${seat}.`;
  return `${givesUp}. The seat is removed, and ${describeSize(n - 1)}.${moves}`;
}

export const describeSize = (n: number): string =>
  `the table has ${countOf(n, "seat")}, needs ${quorum(n)} for a quorum, and tolerates ${countOf(faultyMax(n), "faulty validator")}`;

/** Whether the validators of a table can change. */
export const canChange = (table: TableView | null): boolean => table?.params.awayMs !== undefined;
