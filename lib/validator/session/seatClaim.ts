/**
 * P26: peers link only with the newest session that claims a seat. This file reports another session with the same key (a
 * rival), and decides when a validator that does not vote withdraws its claim, so that the rival gets the links.
 */
import type { Mode } from "@/lib/trace/trace";
import type { TabLinks } from "./links";
import type { TabStore } from "./store";
import { userErrorOf } from "./userError";

export interface SeatClaim {
  /** True while the session's presence must name no key. */
  isReleased(): boolean;
  stop(): void;
}

const RIVAL =
  "another process is running with this validator's key, and peers link only with the one that started last: stop the copy";

/** @param announce sends a new presence */
export function followSeatClaim(store: TabStore, links: Pick<TabLinks, "onRival">, announce: () => void): SeatClaim {
  let hasRival = false;
  let isReleased = false;
  function review(mustAnnounce: boolean): void {
    const { mode } = store.getState().view;
    const wasReleased = isReleased;
    // A pause hides the validator's mode.
    if (mode.type !== "paused") isReleased = releases(mode, hasRival);
    if (mustAnnounce || isReleased !== wasReleased) announce();
  }
  const stops = [
    store.subscribe(({ view }, before) => {
      if (view.mode !== before.view.mode) review(false);
    }),
    links.onRival(() => {
      const isNews = !hasRival;
      hasRival = true;
      store.setState({ trouble: userErrorOf("replaced", RIVAL) });
      // The rival cannot tell this session from one that has ended, until it sees a newer presence.
      review(isNews);
    }),
  ];
  return {
    isReleased: () => isReleased,
    stop() {
      for (const stop of stops) stop();
    },
  };
}

/** Without a rival, a validator that has lost memory needs its links for a revival (P43), and a halted one for its proof (P24). */
function releases(mode: Mode, hasRival: boolean): boolean {
  if (mode.type === "observing") return mode.why === "another-signer" || (hasRival && mode.why === "memory-lost");
  return hasRival && (mode.type === "halted" || mode.type === "stopped");
}
