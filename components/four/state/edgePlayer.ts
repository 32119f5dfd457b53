/**
 * Plays an edge case in one of the four quarters. The edge case watches the table through that quarter's validator, so another
 * quarter takes over if that validator is paused or unloaded.
 */
import type { StoreApi } from "zustand/vanilla";
import type { Guest } from "@/lib/page/state/four/quarter";
import { EDGE_BUTTONS } from "@/lib/page/state/lab/edgeButtons";
import type { FourState } from "./fourState";

const NO_PLAYER = "It needs a quorum, and a running validator in this window.";

/** Returns a function that starts an edge case, or with null cancels it. */
export function createEdgePlayer(
  store: StoreApi<FourState>,
  guests: ReadonlyMap<number, Guest>,
): (id: string | null) => void {
  function end(id: string, why: string): void {
    const label = EDGE_BUTTONS.find((it) => it.id === id)?.label ?? id;
    store.setState({ edgeError: `“${label}” has ended early. ${why}` });
  }

  function start(id: string, keepsPauses: boolean): void {
    const guest = guests.get(store.getState().quarters.findIndex(({ report }) => report?.obstacle === null));
    const refusal = guest === undefined ? NO_PLAYER : guest.play(id, keepsPauses);
    if (refusal !== null) end(id, refusal);
  }

  async function takeOver(id: string, paused: Guest | undefined): Promise<void> {
    paused?.play(null);
    // Cancelling heals every fault, and must not reach the faults of the next quarter.
    await paused?.split(null).catch(() => undefined);
    start(id, true);
  }

  store.subscribe((now, before) => {
    for (const [index, { report }] of now.quarters.entries()) {
      const last = before.quarters[index]?.report;
      if (report === last) continue;
      if (report?.playing && !last?.playing) store.setState({ edgeError: null });
      if (!last?.playing?.isPending || last.isPaused) continue;
      const { id } = last.playing;
      if (report === null || report.isPaused) void takeOver(id, report === null ? undefined : guests.get(index));
      else if (report.whyEnded !== null) end(id, `Reason: ${report.whyEnded}.`);
    }
  });

  return (id) => {
    store.setState({ edgeError: null });
    for (const guest of guests.values()) guest.play(null);
    if (id !== null) start(id, false);
  };
}
