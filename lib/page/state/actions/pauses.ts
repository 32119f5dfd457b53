/** Pauses and resumes any validator that this page controls. In a sandbox and at a devnet, a pause is an injected fault. */

import { useStore } from "zustand";
import { createStore } from "zustand/vanilla";
import { pausedAt } from "@/lib/page/selectors/roundsGrid";
import type { PauseRequest } from "@/lib/page/state/lab/pauseRequests";
import { returnToLive } from "@/lib/page/state/liveActions";
import type { RunSeat } from "@/lib/page/state/neighbours/neighbours";
import type { Tab } from "@/lib/page/state/tab";
import { useDisplayed, useLiveView, useTab } from "@/lib/page/state/useTab";
import { inspect } from "@/lib/validator/session/inspection";

export async function setPaused(tab: Tab, seat: number, isPaused: boolean): Promise<void> {
  const { faults, browser, session } = tab;
  const own = browser?.seated().find((it) => it.seat === seat)?.session;
  returnToLive(tab);
  // P14: in idle mode, the first failed round would take a minute.
  if (isPaused && browser !== undefined) session.exitIdle();
  if (own !== undefined) inspect(own).setPaused(isPaused);
  else if (isPaused) await faults.inject({ type: "pause" }, seat);
  const injected = faults.list().filter((it) => it.seat === seat && it.fault.type === "pause");
  if (!isPaused) await Promise.all(injected.map((fault) => faults.heal(fault)));
}

/** The same for the validator whose view is displayed. */
export function setOwnPaused(tab: Tab, isPaused: boolean): void {
  const { session, browser } = tab;
  const { seat, table } = session.store.getState().view;
  if (browser === undefined || seat === null || table === null) session[isPaused ? "pause" : "resume"]();
  // A fault that has ended meanwhile cannot be healed.
  else setPaused(tab, seat, isPaused).catch(() => undefined);
}

export function resumeAll(tab: Tab): void {
  for (const seat of tab.faults.seats()) setPaused(tab, seat, false).catch(() => undefined);
}

const NO_SEATS = createStore<readonly RunSeat[]>(() => []);

/** The seats that this page can pause, as they are now. */
export function usePausable(): readonly RunSeat[] {
  const { faults, browser } = useTab();
  const running = useStore(browser?.store ?? NO_SEATS);
  return useLiveView(() =>
    faults.seats().map((seat) => ({
      seat,
      isPaused:
        running.some((it) => it.seat === seat && it.isPaused) ||
        faults.list().some((it) => it.seat === seat && it.fault.type === "pause"),
    })),
  );
}

/** The seats that are paused at the displayed moment. */
export function usePausedSeats(): readonly number[] {
  const { store } = useTab().session;
  const paused = usePausable().flatMap(({ seat, isPaused }) => (isPaused ? [seat] : []));
  return useDisplayed(({ view, held }) => (held ? pausedAt(view, store.getState().view, paused) : paused));
}

const NO_REQUEST = createStore<PauseRequest | null>(() => null);

export const usePauseRequest = (): PauseRequest | null =>
  useStore(useTab().pauseRequests?.store ?? NO_REQUEST, (request) => (request?.state === "declined" ? null : request));
