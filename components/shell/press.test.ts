import { describe, expect, test } from "vitest";
import { press } from "./shortcuts";

/** Something in the page that has the focus, with all that it lies in: its tag and its role, and theirs. */
const within = (...around: readonly string[]) => ({
  closest: (selectors: string) => selectors.split(", ").find((each) => around.includes(each)) ?? null,
});

/** Presses once, and then holds the key down as often as said. @returns what came of it */
function pressed(target: unknown, { keys = "o", repeats = false, times = 1, defaultPrevented = false } = {}) {
  let runs = 0;
  let prevented = 0;
  for (let at = 0; at < times; at++)
    press(
      { target, defaultPrevented, repeat: at > 0, preventDefault: () => void prevented++ },
      { keys, repeats, run: () => void runs++ },
    );
  return { runs, prevented };
}

describe("a keyboard shortcut", () => {
  test.each([
    ["runs its command if the page body has the focus", ["body"], "o", 1],
    ["runs its command if a button has the focus", ["button"], "o", 1],
    ["is left to the browser in an input field", ["input"], "o", 0],
    ["is left to the browser in a dialog or a popover", ["button", "[role=dialog]"], "o", 0],
    ["is left to the browser in an open menu", ["[role=menuitem]", "[role=menu]"], "h", 0],
    ["is left to the browser in an open list", ["[role=option]", "[role=listbox]"], "1", 0],
    ["with the Control key runs its command even in an input field", ["input"], "$mod+k", 1],
    ["on the Space key runs its command if the page body has the focus", ["body"], "Space", 1],
    ["on the Space key is left to the browser if a button has the focus", ["button"], "Space", 0],
  ] as const)("%s", (_, around, keys, runs) => {
    expect(pressed(within(...around), { keys })).toEqual({ runs, prevented: runs });
  });

  test("is ignored if the key event is already handled or has no target", () => {
    expect(pressed(within("body"), { defaultPrevented: true })).toEqual({ runs: 0, prevented: 0 });
    expect(pressed(null)).toEqual({ runs: 0, prevented: 0 });
  });

  test("runs its command only once while the key is held down", () => {
    expect(pressed(within("body"), { times: 20 })).toEqual({ runs: 1, prevented: 20 });
  });

  test("runs a repeatable command on every key repeat while the key is held down", () => {
    expect(pressed(within("body"), { keys: "ArrowRight", repeats: true, times: 20 }).runs).toBe(20);
  });
});
