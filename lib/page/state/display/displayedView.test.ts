import { describe, expect, test } from "vitest";
import { UPDATE_INTERVAL_MS, untilUpdateMs } from "@/lib/page/selectors/renderInterval";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { blockAt } from "@/lib/trace/testing/fixtures";
import { entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { View } from "@/lib/trace/view";
import { createTabStore } from "@/lib/validator/session/store";
import { createDisplayedView } from "./displayedView";

/** A tab that receives reports from its worker, with a manual clock. */
function stage(gather?: (nowMs: number) => number) {
  const visibility = visibilityOfTest();
  const tab = createTabStore(initialPageState("7QK4MZ2X", "Ada", null));
  const timers: { at: number; run: () => void }[] = [];
  let now = 1_000;
  const clock = {
    dateMs: () => now,
    after(delayMs: number, run: () => void) {
      const timer = { at: now + delayMs, run };
      timers.push(timer);
      return () => void timers.splice(timers.indexOf(timer), 1);
    },
  };
  return {
    displayed: createDisplayedView(tab, clock, visibility, gather),
    see: visibility.see,
    timers,
    tab,
    report: (seq: number, waiting = seq) =>
      tab.setState({
        view: { ...tab.getState().view, seq, at: now, pool: { waiting, own: 0, shown: [] } } satisfies View,
      }),
    pass(ms: number) {
      now += ms;
      for (const timer of timers.filter(({ at }) => at <= now)) {
        timers.splice(timers.indexOf(timer), 1);
        timer.run();
      }
    },
  };
}

/** A page that is visible until the test hides it. */
function visibilityOfTest() {
  let seen = true;
  const runs = new Set<() => void>();
  return {
    isVisible: () => seen,
    onVisible(run: () => void) {
      runs.add(run);
      return () => runs.delete(run);
    },
    see(next: boolean) {
      seen = next;
      if (seen) for (const run of runs) run();
    },
  };
}

describe("the displayed view", () => {
  test("keeps showing a finished round during the pause between rounds, unless the user jumps to another time", () => {
    const { displayed, tab, pass } = stage();
    const lingers = () => displayed.store.getState().lingers;
    const steps = [entered(), entered(1, "nullified")];
    pass(STARTED_MS - 1_000);
    tab.setState({ view: viewOf([...steps, entered(2, "nullified")]) });
    displayed.hold(viewOf(steps), STARTED_MS + 500, true);
    expect(lingers()).toBe(true);
    displayed.hold(viewOf(steps), STARTED_MS + 500);
    expect(lingers()).toBe(false);
    displayed.release();
    expect(lingers()).toBe(true);
    pass(1_500);
    expect(lingers()).toBe(false);
  });

  test("does not update while the tab is hidden, and catches up as soon as the tab is visible", () => {
    const { displayed, report, pass, see, timers } = stage();
    report(1);
    pass(UPDATE_INTERVAL_MS);
    see(false);
    let draws = 0;
    displayed.store.subscribe(() => draws++);
    for (let seq = 2; seq <= 50; seq++) {
      report(seq);
      pass(UPDATE_INTERVAL_MS);
    }
    expect({ draws, timers: timers.length }).toEqual({ draws: 0, timers: 0 });
    expect(displayed.store.getState().view.seq).toBe(1);
    see(true);
    expect(displayed.store.getState().view.seq).toBe(50);
    report(51);
    pass(UPDATE_INTERVAL_MS);
    expect(displayed.store.getState().view.seq).toBe(51);
  });

  test("follows the newest state, at most ten times a second", () => {
    const { displayed, report, pass } = stage();
    let draws = 0;
    displayed.store.subscribe(() => draws++);
    for (let seq = 1; seq <= 100; seq++) {
      report(seq);
      pass(10);
    }
    expect(draws).toBeLessThanOrEqual(1_000 / UPDATE_INTERVAL_MS + 1);
    pass(UPDATE_INTERVAL_MS);
    expect(displayed.store.getState().view.seq).toBe(100);
  });

  test("updates less often while renders are late, and recovers afterwards", () => {
    const { displayed, report, pass } = stage();
    let draws = 0;
    displayed.store.subscribe(() => draws++);
    const drawnIn = (stepMs: number): number => {
      draws = 0;
      for (let passedMs = 0; passedMs < 4_000; passedMs += stepMs) {
        report(displayed.store.getState().view.seq + 1);
        pass(stepMs);
      }
      return draws;
    };
    const [quick, busy] = [drawnIn(10), drawnIn(130)];
    expect(quick).toBeGreaterThan(35);
    expect(busy).toBeLessThan(12);
    expect(displayed.isBusy()).toBe(true);
    drawnIn(10);
    expect(drawnIn(10)).toBeGreaterThan(35);
    expect(displayed.isBusy()).toBe(false);
  });

  test("batches changes that arrive close together into one render", () => {
    const { displayed, report, pass } = stage(untilUpdateMs);
    const drawn: number[] = [];
    displayed.store.subscribe(({ view }) => drawn.push(view.seq));
    for (let seq = 1; seq <= 6; seq++) {
      report(seq);
      pass(10);
    }
    expect(drawn, "the first of them waits").toEqual([]);
    pass(UPDATE_INTERVAL_MS);
    expect(drawn).toEqual([6]);
  });

  test("still updates after the clock is set back", () => {
    const { displayed, report, pass } = stage();
    report(1);
    pass(-60_000);
    report(2);
    pass(UPDATE_INTERVAL_MS);
    expect(displayed.store.getState().view.seq).toBe(2);
  });

  test("keeps its object identity when an event changes nothing visible", () => {
    const { displayed, report, pass } = stage();
    report(1, 7);
    const { view } = displayed.store.getState();
    pass(UPDATE_INTERVAL_MS);
    report(2, 7);
    pass(UPDATE_INTERVAL_MS);
    expect(displayed.store.getState().view).toBe(view);
    displayed.hold();
    expect(displayed.store.getState().view.seq, "a held view is of now").toBe(2);
  });

  test("keeps its state and time while frozen, and counts the new events", () => {
    const { displayed, report, pass } = stage();
    report(5);
    displayed.hold();
    pass(500);
    report(219);
    pass(UPDATE_INTERVAL_MS);
    expect(displayed.store.getState()).toMatchObject({ held: true, behind: 214, view: { seq: 5 } });
    expect(displayed.nowMs()).toBe(1_000);
    displayed.release();
    expect(displayed.store.getState()).toMatchObject({ held: false, behind: 0, view: { seq: 219 } });
    expect(displayed.nowMs()).toBe(1_600);
  });

  test("can be frozen at a past state", () => {
    const { displayed, report, pass } = stage();
    report(5);
    const past = displayed.store.getState().view;
    pass(UPDATE_INTERVAL_MS);
    report(9);
    displayed.hold(past);
    expect(displayed.store.getState()).toMatchObject({ behind: 4, view: { seq: 5 } });
  });

  test("cancels its timers and stops updating when closed", () => {
    const { displayed, report, timers } = stage();
    report(1);
    report(2);
    displayed.close();
    report(3);
    expect(timers).toEqual([]);
    expect(displayed.store.getState().view.seq).toBe(1);
  });
});

test("at a high block rate the page renders once a second, but shows a pause immediately", () => {
  const { tab, displayed, pass } = stage();
  const shown = () => displayed.store.getState().view;
  const blocks = Array.from({ length: 8 }, (_, i) => ({ ...blockAt(i + 1), finalAtMs: 1_100 }));
  tab.setState({ view: { ...shown(), blocks } });
  pass(999);
  expect([shown().blocks, displayed.nowMs()]).toEqual([[], 1_000]);
  pass(1);
  expect(displayed.nowMs()).toBe(2_000);
  expect(shown().blocks).toEqual(blocks);
  tab.setState({ view: { ...shown(), mode: { type: "paused" } as View["mode"] } });
  expect(shown().mode.type).toBe("paused");
});

test("a view in which only time has passed is displayed if it has other voters", () => {
  const { displayed, tab, pass } = stage();
  const first = viewOf([...[1, 2, 3].map(peerUp), entered(), { type: "pass", ms: 6_000 }]);
  const shownMs = [0, 500, 2_000].map((ms) => {
    tab.setState({ view: { ...first, at: first.at + ms } });
    pass(1_000);
    return displayed.store.getState().view.at - first.at;
  });
  expect(shownMs).toEqual([0, 0, 2_000]);
});
