/** The round that Freeze holds. */
import { currentRound, hasTimedOut } from "@/lib/trace/phase";
import { lastFailed } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";

/**
 * A round that cannot end, or else the newest finished round. The steps of a failed round include the round that replaced it, so a
 * height's failed round is preferred. Null before the first round has finished.
 * @param isJustCut true if links have been cut that the view may not show yet
 */
export function newestRound(view: View, isJustCut = false): { readonly height: number; readonly round: number } | null {
  const { height, seat, faults, decided, mode } = view;
  const current = currentRound(view);
  const isCut = faults.some((it) => it.seat === seat && it.fault.type === "cut" && it.fault.seats.length > 1);
  if (current !== undefined && mode.type !== "paused" && (isCut || isJustCut || hasTimedOut(view, current)))
    return { height, round: current.round };
  const [failed, final] = [lastFailed(view), decided.at(-1)];
  if (failed !== null && failed.height >= (final?.height ?? 0)) return { ...failed, round: failed.round.round };
  return final === undefined ? null : { height: final.height, round: final.round };
}
