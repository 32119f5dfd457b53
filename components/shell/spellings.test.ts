import { expect, test } from "vitest";
import { modKey, signOf, spellings } from "./spellings";

test.each([
  ["1", ["1", "Shift+1"]],
  ["/", ["/", "Shift+/", "Alt+/", "Control+Alt+/"]],
  ["Shift+?", ["?", "Shift+?", "Alt+?", "Control+Alt+?"]],
  ["l", ["l"]],
  ["g l", ["g l"]],
  ["$mod+k", ["$mod+k"]],
  ["Shift+ArrowLeft", ["Shift+ArrowLeft"]],
  ["Space", ["Space"]],
])("the shortcut %s is bound to the key combinations %j", (keys, expected) =>
  expect(spellings(keys)).toEqual(expected),
);

test.each([
  ["English", "g", "KeyG", "", "g"],
  ["Dvorak", "g", "KeyU", "", "g"],
  ["French", "a", "KeyQ", "", "a"],
  ["French, a letter with an accent", "é", "Digit2", "", "é"],
  ["German", "ö", "Semicolon", "", "ö"],
  ["German with AltGr", "µ", "KeyM", "AltGraph", "µ"],
  ["Russian", "п", "KeyG", "", "g"],
  ["Russian with Caps Lock", "П", "KeyG", "", "g"],
  ["Russian", "х", "BracketLeft", "", "["],
  ["Greek", "γ", "KeyG", "", "g"],
  ["Hebrew", "ע", "KeyG", "", "g"],
  ["Hebrew, which has the slash on another key", "/", "KeyQ", "", "/"],
  ["Arabic", "ل", "KeyG", "", "g"],
  ["Arabic", "ظ", "Slash", "", "/"],
  ["Arabic with Shift", "؟", "Slash", "Shift", "?"],
  ["Persian", "۱", "Digit1", "", "1"],
  ["Korean", "ㅎ", "KeyG", "", "g"],
  ["any", "ArrowLeft", "ArrowLeft", "", "ArrowLeft"],
  ["any", "Shift", "ShiftLeft", "Shift", "Shift"],
])(
  "on the keyboard layout '%s', typing '%s' (physical key %s, modifiers [%s]) counts as the shortcut key '%s'",
  (_, key, code, held, sign) => {
    const getModifierState = (modifier: string) => modifier === held;
    expect(signOf({ key, code, shiftKey: held === "Shift", getModifierState })).toBe(sign);
  },
);

test.each([
  ["MacIntel", "⌘"],
  ["iPhone", "⌘"],
  ["Win32", "Ctrl"],
  ["Linux x86_64", "Ctrl"],
])("on the platform %s, the modifier key for shortcuts is %s", (platform, key) => expect(modKey(platform)).toBe(key));
