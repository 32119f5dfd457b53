/** Opens closed validators again: each in its quarter, in a window where its window stood, or in a tab. */

import { localMemory } from "@/lib/page/state/browser/storages";
import { quarterHost } from "@/lib/page/state/four/quarter";
import { identityOf } from "@/lib/page/state/joining/invite";
import { returnToLive } from "@/lib/page/state/liveActions";
import { placeFeatures } from "@/lib/page/state/neighbours/windowPlaces";
import type { Tab } from "@/lib/page/state/tab";

/** Unless the user allows pop-ups, a browser opens only the first tab. @param queries see `ClosedSeat` */
export function reopen(tab: Pick<Tab, "session" | "player">, queries: readonly string[]): void {
  const [state, host] = [tab.session.store.getState(), quarterHost()];
  returnToLive(tab);
  for (const query of queries) {
    if (host?.hasSeat(query)) {
      host.reopen(query);
      continue;
    }
    // With an opener, the new tab would inherit this tab's session storage, and with it this tab's seat.
    const features = ["noopener", ...placeFeatures(localMemory(), query, window)];
    window.open(`/r/${state.roomCode}?${query}#${identityOf(state) ?? ""}`, "_blank", features.join(","));
  }
}
