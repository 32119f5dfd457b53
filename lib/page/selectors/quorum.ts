/** The validators that are voting, and whether the table has a quorum, as far as this tab can tell. */
import { currentRound, hasLeft, hasOnlyOldNews, hasTimedOut, presentUnknown } from "@/lib/trace/phase";
import {
  isShort,
  linkOf,
  onlineOf,
  type SeatLink,
  type ServerPresence,
  takesPart,
} from "@/lib/trace/selectors/seatSummary";
import type { View } from "@/lib/trace/view";

export interface Attendance extends ServerPresence {
  readonly view: View;
  /** Practice validators of this page that are still starting. */
  readonly returning?: number;
}

export const linksOf = (known: Attendance): readonly SeatLink[] =>
  (known.view.table?.validators ?? []).map((_, seat) => linkOf(known.view, seat, known));

export interface Voting {
  /** The seats that vote, as far as this tab can tell. */
  readonly seats: readonly number[];
  readonly n: number;
  readonly need: number;
  /** Null if the number is exact. A tab may lack links. */
  readonly bound: "at least" | null;
  readonly quorum: ReturnType<typeof quorumOf>;
  /** Present while this tab has only old news of the others. The page shows this state of the tab instead of a count. */
  readonly uncounted?: string;
}

export function votingOf(known: Attendance): Voting {
  const { view } = known;
  const links = linksOf(known);
  const seats = links.flatMap((link, seat) => (takesPart(link, view) ? [seat] : []));
  const mayBeMore = links.some((link) => link === "linking" || (link === "unknown" && view.seat === null));
  return {
    seats,
    n: links.length,
    need: view.table?.q ?? 0,
    bound: mayBeMore ? "at least" : null,
    quorum: quorumOf(known),
    ...(hasOnlyOldNews(view) && { uncounted: hasLeft(view) ? "Left" : (STILL_TEXTS[view.mode.type] ?? "Catching up") }),
  };
}

const STILL_TEXTS: Readonly<Partial<Record<View["mode"]["type"], string>>> = {
  paused: "Paused",
  halted: "Halted",
  stopped: "Stopped",
};

/** "2 of 4 voting, 3 needed". */
export const describeVoting = ({ seats, n, need, bound, uncounted }: Voting): string =>
  uncounted ?? `${bound === null ? "" : `${bound} `}${seats.length} of ${n} voting, ${need} needed`;

/** "2 of 4", for a narrow bar. */
export const votingShare = ({ seats, n, bound, uncounted }: Voting): string =>
  uncounted === undefined ? `${bound === null ? "" : "≥"}${seats.length} of ${n}` : "";

/** `unknown` while the tab is loading, catching up or standing still, and while validators only seem silent. */
export function quorumOf(known: Attendance): "present" | "unknown" | "missing" {
  const { view, returning = 0 } = known;
  if (hasOnlyOldNews(view)) return "unknown";
  const q = view.table?.q ?? Number.POSITIVE_INFINITY;
  const links = linksOf(known);
  if (onlineOf(links, view) >= q) return "present";
  // This tab's own seat is always here, but does not always vote.
  const needed = links.includes("self") && !takesPart("self", view) ? q + 1 : q;
  if (view.table === null || returning > 0 || !isShort(links, needed)) return "unknown";
  // A busy tab reads its peers' messages late. Their silence counts only when it has cost a round.
  const isPaused = (seat: number) => known.controlled?.some((it) => it.seat === seat && it.isPaused) === true;
  const ifHeard = links.map((link, seat) => (link === "suspect" && !isPaused(seat) ? "linked" : link));
  if (isShort(ifHeard, needed)) return "missing";
  const round = currentRound(view);
  return round !== undefined && presentUnknown(view) !== "connecting" && hasTimedOut(view, round)
    ? "missing"
    : "unknown";
}
