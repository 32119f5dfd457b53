/** Whether the table has a quorum, as far as this tab can tell. */
import { currentRound, hasTimedOut, presentUnknown } from "@/lib/trace/phase";
import type { View } from "@/lib/trace/view";
import { isShort, linkOf, onlineOf, type SeatLink, type ServerPresence, takesPart } from "./seatSummary";

export interface Attendance extends ServerPresence {
  readonly view: View;
  /** Practice validators of this page that are still starting. */
  readonly returning?: number;
}

export const linksOf = (known: Attendance): readonly SeatLink[] =>
  (known.view.table?.validators ?? []).map((_, seat) => linkOf(known.view, seat, known));

/** `unknown` while the tab is loading, and while validators only seem silent. */
export function quorumOf(known: Attendance): "present" | "unknown" | "missing" {
  const { view, returning = 0 } = known;
  const q = view.table?.q ?? Number.POSITIVE_INFINITY;
  const links = linksOf(known);
  if (onlineOf(links, view) >= q) return "present";
  // This tab's own seat is always here, but does not always vote.
  const needed = links.includes("self") && !takesPart("self", view) ? q + 1 : q;
  if (view.table === null || returning > 0 || !isShort(links, needed)) return "unknown";
  // A busy tab reads its peers' messages late. Their silence counts only when it has cost a round.
  const ifHeard = links.map((link) => (link === "suspect" ? "linked" : link));
  if (isShort(ifHeard, needed)) return "missing";
  const round = currentRound(view);
  return round !== undefined && presentUnknown(view) === null && hasTimedOut(view, round) ? "missing" : "unknown";
}
