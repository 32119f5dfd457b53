/** P40, P41: pending amendments and removals, and the operator's other requests, as the page shows them. */

import { isAmendable } from "@/lib/protocol/chain/features";
import type { Seat } from "@/lib/protocol/chain/ids";
import { SEALED_SEATS_MIN, validateSeatCount } from "@/lib/protocol/chain/params";
import type { Motion } from "@/lib/protocol/chain/standing";
import { changesOf } from "@/lib/trace/amendments";
import type { ParamChange } from "@/lib/trace/paramChanges";
import { lineOf } from "@/lib/trace/selectors/payload";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import { amendmentWarnings } from "@/lib/trace/texts/amendmentWarnings";
import { describeRequest, endingLines, removalEffect } from "@/lib/trace/texts/requestText";
import type { TableView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

export interface MotionCard {
  readonly id: string;
  readonly motion: Motion;
  readonly title: string;
  readonly changes: readonly ParamChange[];
  /** What an operator must know before approving, in sentences. */
  readonly notes: readonly string[];
  readonly seats: readonly Seat[];
  /** "Approved by Ada and Ben: 2 of the 3 needed". */
  readonly tally: string;
  /** Why this validator cannot approve or sign it now. */
  readonly obstacle: string | null;
  /** False if the validator would refuse a plain approval. Other obstacles only delay its signature. */
  readonly mayApprove: boolean;
  /** When this operator's approval ends; null if it has not approved. */
  readonly expiresAtMs: number | null;
}

/** An obstacle may quote a parameter name that a peer has made up. */
const OBSTACLE_CHARS_MAX = 400;

/** In the order of their IDs, so that a button does not move under the pointer when another validator approves. */
export function motionCards(view: View): readonly MotionCard[] {
  const { table, agenda } = view;
  if (table === null) return [];
  return agenda.motions
    .map(({ id, motion, seats, obstacle }): MotionCard => {
      const changes = motion.type === "amend" ? changesOf(table, motion.amendment) : null;
      const error = changes?.ok === false ? changes.error : obstacle;
      const listed = changes?.ok ? changes.value : [];
      const leaver = table.validators.findIndex((it) => motion.type === "remove" && it.signingKey === motion.key);
      const approvers = formatList(seats.map((seat) => seatName(view, seat)));
      return {
        id,
        motion,
        title: motion.type === "amend" ? "Amendment" : `Removal of ${leaver < 0 ? "a key" : seatName(view, leaver)}`,
        changes: listed,
        notes: [...(leaver < 0 ? [] : [removalEffect(table, leaver)]), ...amendmentNotes(view, motion, listed)],
        mayApprove: changes?.ok !== false,
        seats,
        tally: `Approved by ${approvers}: ${seats.length} of the ${table.q} needed`,
        obstacle: error === null ? null : lineOf(error, OBSTACLE_CHARS_MAX),
        expiresAtMs: agenda.requests.find((own) => own.id === id)?.expiresAtMs ?? null,
      };
    })
    .toSorted((a, b) => (a.id < b.id ? -1 : 1));
}

/** The consequences that the old and new values do not show. */
export const amendmentNotes = (
  view: Pick<View, "table" | "past" | "agenda">,
  motion: Motion,
  changes: readonly ParamChange[],
): readonly string[] => [...amendmentWarnings(changes), ...endingLines(view, { type: "motion", motion })];

/** This operator's vouches, handover and revival. */
export const otherRequests = ({ table, agenda }: View) =>
  agenda.requests.flatMap(({ id, request, expiresAtMs }) =>
    table === null || request.type === "motion"
      ? []
      : [{ id, expiresAtMs, words: describeRequest(table, request).replace(/^./, (first) => first.toUpperCase()) }],
  );

/** Why the table cannot be amended, or null. */
export const amendRefusal = ({ params }: TableView): string | null =>
  isAmendable(params) ? null : "The parameters of this table are fixed, because its genesis is older than version 3.";

/** Why no validator can be removed from a table of this size, or null. */
export function removalRefusal({ params, n }: TableView): string | null {
  if (n === 1) return "The only validator cannot be removed.";
  if (validateSeatCount(params, n - 1) === undefined) return null;
  const need = params.sealedMax
    ? `sealed transactions need ${SEALED_SEATS_MIN} seats`
    : "the whitepaper's draw needs 2 seats";
  return `No validator can be removed, because ${need}.`;
}
