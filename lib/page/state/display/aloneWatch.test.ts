import { expect, test } from "vitest";
import { noticesOf } from "@/components/notices/notices";
import { memberOf } from "@/lib/network/signaling/testing/samples";
import type { PageState } from "@/lib/page/state/pageSession";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { keyOf, STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { presentUnknown } from "@/lib/trace/phase";
import { entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { createTabStore } from "@/lib/validator/session/store";
import { watchAlone } from "./aloneWatch";
import { createDisplayedView } from "./displayedView";

/** A page that has rejoined its table, with a manual clock. */
function page(steps: Parameters<typeof viewOf>[0], members: PageState["members"] = []) {
  const begun = viewOf(steps);
  const store = createTabStore({
    ...initialPageState("7QK4MZ2X", "Ada", null),
    online: true,
    members,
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
    unknown: () => presentUnknown(store.getState().view),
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

test.each([
  ["no other validator", "connecting", []],
  ["another validator", "catching up", [{ ...memberOf(1), seatKey: keyOf(1) }]],
])("if the server lists %s, a tab without links is %s after seven seconds", (_, state, members) => {
  const resumed = ["paused", "validating"].map((type) => ({ type: "mode", mode: { type } }) as TraceFact);
  const { unknown, pass } = page([entered(), ...resumed], members);
  pass(7_000);
  expect(unknown()).toBe(state);
  pass(10_000);
  expect(unknown()).toBe("connecting");
});

test("a tab that resumes among silent peers stops catching up, although no event arrives", () => {
  const resumed = ["paused", "validating"].map((type) => ({ type: "mode", mode: { type } }) as TraceFact);
  const { unknown, pass } = page([peerUp(1), entered(), ...resumed]);
  expect(unknown()).toBe("catching up");
  pass(7_000);
  expect(unknown()).toBeNull();
});
