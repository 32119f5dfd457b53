import { expect, test, vi } from "vitest";
import { UPDATE_INTERVAL_MS } from "@/lib/page/selectors/renderInterval";
import { createDisplayedView } from "@/lib/page/state/display/displayedView";
import { txId } from "@/lib/trace/testing/samples";
import type { TraceEvent } from "@/lib/trace/trace";
import { createChain } from "@/lib/validator/session/testing/sealingSession";
import { followOwn, WAITING_MAX } from "./followOwn";
import { createSubmissions } from "./submissions";

const pooled = (number: number): TraceEvent => ({
  type: "tx",
  id: txId(number),
  status: { type: "pooled", own: true },
  seq: number,
  at: number,
  causeSeq: null,
});

/** A page that receives reports from its worker, and renders when the test says so. */
function stage() {
  let isVisible = true;
  let draw = (): void => {};
  let show = (): void => {};
  const onVisible = (run: () => void) => {
    show = run;
    return () => {};
  };
  const visibility = { isVisible: () => isVisible, onVisible };
  const { session } = createChain();
  const { store } = session;
  const clock = {
    dateMs: () => 1_000,
    after(_delayMs: number, run: () => void) {
      draw = run;
      return () => {};
    },
  };
  const displayed = createDisplayedView(store, clock, visibility, () => UPDATE_INTERVAL_MS);
  const listeners: ((events: readonly TraceEvent[]) => void)[] = [];
  const onEvents = (listener: (typeof listeners)[number]) => {
    listeners.push(listener);
    return () => {};
  };
  const submissions = createSubmissions();
  followOwn({ ...session, onEvents }, displayed, submissions, visibility);
  let changes = 0;
  submissions.store.subscribe(() => changes++);
  return {
    changes: () => changes,
    take: vi.spyOn(submissions, "take"),
    known: () => submissions.store.getState().map(({ id, doneAt }) => [id, doneAt]),
    hide() {
      isVisible = false;
    },
    show: () => show(),
    type: (number: number) => submissions.add(txId(number), "pay ada", 0, 0),
    draw: () => draw(),
    report(number: number, times = 1) {
      const { id, status, at } = pooled(number) as Extract<TraceEvent, { type: "tx" }>;
      const { view } = store.getState();
      const transactions = [...view.transactions, { id, status, at, finalAt: null }];
      store.setState({ view: { ...view, seq: number, transactions } });
      for (const listener of listeners) listener(Array(times).fill(pooled(number)));
    },
  };
}

test("updates of local transactions are batched until the next render, and keep their timestamps", () => {
  const page = stage();
  for (let number = 1; number <= 20; number++) page.report(number);
  expect(page.changes()).toBe(0);
  page.draw();
  expect(page.changes()).toBeLessThanOrEqual(2);
  expect(page.known()).toHaveLength(20);
  expect(page.known()[0]).toEqual([txId(20), { stored: 20 }]);
});

test("a hidden page defers updates of programmatic transactions until shown, and keeps their times", () => {
  const page = stage();
  page.hide();
  page.report(1);
  expect(page.changes()).toBe(0);
  page.show();
  expect(page.known()).toEqual([[txId(1), { stored: 1 }]]);
});

test("a hidden page updates immediately while a transaction that the user typed is pending", () => {
  const page = stage();
  page.type(1);
  page.hide();
  page.report(2);
  expect(page.known()[0]).toEqual([txId(2), { stored: 2 }]);
});

test("a hidden page buffers a bounded number of transaction events", () => {
  const page = stage();
  page.hide();
  page.report(1, WAITING_MAX + 1);
  page.report(2);
  page.report(3, WAITING_MAX - 1);
  expect(page.changes()).toBe(0);
  page.show();
  expect(page.take.mock.calls.map(([events]) => [events.length, events[0]])).toEqual([[WAITING_MAX, pooled(2)]]);
  expect(page.known()).toContainEqual([txId(1), { stored: 1 }]);
});
