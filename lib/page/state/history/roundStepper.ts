/** Holds the view on one round, and steps through its explanation. Each step displays the moment that its text describes. */
import { createStore, type StoreApi } from "zustand/vanilla";
import { beforeDraw, type Stage } from "@/lib/page/selectors/roundSteps";
import type { History } from "@/lib/trace/history";
import type { View } from "@/lib/trace/view";
import { type Explained, explainRound, type PaymentReader, readPayment, stepAt } from "./explainRound";
import type { RoundPlace } from "./looks";
import type { Player } from "./player";

/** `height` and `round` name the displayed round. The last step of a failed round displays the one that succeeded. */
export interface Held extends Explained, RoundPlace {
  /** The index of the displayed step. */
  readonly at: number;
  /** True if the steps come from the page around this one (components/four/state/stepper.ts). */
  readonly isLed: boolean;
}

export interface RoundStepperState {
  readonly held: Held | null;
  /** The last requested round, if this tab has no recording of it. */
  readonly missing: RoundPlace | null;
}

export interface RoundStepper {
  readonly store: StoreApi<RoundStepperState>;
  /** @param at the index of the displayed step. Default: 0. */
  hold(height: number, round: number, at?: number): void;
  /** As `hold`, at the step of that stage. False if the history does not have the round. */
  open(of: RoundPlace, stage: Stage): Promise<boolean>;
  /** Displays one of the given steps, which are not extended. */
  follow(explained: Explained, at: number): void;
  /** False if there is no such step. */
  step(step: 1 | -1): boolean;
  live(): void;
  /** Adds the steps that have happened since the round was held. */
  extend(): void;
}

const ADDS_STEPS: ReadonlySet<string | undefined> = new Set(["entered", "drawn", "proposed", "counted", "final"]);

const NOTHING: RoundStepperState = { held: null, missing: null };

/** @param payments without it, the steps name no payment */
export function createRoundStepper(history: History, player: Player, payments?: PaymentReader): RoundStepper {
  const store = createStore(() => NOTHING);
  /** Request counter, used to discard a late response from the archive. */
  let asked = 0;
  /** The last event that the held steps cover. */
  let readSeq = 0;

  function show(explained: Explained, at: number, isLed = false): boolean {
    const step = explained.steps[at];
    if (step === undefined) return false;
    const { height } = explained.of;
    store.setState({ held: { ...explained, height, round: step.round, at, isLed }, missing: null });
    void player.seek(step.seq, { atMs: step.atMs, trim: (view) => viewAtStep(view, height, step.stage) });
    return true;
  }

  /** False if the history does not have the round. */
  async function read(of: RoundPlace, at: number | Stage = 0): Promise<boolean> {
    const ask = ++asked;
    readSeq = history.range().last;
    const explained = await explainRound(history, of, payments ? await readPayment(history, of, payments) : null);
    if (ask !== asked) return explained !== null;
    const { held } = store.getState();
    if (explained !== null && show(explained, held?.of === of ? held.at : indexOf(explained, at))) return true;
    if (held !== null) player.live();
    store.setState({ missing: of });
    return false;
  }

  // Any other move of the view ends the walk.
  player.store.subscribe(({ mode, seq }) => {
    const { held } = store.getState();
    if (mode === "held" && seq === held?.steps[held.at]?.seq) return;
    asked++;
    store.setState(NOTHING, true);
  });
  return {
    store,
    hold: (height, round, at) => void read({ height, round }, at),
    open: ({ height, round }, stage) => read({ height, round }, stage),
    follow(explained, at) {
      asked++;
      show(explained, at, true);
    },
    step(step) {
      const { held } = store.getState();
      return held !== null && show(held, held.at + step);
    },
    live: player.live,
    extend() {
      const { held } = store.getState();
      if (!held?.isOpen || held.isLed) return;
      for (; readSeq < history.range().last; readSeq++)
        if (ADDS_STEPS.has(history.eventAt(readSeq + 1)?.type)) return void read(held.of);
    },
  };
}

const indexOf = (explained: Explained, at: number | Stage): number =>
  typeof at === "number" ? Math.min(at, explained.steps.length - 1) : stepAt(explained, at);

/** A step shows its round, even if the validator read that round from old messages. */
export const viewAtStep = (view: View, height: number, stage: Stage): View => ({
  ...(stage === "begin" ? beforeDraw(view, height) : view),
  catchUp: undefined,
});
