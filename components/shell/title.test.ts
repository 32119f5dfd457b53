import { expect, test } from "vitest";
import type { PageState } from "@/lib/page/state/pageSession";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { PRESETS } from "@/lib/protocol/chain/params";
import { entered, viewOf } from "@/lib/trace/testing/samples";
import type { View } from "@/lib/trace/view";
import { createTabStore } from "@/lib/validator/session/store";
import { tabTitle, watchTitle } from "./notifier";

const LOBBY = initialPageState("7QK4MZ2X", "Fair Badger", null);

function at(height: number, changes: Partial<View> = {}, name = "Ada", params = PRESETS.live): PageState {
  const view = viewOf([entered()]);
  const validators = view.table?.validators.map((it, seat) => (seat === 0 ? { ...it, name } : it)) ?? [];
  const table = view.table && { ...view.table, name: "Demo", validators, params };
  return { ...LOBBY, view: { ...view, table, tip: { ...view.tip, height }, ...changes } as View };
}

test.each([
  ["a validator", at(93), "Ada #93 · Demo"],
  [
    "a paused validator with a long name",
    at(123456, { mode: { type: "paused" } }, "Augusta Ada King"),
    "⏸ Augusta A… #123456 · Demo",
  ],
  ["a tab that has left", { ...at(93), left: true }, "⏹ Ada #93 · Demo"],
  ["a watcher", at(93, { seat: null }), "Watching #93 · Demo"],
  ["a lobby", LOBBY, "Fair Badger · lobby · 7QK4MZ2X"],
])("the title of %s has the essentials in its first twenty characters", (_, state, title) => {
  expect(tabTitle(state)).toBe(title);
});

test("the title changes at most once a second, does not wait for a late timer, and ends on the newest height", () => {
  const store = createTabStore(at(0));
  const timers: (() => void)[] = [];
  const titles: string[] = [];
  let nowMs = 0;
  function after(_: number, run: () => void) {
    timers.push(run);
    return () => undefined;
  }
  watchTitle(store, { nowMs: () => nowMs, after }, (title) => titles.push(title));
  for (let height = 1; height <= 10; height++) {
    nowMs += 250;
    store.setState(at(height));
  }
  nowMs = 60_000;
  timers.pop()?.();
  expect(titles).toEqual([0, 4, 8, 10].map((height) => `Ada #${height} · Demo`));
  expect(timers).toEqual([]);
});

test("at the Fast pace, the title shows a new height every five seconds, but a pause after one second", () => {
  const store = createTabStore(at(0));
  const titles: string[] = [];
  let second = 0;
  watchTitle(store, { nowMs: () => 1_000 * second, after: () => () => undefined }, (title) => titles.push(title));
  while (++second <= 6) store.setState(at(second, second < 6 ? {} : { mode: { type: "paused" } }, "Ada", PRESETS.fast));
  expect(titles).toEqual(["Ada #0 · Demo", "Ada #5 · Demo", "⏸ Ada #6 · Demo"]);
});
