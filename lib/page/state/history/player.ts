/**
 * Time travel: which moment of the history is displayed. `live` follows the newest, `held` displays one moment,
 * `playing` moves on from it at its own speed. The validator is not affected.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import type { DisplayClock, DisplayedView } from "@/lib/page/state/display/displayedView";
import type { History } from "@/lib/trace/history";
import { nextMark } from "@/lib/trace/roundMarks";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

export interface PlayerState {
  readonly mode: "live" | "held" | "playing";
  /** The event after which the view is held; null while it is live. */
  readonly seq: number | null;
  readonly speed: Speed;
}

export const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 4, 16] as const;
export type Speed = (typeof SPEEDS)[number];

/** How a moment is displayed. */
interface Shown {
  /** The displayed time, if later than the event. */
  readonly atMs?: number;
  readonly mayLinger?: boolean;
  /** Leaves out parts of the view. */
  readonly trim?: (view: View) => View;
}

export interface Player {
  readonly store: StoreApi<PlayerState>;
  /** Holds the view after that event, or the nearest one. False if there is none. */
  seek(seq: number, shown?: Shown): Promise<boolean>;
  live(): void;
  /** Freezes a live or playing view, or resumes playback from a held one. */
  toggle(): void;
  stepEvent(step: 1 | -1): void;
  stepRound(step: 1 | -1): void;
  /** Moves to the next or previous failed round. */
  stepFailure(step: 1 | -1): void;
  setSpeed(speed: Speed): void;
  close(): void;
}

/** Interval between two views during playback. */
const FRAME_MS = 50;
/** Longer pauses between events are shortened. */
const SILENCE_MAX_MS = 3_000;
/** Periodic events that say nothing about the protocol; steps skip them. */
const isPeriodic = ({ type }: TraceEvent): boolean => type === "links" || type === "pool";

export function createPlayer(
  history: History,
  displayed: DisplayedView,
  clock: DisplayClock,
  hasLive: boolean,
): Player {
  const store = createStore<PlayerState>(() => ({ mode: "live", seq: null, speed: 1 }));
  const reel = createReel(history, displayed, clock, store, live);
  const here = (): number => store.getState().seq ?? history.range().last;

  function go(seq: number | undefined): void {
    reel.stop();
    if (seq !== undefined) void reel.show(seq, "held");
  }

  function live(): void {
    if (!hasLive) return go(history.range().last);
    reel.stop();
    displayed.release();
    store.setState({ mode: "live", seq: null });
  }

  function stepEvent(step: 1 | -1): void {
    let seq = here() + step;
    for (let event = history.eventAt(seq); event !== undefined && isPeriodic(event); event = history.eventAt(seq))
      seq += step;
    go(seq);
  }

  return {
    store,
    seek(seq, shown) {
      reel.stop();
      const { first, last } = history.range();
      return seq < first - 1 || seq > last ? Promise.resolve(false) : reel.show(seq, "held", shown);
    },
    live,
    toggle() {
      if (store.getState().mode === "held") return reel.play();
      const { view, lingers } = displayed.store.getState();
      reel.stop();
      // Freezing keeps a finished round on the ring.
      void reel.show(view.seq, "held", { atMs: view.at, mayLinger: lingers });
    },
    stepEvent,
    stepRound: (step) => go(nextMark(history.marks(), here(), step)?.seq),
    stepFailure: (step) => go(nextMark(history.marks(), here(), step, ({ afterFailure }) => afterFailure)?.seq),
    setSpeed(speed) {
      const wasPlaying = store.getState().mode === "playing";
      reel.stop();
      store.setState({ speed });
      if (wasPlaying) reel.play();
    },
    close: reel.stop,
  };
}

/** The event at which a recording opens: the first round, after the lobby. */
export const startOf = (history: History): number => history.marks()[0]?.seq ?? history.range().first;

interface Reel {
  /** Holds the view after that event, or the nearest one. */
  show(seq: number, mode: "held" | "playing", shown?: Shown): Promise<boolean>;
  play(): void;
  stop(): void;
}

/** Plays the history back, one view after another. */
function createReel(
  history: History,
  displayed: DisplayedView,
  clock: DisplayClock,
  store: Player["store"],
  onEnd: () => void,
): Reel {
  let stopTimer: (() => void) | null = null;
  /** Request counter, used to discard a late response from the archive. */
  let asked = 0;

  async function show(seq: number, mode: "held" | "playing", { atMs, mayLinger, trim }: Shown = {}): Promise<boolean> {
    const wanted = Math.min(Math.max(seq, history.opening()), history.range().last);
    const ask = ++asked;
    const view = history.stateAt(wanted) ?? (await history.load(wanted));
    if (view === null || ask !== asked) return false;
    displayed.hold(trim?.(view) ?? view, atMs, mayLinger ?? mode === "playing");
    store.setState({ mode, seq: wanted });
    return true;
  }

  function play(): void {
    const { seq, speed } = store.getState();
    if (seq === null) return;
    store.setState({ mode: "playing" });
    const from = displayed.nowMs();
    const startedMs = clock.dateMs();
    stopTimer = clock.after(FRAME_MS, () => void playOn(seq, from + (clock.dateMs() - startedMs) * speed));
  }

  async function playOn(seq: number, untilMs: number): Promise<void> {
    const next = lastBefore(history, seq, untilMs);
    if (next >= history.range().last) return onEnd();
    const ask = asked;
    // The loaded segment may end here.
    const isThere = history.eventAt(next + 1) !== undefined || (await history.load(next + 1)) !== null;
    if (ask !== asked) return;
    if (!isThere) return store.setState({ mode: "held" });
    const following = history.eventAt(next + 1)?.at ?? untilMs;
    const atMs = following - untilMs > SILENCE_MAX_MS ? following - SILENCE_MAX_MS / 2 : untilMs;
    if (await show(next, "playing", { atMs })) play();
  }

  return {
    show,
    play,
    stop() {
      asked++;
      stopTimer?.();
      stopTimer = null;
    },
  };
}

/** The last event, from `seq` on, that happened no later than `untilMs`. */
function lastBefore(history: History, seq: number, untilMs: number): number {
  let at = seq;
  for (let event = history.eventAt(at + 1); event !== undefined && event.at <= untilMs; event = history.eventAt(at + 1))
    at++;
  return at;
}
