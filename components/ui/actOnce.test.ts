import { expect, onTestFinished, test } from "vitest";
import { actOnce, REPEAT_WITHIN_MS } from "./actOnce";

/** An element that matches these selectors. */
function element(...matched: readonly string[]) {
  const self = {
    textContent: "Send",
    getAttribute: () => null,
    closest: (selectors: string): unknown => (selectors.split(", ").some((it) => matched.includes(it)) ? self : null),
  };
  return self;
}

/** Returns a function that dispatches an event, and tells whether the event had its effect. */
function page() {
  const window = new EventTarget();
  onTestFinished(actOnce(window));
  return (type: string, target: unknown, timeStamp: number, fields: object = {}): boolean => {
    const event = new Event(type, { cancelable: true });
    for (const [name, value] of Object.entries({ target, timeStamp, ...fields }))
      Object.defineProperty(event, name, { value });
    return window.dispatchEvent(event);
  };
}

test.each([
  ["in the same task", 0, 0, false],
  ["that the browser has not counted", 200, 1, false],
  ["of a slow double click", 2 * REPEAT_WITHIN_MS, 2, false],
  ["after a pause", REPEAT_WITHIN_MS, 1, true],
])("a second click %s (%i ms, count %i) acts: %s", (_, afterMs, detail, acts) => {
  const [send, button] = [page(), element("button")];
  expect([send("click", button, 0, { detail: 1 }), send("click", button, afterMs, { detail })]).toEqual([true, acts]);
});

test("a double click does not press the control that has replaced the first one", () => {
  const send = page();
  send("click", element("button"), 0, { detail: 1 });
  expect(send("click", element("button"), 150, { detail: 2 })).toBe(false);
});

test("a quick second click acts after typing, and on a control that now offers another action", () => {
  const [send, button] = [page(), element("button")];
  send("click", button, 0);
  send("input", element("textarea"), 1);
  expect(send("click", button, 2)).toBe(true);
  button.textContent = "Stop";
  expect(send("click", button, 3)).toBe(true);
});

test.each([
  [["button"], false],
  [["input"], false],
  [["textarea"], true],
  [["button", "[data-repeats]"], true],
])("a held Enter in %j repeats: %s", (matched, repeats) => {
  const [send, target] = [page(), element(...matched)];
  expect([false, true].map((repeat) => send("keydown", target, 0, { key: "Enter", repeat }))).toEqual([true, repeats]);
});

test("a button that steps takes every click", () => {
  const [send, next] = [page(), element("button", "[data-repeats]")];
  expect([1, 2, 3].map((detail) => send("click", next, detail, { detail }))).toEqual([true, true, true]);
});
