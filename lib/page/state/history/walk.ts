/** Holds the view on one round, and steps through its explanation. Each step displays the moment that its text describes. */
import { createStore, type StoreApi } from "zustand/vanilla";
import { whyFailed } from "@/lib/page/selectors/whyFailed";
import type { History } from "@/lib/trace/history";
import type { RoundPlace } from "./looks";
import type { Player } from "./player";

/** `height` and `round` name the round that the displayed step shows. */
export interface Held extends RoundPlace {
  readonly steps: readonly { readonly text: string; readonly seq: number | null }[];
  readonly at: number;
}

export interface Walk {
  readonly store: StoreApi<{ readonly held: Held | null }>;
  /** Does nothing if this tab has not recorded the round. */
  hold(height: number, round: number): void;
  step(step: 1 | -1): void;
  live(): void;
}

export function createWalk(history: History, player: Player): Walk {
  const store: Walk["store"] = createStore(() => ({ held: null as Held | null }));
  function show(held: Held): void {
    const seq = held.steps.slice(0, held.at + 1).findLast((it) => it.seq !== null)?.seq;
    if (seq != null) void player.seek(seq);
    store.setState({ held });
  }
  player.store.subscribe(() => store.setState({ held: null }));
  return {
    store,
    hold(height, round) {
      const from = history.marks().find((it) => it.height === height && it.round === round)?.seq;
      if (from === undefined) return;
      const until = history.marks().find((it) => it.height > height)?.seq ?? history.range().last;
      const events = Array.from({ length: until - from + 1 }, (_, at) => history.eventAt(from + at) ?? []).flat();
      const why = whyFailed(events, height, round, history.stateAt(from)?.table ?? null);
      show({ height, round, at: 0, steps: why?.steps ?? [{ text: "The round began.", seq: from }] });
    },
    step(step) {
      const { held } = store.getState();
      if (held?.steps[held.at + step] !== undefined) show({ ...held, at: held.at + step });
    },
    live: player.live,
  };
}
