/** Holds the view on one round, and steps through its explanation. Each step displays the moment that its text describes. */
import { createStore, type StoreApi } from "zustand/vanilla";
import { type RoundSteps, roundSteps } from "@/lib/page/selectors/roundSteps";
import type { History } from "@/lib/trace/history";
import type { TraceEvent } from "@/lib/trace/trace";
import type { RoundPlace } from "./looks";
import type { Player } from "./player";

interface Explained extends RoundSteps {
  /** The round that is explained. */
  readonly of: RoundPlace;
  /** True until its height is decided: more steps will follow. */
  readonly isOpen: boolean;
}

/** `height` and `round` name the displayed round. The last step of a failed round displays the one that succeeded. */
export interface Held extends Explained, RoundPlace {
  /** The index of the displayed step. */
  readonly at: number;
}

export interface WalkState {
  readonly held: Held | null;
  /** The last requested round, if this tab has no recording of it. */
  readonly missing: RoundPlace | null;
}

export interface Walk {
  readonly store: StoreApi<WalkState>;
  hold(height: number, round: number): void;
  /** False if there is no such step. */
  step(step: 1 | -1): boolean;
  live(): void;
  /** Adds the steps that have happened since the round was held. */
  extend(): void;
}

const NOTHING: WalkState = { held: null, missing: null };

export function createWalk(history: History, player: Player): Walk {
  const store = createStore(() => NOTHING);
  /** Request counter, used to discard a late response from the archive. */
  let asked = 0;
  let marks = history.marks();

  function show(explained: Explained, at: number): boolean {
    const step = explained.steps[at];
    if (step === undefined) return false;
    store.setState({ held: { ...explained, height: explained.of.height, round: step.round, at }, missing: null });
    void player.seek(step.seq, step.atMs);
    return true;
  }

  async function read(of: RoundPlace): Promise<void> {
    const ask = ++asked;
    marks = history.marks();
    const explained = await explain(history, of);
    if (ask !== asked) return;
    const { held } = store.getState();
    if (explained !== null && show(explained, held?.of === of ? held.at : 0)) return;
    if (held !== null) player.live();
    store.setState({ missing: of });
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
    hold: (height, round) => void read({ height, round }),
    step(step) {
      const { held } = store.getState();
      return held !== null && show(held, held.at + step);
    },
    live: player.live,
    extend() {
      const { held } = store.getState();
      if (held?.isOpen && marks !== history.marks()) void read(held.of);
    },
  };
}

async function explain(history: History, of: RoundPlace): Promise<Explained | null> {
  const marks = history.marks();
  const at = marks.findLastIndex(({ height, round }) => height === of.height && round === of.round);
  const lastAt = marks.findLastIndex(({ height }) => height === of.height);
  const from = marks[at]?.seq;
  if (from === undefined) return null;
  const newest = history.range().last;
  const endOf = (mark: number): number => (marks[mark + 1]?.seq ?? newest + 1) - 1;
  const events = await eventsBetween(history, from, endOf(at));
  const [last, view] = [await history.load(endOf(lastAt)), await history.load(endOf(at))];
  if (events === null || view === null || last === null) return null;
  return {
    ...roundSteps({ events, view, hasFailed: at < lastAt }, last),
    of,
    isOpen: lastAt === marks.length - 1,
  };
}

/** Both ends are inclusive. Null if some events are gone. */
async function eventsBetween(history: History, from: number, to: number): Promise<TraceEvent[] | null> {
  if (to < from) return [];
  const piece = await history.pieceBefore(to + 1);
  const before = piece && (await eventsBetween(history, from, piece.base.seq));
  return piece && before && [...before, ...piece.events.filter(({ seq }) => seq >= from)];
}
