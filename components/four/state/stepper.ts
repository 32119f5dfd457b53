/** The one clock of the four quarters: holds all of them on a round, and moves them through its steps. */
import { createStore, type StoreApi } from "zustand/vanilla";
import type { Timers } from "@/lib/page/state/browser/timers";
import { isEqual } from "@/lib/page/state/display/sharing";
import type { Guest, Shown } from "@/lib/page/state/four/quarter";
import { explainTogether, type Together } from "@/lib/page/state/history/explainTogether";
import type { RoundPlace } from "@/lib/page/state/history/looks";

export interface HeldTogether extends Together {
  /** The index of the displayed step. */
  readonly at: number;
}

export interface Stepper {
  /** Null while the quarters are live. */
  readonly store: StoreApi<HeldTogether | null>;
  /** Holds the newest round that a quarter can explain. @param isCut true if links have just been cut */
  freeze(isCut?: boolean): void;
  hold(of: RoundPlace, at?: number): void;
  step(step: 1 | -1): void;
  live(): void;
  /** The recording of that quarter is gone. */
  forget(index: number): void;
}

/** Interval at which a held round is read again until its block is final. */
const READ_MS = 500;

type Recorder = Pick<Guest, "recording" | "newestRound">;

/** @param guests null for a quarter without a frame */
export function createStepper(guests: () => readonly (Recorder | null)[], { after }: Timers): Stepper {
  const store = createStore<HeldTogether | null>(() => null);
  /** Request counter, used to discard a read that a later press has overtaken. */
  let asked = 0;
  let cancel = (): void => undefined;

  function stop(): number {
    cancel();
    return ++asked;
  }

  /** @param given undefined keeps the displayed step, and its payment */
  async function read(of: RoundPlace, given?: number): Promise<void> {
    const ask = stop();
    const recordings = guests().map((guest) => guest?.recording ?? null);
    // A copy holds no object of a frame, which would keep a closed frame in memory.
    const named = given === undefined ? (store.getState()?.explained.payment ?? null) : null;
    const together = structuredClone(await explainTogether(recordings, of, named));
    if (ask !== asked) return;
    if (together === null) return store.setState(null, true);
    const at = Math.min(given ?? store.getState()?.at ?? 0, together.moments.length - 1);
    if (!isEqual({ ...together, at }, store.getState())) store.setState({ ...together, at }, true);
    if (!together.isSettled) cancel = after(READ_MS, () => void read(of));
  }

  return {
    store,
    freeze(isCut = false) {
      const rounds = guests().flatMap((guest) => guest?.newestRound(isCut) ?? []);
      const [newest] = rounds.toSorted((a, b) => b.height - a.height || b.round - a.round);
      if (newest !== undefined) void read(newest, 0);
    },
    hold: (of, at = 0) => void read(of, at),
    step(step) {
      const held = store.getState();
      if (held?.moments[held.at + step] !== undefined) store.setState({ ...held, at: held.at + step }, true);
    },
    live() {
      stop();
      store.setState(null, true);
    },
    forget(index) {
      const held = store.getState();
      if (held !== null) store.setState({ ...held, moments: held.moments.map((it) => it.with(index, null)) }, true);
    },
  };
}

/** The held round as one quarter displays it; null if that quarter has no recording of the displayed step. */
export function stepOf(held: HeldTogether | null, index: number): Shown["step"] {
  if (!held?.moments[held.at]?.[index]) return null;
  const steps = held.explained.steps.map((step, at) => ({ ...step, ...held.moments[at]?.[index] }));
  return { explained: { ...held.explained, steps }, at: held.at };
}
