/** The notice of a table without a quorum: which validators are missing, and how the others can go on. */

import { describeVoting, linksOf, quorumOf, votingOf } from "@/lib/page/selectors/quorum";
import type { Notice } from "@/lib/page/state/notices/notice";
import type { PageState } from "@/lib/page/state/pageSession";
import { isAtStandstill } from "@/lib/trace/phase";
import { atStart, nameParts } from "@/lib/trace/selectors/names";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import { isHere, isShort, type SeatLink } from "@/lib/trace/selectors/seatSummary";
import { describeRelayError } from "@/lib/trace/texts/userError";
import type { View } from "@/lib/trace/view";
import { reopenNotice } from "./reopenNotice";

/** For the parameters, see `noticesOf`. */
export function quorumNotice(state: PageState, inSandbox: boolean, paused: readonly number[]): Notice | null {
  const { view, left, hasFreshLoss } = state;
  const { table } = view;
  const known = { ...state, controlled: paused.map((seat) => ({ seat, isPaused: true })) };
  const links = linksOf(known);
  if (table === null || left || isAtStandstill(view)) return null;
  const reopening = reopenNotice(state);
  if (reopening !== null && paused.length === 0) return reopening;
  // If only this tab's own vote is missing, the notice of its mode says why.
  if (quorumOf(known) !== "missing" || !isShort(links, table.q)) return null;
  const title = `${describeVoting(votingOf(known))}: the table waits`;
  const resumed = links.map((link, seat) => (paused.includes(seat) ? "linked" : link));
  if (paused.length > 0 && !isShort(resumed, table.q)) {
    const names = `${formatList(paused.map((seat) => seatName(view, seat)))} ${paused.length === 1 ? "is" : "are"}`;
    return {
      kind: "no-quorum",
      tone: "warn",
      title,
      text: `${atStart(names)} paused. ${WAITING_TEXT}`,
      action: "resumeAll",
    };
  }
  if (reopening !== null) return reopening;
  if (state.isServerJustBack && state.online === true)
    return { kind: "no-quorum", tone: "warn", title, text: `${BACK_TEXT} ${WAITING_TEXT}`, action: "links" };
  const named = (wanted: SeatLink) => links.flatMap((link, seat) => (link === wanted ? [seatName(view, seat)] : []));
  const [unlinked, silent] = [named("reported"), named("suspect")];
  const mayStartOver = !inSandbox && view.seat !== null && state.online === true;
  const ways = (other: "links" | "share") =>
    mayStartOver ? ({ action: "startOver", also: other } as const) : { action: other };
  if (unlinked.length > 0)
    return {
      kind: "partitioned",
      tone: "fault",
      title: `No connection to ${formatList(unlinked)}: ${links.filter(isHere).length} of ${table.n} connected, ${table.q} needed`,
      text: `${describeUnlinked(state)}${mayStartOver ? ` ${OVER_TEXT}` : ""}`,
      // A phone that has just been unlocked lacks links for a moment, and shows only the first button.
      ...(mayStartOver && hasFreshLoss ? { action: "links", also: "startOver" } : ways("links")),
    };
  const isGuest = !inSandbox && view.seat === null;
  const text = [
    silent.length > 0 &&
      (inSandbox
        ? `No votes arrive from ${formatList(silent)}.`
        : `${formatList(silent)} ${silent.length === 1 ? "is" : "are"} connected but not voting: paused, asleep or gone.`),
    inSandbox ? SANDBOX_TEXT : describeReturn(view, links),
    isGuest ? INVITED_TEXT : WAITING_TEXT,
    mayStartOver && OVER_TEXT,
  ];
  return {
    kind: "no-quorum",
    tone: "warn",
    title,
    text: text.filter(Boolean).join(" "),
    // A link leads nowhere without the server.
    ...(inSandbox || state.online !== true ? { action: "none" } : ways("share")),
    ...(isGuest && { also: "home" }),
  };
}

function describeUnlinked({ relayUse: { error }, hasFreshLoss }: PageState): string {
  if (error === null) return hasFreshLoss ? LOSS_TEXT : LISTED_TEXT;
  return `${describeRelayError(error)}${hasFreshLoss ? " Or their tabs may be closed." : ""}`;
}

const BACK_TEXT = "The server responds again, and links through it return within half a minute.";
const LOSS_TEXT = "Their tabs may be closed, or their network may be down. This tab keeps retrying.";
const LISTED_TEXT =
  "The server still lists them, and this tab keeps trying to connect, directly and through the server.";
const WAITING_TEXT = "Nothing is lost: transactions stay in the mempool until there is a quorum again.";
const SANDBOX_TEXT = "The other validators return when their faults are healed and the clock runs.";
const INVITED_TEXT = "If a validator starts over with a new table, the invitation appears here.";
const OVER_TEXT = "If the validators do not return, start over with a new table, where the chain starts again.";

/** The remaining validators cannot decide without a quorum, because the absent ones may still be running elsewhere (P31). */
function describeReturn(view: View, links: readonly SeatLink[]): string {
  const absent = links.flatMap((link, seat) => (link === "away" ? [seat] : []));
  if (absent.length === 0) return "";
  const hasPractice = absent.some((seat) => nameParts(view.table?.validators[seat]?.name ?? "").isPractice);
  const names = formatList(absent.map((seat) => seatName(view, seat)));
  const how = `Opening this link restores a seat in a browser that still has its keys${hasPractice ? ", with the practice validators of its page" : ""}.`;
  return `${names} ${absent.length === 1 ? "has" : "have"} left. ${how}`;
}
