import { expect, test } from "vitest";
import { noticesOf } from "@/lib/page/state/notices/notices";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import { initialState } from "@/lib/validator/session/state";
import { createTabStore } from "@/lib/validator/session/store";
import { watchAlone } from "./aloneWatch";
import { createDisplayedView } from "./displayedView";

/** A page that has rejoined its table, with a manual clock. */
function page(steps: Parameters<typeof viewOf>[0]) {
  const begun = viewOf(steps);
  const store = createTabStore({
    ...initialState("7QK4MZ2X", "Ada", null),
    online: true,
    view: { ...begun, beganAt: STARTED_MS },
  });
  let nowMs = STARTED_MS;
  let timers: { readonly at: number; readonly run: () => void }[] = [];
  const clock = {
    dateMs: () => nowMs,
    after(delayMs: number, run: () => void) {
      const timer = { at: nowMs + delayMs, run };
      timers.push(timer);
      return () => {
        timers = timers.filter((it) => it !== timer);
      };
    },
  };
  const displayed = createDisplayedView(store, clock);
  const stop = watchAlone(store, clock);
  return {
    kinds: () => noticesOf(store.getState()).map(({ kind }) => kind),
    drawnAt: () => displayed.store.getState().view.at - STARTED_MS,
    stop,
    timers: () => timers.length,
    pass(ms: number) {
      for (const untilMs = nowMs + ms; nowMs < untilMs; nowMs += 1_000) {
        const due = timers.filter(({ at }) => at <= nowMs);
        timers = timers.filter((timer) => !due.includes(timer));
        for (const { run } of due) run();
      }
    },
  };
}

test("a tab that rejoins a table without peers shows the no-quorum notice, although no event arrives", () => {
  const { kinds, drawnAt, pass, stop, timers } = page([entered()]);
  expect(kinds()).toEqual([]);
  pass(12_000);
  expect(kinds()).toEqual(["no-quorum"]);
  expect(drawnAt()).toBeGreaterThanOrEqual(5_000);
  stop();
  expect(timers()).toBe(0);
});

test("while a tab has peers, the displayed time does not advance without events", () => {
  const { drawnAt, pass } = page([peerUp(1), entered()]);
  const before = drawnAt();
  pass(12_000);
  expect(drawnAt()).toBe(before);
});
