import { expect, test, vi } from "vitest";
import { keepTyping, takeTyped } from "./earlyTyping";

interface Key {
  readonly key: string;
  readonly ctrlKey?: boolean;
}

function createPage() {
  let hear: ((event: object) => void) | null = null;
  const page = {
    addEventListener(_: string, handler: (event: object) => void) {
      hear = handler;
    },
    removeEventListener() {
      hear = null;
    },
    setTimeout: () => 0,
    clearTimeout: () => undefined,
  };
  const press = (pressed: Key): boolean => {
    const event = { ...pressed, preventDefault: vi.fn(), stopImmediatePropagation: () => undefined };
    hear?.(event);
    return event.preventDefault.mock.calls.length > 0;
  };
  return { page: page as Partial<Window> as Window, press };
}

test("characters typed just before a text field gets the focus are buffered for that field, but shortcuts are not", () => {
  const { page, press } = createPage();
  keepTyping(page);
  expect([{ key: "1" }, { key: "k", ctrlKey: true }, { key: "Shift" }, { key: "2" }].map(press)).toEqual([
    true,
    false,
    false,
    true,
  ]);
  expect(takeTyped()).toBe("12");
  expect(press({ key: "3" })).toBe(false);
  expect(takeTyped()).toBe("");
});
