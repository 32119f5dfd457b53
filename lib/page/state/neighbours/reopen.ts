/** Opens the tabs of closed validators. */
import { returnToLive } from "@/lib/page/state/history/liveActions";
import { identityOf } from "@/lib/page/state/joining/invite";
import type { Tab } from "@/lib/page/state/tab";

/** Unless the user allows pop-ups, a browser opens only the first tab. @param queries see `ClosedSeat` */
export function reopen(tab: Pick<Tab, "session" | "player">, queries: readonly string[]): void {
  const state = tab.session.store.getState();
  returnToLive(tab);
  // With an opener, the new tab would inherit this tab's session storage, and with it this tab's seat.
  for (const query of queries)
    window.open(`/r/${state.roomCode}?${query}#${identityOf(state) ?? ""}`, "_blank", "noopener");
}
