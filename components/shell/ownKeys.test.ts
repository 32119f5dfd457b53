import { describe, expect, test } from "vitest";
import { validateKey, withOwnKeys } from "./ownKeys";

const COMMANDS = [
  { id: "share", title: "Share this table", keys: "s", shows: "s" },
  { id: "help", title: "Shortcuts", keys: "Shift+?", shows: "?" },
  { id: "palette", title: "All actions", keys: "$mod+k", shows: "Ctrl k" },
  { id: "theme", title: "Theme" },
];

describe("custom keyboard shortcuts", () => {
  test("replace the default shortcuts, except those with a modifier key", () => {
    const keys = withOwnKeys(COMMANDS, { share: "x", palette: "y", theme: "z", gone: "w" }).map((it) => it.keys);
    expect(keys).toEqual(["x", "Shift+?", "$mod+k", undefined]);
  });

  test.each([
    ["can use a free letter", "x", undefined],
    ["can use the command's current key", "s", undefined],
    ["cannot use the key of another command", "?", "? is already used for “Shortcuts”."],
    ["cannot use g, the prefix of the view shortcuts", "g", "g is reserved as the prefix of the view shortcuts."],
    ["cannot use Enter", "Enter", "Press a letter, digit or symbol."],
    ["cannot use Space", " ", "Press a letter, digit or symbol."],
    ["cannot use an uppercase letter", "X", "Press a letter, digit or symbol."],
  ])("%s", (_, key, error) => expect(validateKey(COMMANDS, "share", key)).toBe(error));
});
