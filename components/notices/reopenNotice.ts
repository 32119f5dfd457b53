/** The notice of a table whose quorum lacks only validators that this browser can reopen. */

import { linksOf, quorumOf } from "@/lib/page/selectors/quorum";
import type { Notice } from "@/lib/page/state/notices/notice";
import type { PageState } from "@/lib/page/state/pageSession";
import { atStart } from "@/lib/trace/selectors/names";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import { isHere } from "@/lib/trace/selectors/seatSummary";

export function reopenNotice(state: PageState): Notice | null {
  const { view, closed } = state;
  const tabs = tabsToReopen(state).length;
  if (tabs === 0) return null;
  const names = atStart(formatList(closed.map(({ seat }) => seatName(view, seat))));
  const popUps = tabs > 1 ? " Each press opens one tab, unless you allow pop-ups for this site." : "";
  return {
    kind: "no-quorum",
    tone: "warn",
    title: `No quorum: ${tabs} more ${tabs === 1 ? "tab" : "tabs"} needed`,
    text: `${names} ${closed.length === 1 ? "is" : "are"} closed. Nothing is lost: the keys and votes are in this browser.${popUps}`,
    action: "reopen",
    ...(view.seat !== null && { also: "startOver" }),
  };
}

/** The queries of the fewest tabs that restore the quorum. Empty if no tab is needed, or if all of them are too few. */
export function tabsToReopen(state: PageState): readonly string[] {
  const { view, closed, online, returning } = state;
  // A new tab loads its page from the server.
  if (closed.length === 0 || view.table === null || online !== true || returning > 0) return [];
  const others = linksOf(state).filter((_, seat) => !closed.some((it) => it.seat === seat));
  const voting = others.filter((link) => isHere(link) || link === "linking").length;
  const silent = others.filter((link) => link === "suspect").length;
  // Silent validators count if they may only seem silent, or if they have to resume in any case.
  const countsSilent = quorumOf(state) !== "missing" || voting + closed.length < view.table.q;
  let lacking = view.table.q - voting - (countsSilent ? silent : 0);
  const seatsOf = (query: string) => closed.filter((it) => it.query === query).length;
  const needed: string[] = [];
  for (const query of [...new Set(closed.map((it) => it.query))].toSorted((a, b) => seatsOf(b) - seatsOf(a))) {
    if (lacking > 0) needed.push(query);
    lacking -= seatsOf(query);
  }
  return lacking > 0 ? [] : needed;
}
