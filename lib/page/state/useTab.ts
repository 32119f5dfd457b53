"use client";
/**
 * Hooks through which components read their table's state. They use context and selectors, so that a component renders
 * only when its part of the state changes.
 */

import {
  createContext,
  createElement,
  type ReactNode,
  useContext,
  useEffect,
  useRef,
  useState,
  useSyncExternalStore,
} from "react";
import { useStore } from "zustand";
import { createStore } from "zustand/vanilla";
import { present } from "@/lib/base/assert";
import { untilUpdateMs } from "@/lib/page/selectors/renderInterval";
import { pageTimers } from "@/lib/page/state/browser/timers";
import type { DisplayedState } from "@/lib/page/state/display/displayedView";
import { shared } from "@/lib/page/state/display/sharing";
import type { PlayerState } from "@/lib/page/state/history/player";
import type { LabState } from "@/lib/page/state/lab/lab";
import type { LoadState } from "@/lib/page/state/transactions/load";
import { ownTransactions } from "@/lib/page/state/transactions/ownTransactions";
import type { Submission } from "@/lib/page/state/transactions/submissions";
import { type Phase, phaseOf } from "@/lib/trace/phase";
import type { Proof } from "@/lib/trace/proof";
import { nextChangeMs } from "@/lib/trace/selectors/rounds";
import { type SeatSummary, seatSummaries } from "@/lib/trace/selectors/seatSummary";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { PageParts } from "./extension";
import { withLiveActions } from "./liveActions";
import type { PageState } from "./pageSession";
import type { Replay, Tab } from "./tab";

const Context = createContext<Tab | null>(null);

export function TabProvider({ value, children }: { readonly value: Tab; readonly children: ReactNode }) {
  return createElement(Context, { value: withLiveActions(value) }, children);
}

export const useTab = (): Tab => present(useContext(Context), "a component of a table inside its page");

/** True inside the page of a trace or a moment, which displays what another tab has recorded. */
export const useIsRecording = (): boolean => useContext(Context)?.replay !== undefined;

/** The tab's state besides the view. A selector may return a new object of unchanged parts. */
export const useTabState = <T>(selector: (state: PageState) => T): T =>
  useStore(useTab().session.store, useShared(selector));

/** The displayed view, live or held, at most ten times a second. */
export const useView = <T>(selector: (view: View) => T): T =>
  useStore(
    useTab().displayed.store,
    useShared(({ view }: DisplayedState) => selector(view)),
  );

/**
 * The newest view, whichever moment is displayed: actions affect the validator as it is now. Components that draw the
 * table use `useView`.
 */
export const useLiveView = <T>(selector: (view: View) => T): T => useTabState(({ view }) => selector(view));

export const useDisplayed = <T>(selector: (displayed: DisplayedState) => T): T =>
  useStore(useTab().displayed.store, useShared(selector));

/**
 * A selector whose result keeps its identity while it is equal. React may call it several times for one state; each
 * state is read once.
 */
export function useShared<S, T>(selector: (state: S) => T): (state: S) => T {
  const last = useRef<{ readonly value: T } | null>(null);
  let read: { readonly state: S; readonly value: T } | null = null;
  return (state) => {
    if (read !== null && Object.is(read.state, state)) return read.value;
    const next = selector(state);
    const value = last.current === null ? next : shared(last.current.value, next);
    last.current = { value };
    read = { state, value };
    return value;
  };
}

/** The whole displayed view, for components that draw most of it. */
export const useWholeView = (): View => useView((view) => view);

/**
 * The summaries of all seats, in seat order, or a part of each. A summary is a new object only if something about that
 * seat has changed.
 */
export function useSeatSummaries(): readonly SeatSummary[];
export function useSeatSummaries<T>(part: (summary: SeatSummary) => T): readonly T[];
export function useSeatSummaries<T>(part?: (summary: SeatSummary) => T): readonly (SeatSummary | T)[] {
  const serverPresence = useTabState(({ members, online, relayUse }) => ({ members, online, relayUse }));
  return useView((view) => {
    const summaries = seatSummaries(view, serverPresence);
    return part === undefined ? summaries : summaries.map(part);
  });
}

export const useLoad = (): LoadState => useStore(useTab().load.store);

export const useSubmissions = (): readonly Submission[] => useStore(useTab().submissions.store);

/** Own transactions, newest first, at the displayed moment. */
export function useOwnTransactions(): readonly Submission[] {
  const noticed = useSubmissions();
  // While live, the page's own list is complete: it gets new submissions immediately, and holds more than the validator
  // tracks.
  return useDisplayed((displayed) => (displayed.held ? ownTransactions(displayed, noticed) : null)) ?? noticed;
}

export function useTraceLog(): readonly TraceEvent[] {
  const { log } = useTab();
  return useSyncExternalStore(log.subscribe, log.events, noEvents);
}

/**
 * Number of the session that the trace belongs to. A component must discard state that it kept from another session.
 */
export function useActiveSession(): number {
  const { log } = useTab();
  return useSyncExternalStore(log.subscribe, log.session, firstSession);
}

const NO_PARTS = createStore<readonly PageParts[]>(() => []);

/** What the extensions add to the page at present: one entry for each extension. */
export const useParts = (): readonly PageParts[] => useStore(useTab().parts ?? NO_PARTS);

/** The state of the lab. */
export const useLab = <T>(selector: (state: LabState) => T): T => useStore(useTab().lab.store, useShared(selector));

/** The state of the player. */
export const usePlayer = <T>(selector: (state: PlayerState) => T): T =>
  useStore(useTab().player.store, useShared(selector));

/** Number of the newest event, updated twice a second; 0 before the first. */
export function useLastSeq(): number {
  const { log } = useTab();
  return useSyncExternalStore(log.subscribe, () => log.events().at(-1)?.seq ?? 0, noSeq);
}

/** The verification of a recording. */
export const useProof = ({ proof }: Replay): Proof => useStore(proof);

const noSeq = (): number => 0;
const firstSession = (): number => 0;
const NO_EVENTS: readonly TraceEvent[] = [];
const noEvents = (): readonly TraceEvent[] => NO_EVENTS;

/** The phase of the displayed view. It updates on events, and when the passing of time changes the phase. */
export function usePhase(): Phase {
  const { displayed } = useTab();
  const held = useDisplayed((state) => state.held);
  const [, look] = useState(0);
  const entered = useView((view) => nextChangeMs(view, 0));
  useEffect(() => {
    // Each timer triggers a render, which schedules the next timer.
    const inMs = held || entered === null ? null : nextChangeMs(displayed.store.getState().view, displayed.nowMs());
    if (inMs === null) return;
    // Waits for the updates that usually arrive at this time, to render once for both.
    return pageTimers.after(inMs + untilUpdateMs(Date.now() + inMs), () => look((count) => count + 1));
  });
  return useView((view) => phaseOf(view, displayed.nowMs()));
}
