import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { currentRound } from "@/lib/trace/phase";
import { entered, viewOf } from "@/lib/trace/testing/samples";
import { createTabStore } from "@/lib/validator/session/store";
import { createPayments } from "./payments";

test("while demo payments are on, one payment is submitted per block, even after a rejection", () => {
  const view = viewOf([]);
  const store = createTabStore({ ...initialPageState("7QK4MZ2X", "Ada", null), view });
  const texts: string[] = [];
  const timers = new Map<() => void, number>();
  async function refuse(payload: Uint8Array): Promise<void> {
    texts.push(new TextDecoder().decode(payload));
    throw new Error("paused");
  }
  function after(delayMs: number, run: () => void) {
    timers.set(run, delayMs);
    return () => void timers.delete(run);
  }
  const payments = createPayments(store, refuse, { after, dateMs: () => 0 });
  function reach(height: number): void {
    store.setState({ view: { ...view, tip: { ...view.tip, height } } });
    for (const run of timers.keys()) run();
    timers.clear();
  }
  reach(1);
  payments.set(true);
  expect([...timers.values()]).toEqual([0.8 * present(view.table?.params, "parameters").idleMs]);
  for (const height of [1, 1, 2, 2]) reach(height);
  payments.set(false);
  reach(3);
  expect(texts).toEqual(["Ben pays Cai 8", "Cai pays Dee 15"]);
});

test("a page that learns of a round late still pays before the empty block is due", () => {
  const view = viewOf([entered()]);
  const store = createTabStore({ ...initialPageState("7QK4MZ2X", "Ada", null), view });
  const delays: number[] = [];
  function after(delayMs: number) {
    delays.push(delayMs);
    return () => undefined;
  }
  const dateMs = () => present(currentRound(view), "a round").enteredAt + 300;
  createPayments(store, async () => undefined, { after, dateMs }).set(true);
  expect(delays).toEqual([0.8 * present(view.table?.params, "parameters").idleMs - 300]);
});
