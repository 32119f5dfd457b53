/**
 * Warnings that are shown before the page closes or its validator leaves: what would be lost, and what happens to the
 * table.
 */

import { removalRefusal } from "@/components/amendments/motions";
import { countOf } from "@/lib/base/format";
import type { PageState } from "@/lib/page/state/pageSession";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { logLevel } from "@/lib/protocol/chain/logCapacity";
import { hasOnlyOldNews } from "@/lib/trace/phase";
import { linkOf, onlineOf, takesPart } from "@/lib/trace/selectors/seatSummary";
import { canShrink, handOverEffect, successorsOf, withKey } from "@/lib/trace/texts/seatChoices";
import type { View } from "@/lib/trace/view";

/** Null if closing the page loses nothing. */
export const lossOf = ({ view, left }: Pick<PageState, "view" | "left">): string | null =>
  left ? null : pendingLoss(view);

/**
 * P19: an accepted transaction is stored only on this disk. Null if none is pending, or if the log is full and they can
 * no longer become final.
 */
export function pendingLoss({ table, pool, final }: View): string | null {
  if (table === null || pool.own === 0 || logLevel(table, final) === "closed") return null;
  const [them, they] = pool.own === 1 ? ["it", "it"] : ["them", "they"];
  return `${countOf(pool.own, "transaction that this tab accepted is", "transactions that this tab accepted are")} not final yet. Only this browser has stored ${them}, so ${they} can be lost unless you return to the table in this browser.`;
}

export function describeLeave(state: Pick<PageState, "view" | "members" | "online">): string {
  const { view } = state;
  if (view.table === null) return "This tab leaves the lobby and closes its links. The table can start without it.";
  if (view.seat === null)
    return `This tab stops following the table and closes its links. ${pendingLoss(view) ?? ""}`.trim();
  const { n, q } = view.table;
  const links = Array.from({ length: n }, (_, seat) => linkOf(view, seat, state));
  const others = onlineOf(links, view) - (links.some((link) => link === "self" && takesPart(link, view)) ? 1 : 0);
  const forecast =
    others >= q
      ? "Enough validators remain for the table to continue."
      : `${countOf(others, "other is", "others are")} online and ${countOf(q, "is", "are")} needed, so the table stalls until a validator returns.`;
  const then = hasOnlyOldNews(view) ? "" : ` ${forecast}`;
  return `This validator stops voting and closes its links.${then} Your seat stays yours in this browser. ${pendingLoss(view) ?? ""}`.trim();
}

/** P31: true from the request to give up the seat until it takes effect, expires or is withdrawn. */
export const isHandingOver = ({ view: { seat, agenda }, left }: Pick<PageState, "view" | "left">): boolean =>
  !left &&
  seat !== null &&
  agenda.requests.some(
    ({ request }) => request.type === "leave" || (request.type === "vouch" && request.scope === seat),
  );

/** One way to give up the seat permanently. */
export interface HandOverChoice {
  /** Null for a removal of the seat. */
  readonly successor: PublicKey | null;
  readonly label: string;
  readonly effect: string;
}

/** One choice for each possible successor, and one for a removal if the table can do without the seat. */
export function handOverChoices(view: View): readonly HandOverChoice[] {
  const { table, seat } = view;
  if (table?.params.awayMs === undefined || seat === null) return [];
  // A newcomer that renews its request moves to the end of the view's list, but a button must not move under the pointer.
  const successors = successorsOf(view).toSorted((a, b) => (a.signingKey < b.signingKey ? -1 : 1));
  return [...successors, ...(canShrink(table) && removalRefusal(table) === null ? [null] : [])].map((successor) => ({
    successor: successor?.signingKey ?? null,
    label:
      successor === null
        ? "Leave for good and remove the seat"
        : `Leave for good and hand over to ${withKey(successor)}`,
    effect: handOverEffect(table, seat, successor),
  }));
}
