/** Opens the tabs of closed validators. */
import { identityOf } from "@/lib/page/state/joining/invite";
import type { TabState } from "@/lib/validator/session/state";

/** Unless the user allows pop-ups, a browser opens only the first tab. @param queries see `ClosedSeat` */
export function reopen(state: TabState, queries: readonly string[]): void {
  // With an opener, the new tab would inherit this tab's session storage, and with it this tab's seat.
  for (const query of queries)
    window.open(`/r/${state.roomCode}?${query}#${identityOf(state) ?? ""}`, "_blank", "noopener");
}
