import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { testFolder } from "@/lib/files/testing/folders";
import type { View } from "@/lib/trace/view";
import type { Session } from "@/lib/validator/session/session";
import { lineOf } from "./lines";
import { type Vitals, whyNotReady } from "./readiness";
import { DUTIES, executing, vitalsAfter } from "./testing";
import { watchVitals } from "./vitals";

let folder = "";
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance", "Date"] });
  folder = testFolder();
});
afterEach(() => vi.useRealTimers());

function watched(execution: Vitals["execution"] = null) {
  const state: { view: View } = { view: vitalsAfter([]).view };
  const session = { store: { getState: () => state }, node: () => ({ ask: async () => DUTIES }) } as unknown as Session;
  const lines: string[] = [];
  const watch = watchVitals(
    session,
    folder,
    (event) => lines.push(lineOf(event)),
    () => execution,
  );
  return { state, lines, watch, reasons: () => whyNotReady(watch.read()).map(({ reason }) => reason) };
}

test("a validator logs a stalled table once and then its recovery, and a jump of the wall clock does not count as a stall", async () => {
  const { state, lines, reasons } = watched();
  await vi.advanceTimersByTimeAsync(1_000);
  vi.setSystemTime(Date.now() + 3_600_000);
  expect(reasons()).toEqual([]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(reasons()).toEqual(["no-blocks"]);
  state.view = { ...state.view, height: 3, tip: { ...state.view.tip, height: 2 } };
  await vi.advanceTimersByTimeAsync(1_000);
  expect(lines).toEqual(["ready", expect.stringMatching(/^not ready: .* stands at height 1; not voting: /), "ready"]);
});

test("a node that wants to become a validator logs once that it is waiting for its Ethereum executor", async () => {
  const { state, lines } = watched(executing({ isReady: false }).execution);
  state.view = { ...state.view, seat: null, mode: { type: "observing", why: "standing-in" } };
  await vi.advanceTimersByTimeAsync(20_000);
  expect(lines.filter((line) => line.startsWith("waiting for the Ethereum chain's executor"))).toHaveLength(1);
});

test("a validator that has seen a fork still reports the fork after a restart", async () => {
  const first = watched();
  first.watch.noteFork("two final blocks at height 7");
  first.watch.stop();
  const second = watched();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(second.reasons()).toEqual(["fork"]);
});
