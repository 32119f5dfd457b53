import { expect, test } from "vitest";
import { viewOf } from "@/lib/trace/testing/samples";
import { initialState } from "@/lib/validator/session/state";
import { createTabStore } from "@/lib/validator/session/store";
import { watchDiscards } from "./discards";

/** A page whose tab is hidden and shown again. `memory` is the browser's local storage. */
function tab(
  memory: Map<string, string>,
  about: { readonly wasDiscarded?: boolean; readonly isSeated?: boolean } = {},
) {
  const page = Object.assign(new EventTarget(), {
    visibilityState: "visible",
    wasDiscarded: about.wasDiscarded ?? false,
  });
  const mode =
    about.isSeated === false ? ({ type: "observing", why: "asked" } as const) : ({ type: "validating" } as const);
  const view = viewOf([{ type: "mode", mode }]);
  const store = createTabStore({ ...initialState("7QK4MZ2X", "Ada", null), view });
  const storage = {
    getItem: (key: string) => memory.get(key) ?? null,
    setItem: (key: string, value: string) => void memory.set(key, value),
  };
  // The fake has only the parts of a document that the code uses.
  watchDiscards(page as unknown as Document, store, storage as Storage);
  return {
    comeBack() {
      for (const visibilityState of ["hidden", "visible"]) {
        Object.assign(page, { visibilityState });
        page.dispatchEvent(new Event("visibilitychange"));
      }
    },
    told: () => store.getState().discard,
  };
}

test("a user who returns to a validator tab is warned once that the browser may discard the tab", () => {
  const memory = new Map<string, string>();
  const [first, second] = [tab(memory), tab(memory)];
  expect(first.told()).toBe(null);
  for (const each of [first, second]) each.comeBack();
  expect([first.told(), second.told()]).toEqual(["possible", null]);
});

test("a non-voting tab does not warn that the browser may discard it", () => {
  const idle = tab(new Map(), { isSeated: false });
  idle.comeBack();
  expect(idle.told()).toBe(null);
});

test("a tab shows a notice each time that the browser has discarded it", () => {
  const memory = new Map<string, string>();
  expect([1, 2].map(() => tab(memory, { wasDiscarded: true }).told())).toEqual(["happened", "happened"]);
});
