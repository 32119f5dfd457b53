/** What the bar's buttons do with the four quarters: play an edge case, split the table, and freeze. */
import type { StoreApi } from "zustand/vanilla";
import type { Guest } from "@/lib/page/state/four/quarter";
import { FOUR_BUTTONS } from "@/lib/page/state/lab/edgeButtons";
import { SPLIT_PAYMENT_OFFSET } from "@/lib/scenarios/samplePayments";
import type { FourState } from "./fourState";
import type { Samples } from "./samples";
import { halvesOf, isSplit } from "./split";
import type { Stepper } from "./stepper";

export interface BarActions {
  /** Starts an edge case, or with null cancels the one that runs. */
  play(id: string | null): void;
  /** Cuts the links between the upper and the lower quarters, or restores them. */
  split(isSplit: boolean): void;
  /** Cancels an edge case, which would replace the held round. */
  freeze(): void;
  /** A validator that is loaded again has lost its cut, so it gets one if the table is split. */
  rejoinSplit(index: number): void;
}

export function createBarActions(
  store: StoreApi<FourState>,
  guests: ReadonlyMap<number, Guest>,
  stepper: Stepper,
  samples: Samples,
): BarActions {
  /** True from the press of Split until the quarters have reported their cuts. */
  let isSplitting = false;
  store.subscribe((state) => {
    if (isSplit(state)) isSplitting = false;
  });

  const play = createEdgePlayer(store, guests);

  async function split(isOn: boolean): Promise<void> {
    const { quarters } = store.getState();
    const halves = isOn ? halvesOf(store.getState()) : null;
    isSplitting = halves !== null;
    play(null);
    // A paused quarter does not learn of a validator that has returned.
    const running = quarters.findIndex(({ report }) => report?.table && !report.isPaused);
    await (guests.get(running) ?? [...guests.values()][0])?.split(halves);
    if (halves === null || !samples.store.getState()) return;
    for (const half of [0, 1]) {
      const payer = [2 * half, 2 * half + 1].find((index) => quarters[index]?.report?.takesTransactions) ?? -1;
      guests.get(payer)?.pay((quarters[payer]?.report?.height ?? 0) + (half + 1) * SPLIT_PAYMENT_OFFSET);
    }
  }

  /** A fault is refused only if its validator has just left. */
  function refused(): void {
    isSplitting = false;
  }

  return {
    play,
    split: (isOn) => void split(isOn).catch(refused),
    freeze() {
      play(null);
      stepper.freeze(isSplitting);
    },
    rejoinSplit(index) {
      const halves = halvesOf(store.getState());
      if (halves !== null && [...guests.values()].some((guest) => guest.isCutOff(halves)))
        guests.get(index)?.split(halves, true).catch(refused);
    },
  };
}

// Plays an edge case in one of the four quarters. The edge case watches the table through that quarter's validator, so another
// quarter takes over if that validator is paused or unloaded.

const NO_PLAYER = "It needs a quorum, and a running validator in this window.";

/** Returns a function that starts an edge case, or with null cancels it. */
function createEdgePlayer(store: StoreApi<FourState>, guests: ReadonlyMap<number, Guest>): (id: string | null) => void {
  function end(id: string, why: string): void {
    const label = FOUR_BUTTONS.find((it) => it.id === id)?.label ?? id;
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
