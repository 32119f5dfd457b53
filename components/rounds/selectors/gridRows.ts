/** The rows of the Rounds grid: each validator, and since when it has not voted. */

import { lastVoteOf, missedSince, stoppedSince } from "@/lib/page/selectors/roundsGrid";
import {
  LINK_TEXTS,
  type SeatSummary,
  type ServerPresence,
  seatSummaries,
  takesPart,
} from "@/lib/trace/selectors/seatSummary";
import type { View } from "@/lib/trace/view";

interface Control {
  readonly seat: number;
  readonly isPaused: boolean;
}

export interface GridRow extends Pick<SeatSummary, "seat" | "name" | "signingKey" | "head"> {
  /** "paused since #12", "offline", "you", or empty. */
  readonly note: string;
  readonly isSelf: boolean;
  readonly isStopped: boolean;
  readonly isPaused: boolean;
  /** True if this tab hears the validator, or the server does and no round has shown otherwise. */
  readonly isFollowing: boolean;
  /** The height from which its row has a gap, if that is known. */
  readonly since: number | null;
  readonly lastVote: number | null;
  /** What its button acts on. The top bar has the button of this tab's own seat. */
  readonly control: Control | null;
}

/**
 * @param live the newest view, to which `pausable` refers: seats may have changed hands since `view`
 * @param ranAt the last height at which this page saw each validator unpaused, by signing key. A quorum does not need
 * every vote, so a pause may have begun long after the last vote that this tab has counted.
 */
export function gridRows(
  view: View,
  live: View,
  presence: ServerPresence,
  pausable: readonly Control[],
  ranAt: ReadonlyMap<string, number> = new Map(),
): readonly GridRow[] {
  return seatSummaries(view, presence).map(({ seat, name, signingKey, head, link, isPractice }) => {
    const control = pausable.find((it) => live.table?.validators[it.seat]?.signingKey === signingKey) ?? null;
    const isSelf = link === "self";
    const isPaused = control?.isPaused === true || (isSelf && view.mode.type === "paused");
    const isStopped = isPaused || link === "suspect" || link === "away";
    const ran = isPaused ? ranAt.get(signingKey) : undefined;
    const sinceIn = isSelf ? ownHeight : ran === undefined ? missedSince : stoppedSince;
    const unseen = isStopped ? sinceIn(control?.isPaused ? live : view, signingKey) : null;
    const since = ran === undefined || ran > live.height ? unseen : Math.max(ran, unseen ?? 0);
    const usual = isPractice ? "practice" : "";
    const state = isPaused ? "paused" : link === "linked" || link === "present" ? usual : LINK_TEXTS[link];
    const lastVote = lastVoteOf(view, seat);
    // Only the start of a pause is known. Another validator may have closed its tab later, or vote behind a broken link.
    const note = isPaused && since !== null ? `${state} since #${since}` : state;
    const isFollowing = !isStopped && takesPart(link, view);
    const status = { isSelf, isStopped, isPaused, isFollowing };
    return { seat, name, signingKey, head, note, ...status, since, lastVote, control: isSelf ? null : control };
  });
}

/** A paused validator stays at its height. Its last counted vote may be older, because votes after a quorum are not counted. */
const ownHeight = ({ height, behindBy }: View): number | null => (behindBy > 0 ? null : height);
