/**
 * The view that the page draws: the newest one, at most ten times a second and only while the page is visible, or one
 * that is held. Holding a view affects only the page; the validator goes on. (`session.pause` pauses the validator.)
 * Updates are batched because a small redraw costs about as much as a large one.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import { racingIntervalMs } from "@/lib/page/selectors/hurry";
import { type Attendance, votingOf } from "@/lib/page/selectors/quorum";
import { RENDER_INTERVAL_MS, UPDATE_INTERVAL_MS, untilRenderMs } from "@/lib/page/selectors/renderInterval";
import { ALWAYS_VISIBLE, type Visibility } from "@/lib/page/state/browser/visibility";
import { lingerMs } from "@/lib/trace/selectors/shownRound";
import type { View } from "@/lib/trace/view";
import type { TabStore } from "@/lib/validator/session/store";
import { isEqual } from "./sharing";

export interface DisplayedState {
  readonly view: View;
  /** True: this view is held, and `behind` events have happened since. */
  readonly held: boolean;
  readonly behind: number;
  /** True: the finished round is shown in place of the current one (lib/trace/selectors/shownRound.ts). */
  readonly lingers: boolean;
}

/** A render that starts more than this after its due time means that the page is overloaded. */
const LATE_MS = 10;
/** After this many punctual renders in a row, the page no longer counts as overloaded. */
const ON_TIME_AGAIN = 4;
/**
 * While the page is overloaded or the table races, the view renders only in the frames of time-driven updates. This leaves
 * more CPU to the validators.
 */
function untilSharedMs(nowMs: number, drawnMs: number, intervalMs: number): number {
  const waitMs = untilRenderMs(nowMs, intervalMs);
  return nowMs + waitMs - drawnMs < RENDER_INTERVAL_MS / 2 ? waitMs + intervalMs : waitMs;
}

export interface DisplayedView {
  readonly store: StoreApi<DisplayedState>;
  /**
   * Calls `run` just before each render, so that other updates can share the frame. Returns a function that
   * unsubscribes.
   */
  beforeDraw(run: () => void): () => void;
  /**
   * Freezes the display on `view`, by default the newest one.
   * @param atMs the displayed time, if later than the view's time
   * @param mayLinger true: a finished round lingers as it did live. Default: the view's own round is shown.
   */
  hold(view?: View, atMs?: number, mayLinger?: boolean): void;
  /** Returns to the newest view. */
  release(): void;
  /** The displayed time, milliseconds since the Unix epoch: now, or that of the held view. */
  nowMs(): number;
  /** The speed of that clock: 1 when live, 0 while a view is held, or the speed of a sandbox. */
  pace(): number;
  /** True while renders are late because the page is overloaded. */
  isBusy(): boolean;
  /** The time between two renders while blocks come faster than a visitor reads; otherwise, and for a held view, undefined. */
  racingMs(): number | undefined;
  close(): void;
}

export interface DisplayClock {
  dateMs(): number;
  after(delayMs: number, run: () => void): () => void;
  /** The speed of the clock. Default: 1. */
  pace?(): number;
}

/**
 * @param untilDrawnMs how long to delay an update that arrives at the given time, to batch it with others. Default: no
 * delay.
 */
export function createDisplayedView(
  tab: TabStore,
  clock: DisplayClock,
  visibility: Visibility = ALWAYS_VISIBLE,
  untilDrawnMs: (nowMs: number) => number = () => 0,
): DisplayedView {
  const store = createStore<DisplayedState>(() => liveState(tab.getState().view));
  let cancelLinger: (() => void) | undefined;
  let cancel: (() => void) | null = null;
  let drawnMs = Number.NEGATIVE_INFINITY;
  let heldAtMs = 0;
  /** Between two renders of a racing table the time stands still, or the displayed round would seem to miss its deadline. */
  let stillAtMs: number | null = null;
  let onTime = ON_TIME_AGAIN;
  const besides = new Set<() => void>();
  const isBusy = (): boolean => onTime < ON_TIME_AGAIN;
  const racingMs = () => (store.getState().held ? undefined : racingMsOf(tab.getState().view, clock, isBusy()));

  function draw(): void {
    [cancel, stillAtMs] = [null, null];
    for (const run of besides) run();
    drawnMs = clock.dateMs();
    const { view: newest } = tab.getState();
    const { view, held } = store.getState();
    if (held) return store.setState({ behind: Math.max(0, newest.seq - view.seq) });
    const next = withUpdates(view, tab.getState());
    const lingers = linger(next);
    if (next !== view || lingers !== store.getState().lingers) store.setState({ view: next, lingers });
  }

  /** Whether the finished round lingers. No event marks the end of that, so a timer asks for the render. */
  function linger(view: View): boolean {
    cancelLinger?.();
    const leftMs = lingerMs(view, clock.dateMs(), (clock.pace?.() ?? 1) >= 1);
    cancelLinger = afterDisplayedMs(clock, leftMs, schedule);
    return leftMs > 0;
  }

  function drawNow(): void {
    cancel?.();
    draw();
  }

  const stop = tab.subscribe(({ view }, { view: before }) => {
    if (isPauseToggled(view, before) && racingMs() !== undefined && visibility.isVisible()) drawNow();
    else if (view !== before) schedule();
  });

  function schedule(): void {
    if (cancel !== null || !visibility.isVisible()) return;
    // In a sandbox time can go backwards, so the last render may appear to be far in the future.
    const nowMs = clock.dateMs();
    const restMs = untilDrawnMs(nowMs);
    const dueMs = Math.min(UPDATE_INTERVAL_MS, drawnMs + UPDATE_INTERVAL_MS - nowMs);
    if (racingMs() !== undefined) stillAtMs = nowMs;
    const everyMs = racingMs() ?? (isBusy() ? RENDER_INTERVAL_MS : 0);
    const waitMs = everyMs ? restMs + untilSharedMs(nowMs + restMs, drawnMs, everyMs) : Math.max(restMs, dueMs);
    if (waitMs <= 0) draw();
    else cancel = clock.after(waitMs, () => drawDue(nowMs + waitMs));
  }

  function drawDue(dueMs: number): void {
    // The clock of a sandbox may run faster than its timers.
    const isLate = (clock.pace?.() ?? 1) === 1 && clock.dateMs() - dueMs > LATE_MS;
    onTime = isLate ? 0 : onTime + 1;
    draw();
  }

  const stopVisibility = visibility.onVisible(drawNow);

  return {
    store,
    beforeDraw(run) {
      besides.add(run);
      return () => besides.delete(run);
    },
    hold(view, atMs, mayLinger = false) {
      const held = view ?? tab.getState().view;
      heldAtMs = atMs ?? held.at;
      const lingers = mayLinger && lingerMs(held, heldAtMs, !store.getState().held) > 0;
      store.setState({ view: held, lingers, held: true, behind: Math.max(0, tab.getState().view.seq - held.seq) });
    },
    release() {
      const { view } = tab.getState();
      store.setState(liveState(view, linger(view)));
    },
    nowMs: () => (store.getState().held ? heldAtMs : (stillAtMs ?? clock.dateMs())),
    pace: () => (store.getState().held ? 0 : (clock.pace?.() ?? 1)),
    isBusy,
    racingMs,
    close() {
      stop();
      stopVisibility();
      cancelLinger?.();
      cancel?.();
    },
  };
}

/** Sets no timer if the time is over, or if the clock stands still. */
function afterDisplayedMs(clock: DisplayClock, leftMs: number, run: () => void): (() => void) | undefined {
  const pace = clock.pace?.() ?? 1;
  return leftMs > 0 && pace > 0 ? clock.after(Math.max(UPDATE_INTERVAL_MS, leftMs / pace), run) : undefined;
}

const liveState = (view: View, lingers = false): DisplayedState => ({ view, held: false, behind: 0, lingers });

/** A sandbox has its own pace, and no validators that need the CPU. */
const racingMsOf = (view: View, clock: DisplayClock, isBusy: boolean): number | undefined =>
  clock.pace === undefined ? racingIntervalMs(view, clock.dateMs(), isBusy) : undefined;

const isPauseToggled = (view: View, before: View): boolean =>
  (view.mode.type === "paused") !== (before.mode.type === "paused");

/** Whether a seat shows as connecting or offline depends only on time. The display of that may lag by this much. */
const TIME_SHOWN_MS = 4_000;

/**
 * Returns the newest view. If it differs only in the last event's number and slightly in its time, returns the
 * displayed view instead, which avoids a render. The voters must be the same, because notices count them in the newest view.
 */
function withUpdates(displayed: View, known: Attendance): View {
  const { view: newest } = known;
  const { seq, at } = displayed;
  if (newest.at - at >= TIME_SHOWN_MS || !isEqual(displayed, { ...newest, seq, at })) return newest;
  return isEqual(votingOf({ ...known, view: displayed }), votingOf(known)) ? displayed : newest;
}
