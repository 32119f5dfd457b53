import { describe, expect, test } from "vitest";
import { keyFault, withOwnKeys } from "./ownKeys";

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
    ["x", undefined],
    ["s", undefined],
    ["?", "? is already used for “Shortcuts”."],
    ["g", "g is reserved as the prefix of the view shortcuts."],
    ["Enter", "Press a letter, digit or symbol."],
    [" ", "Press a letter, digit or symbol."],
    ["X", "Press a letter, digit or symbol."],
  ])("accept the key %j only if it is a free lowercase letter, digit or symbol", (key, fault) =>
    expect(keyFault(COMMANDS, "share", key)).toBe(fault),
  );
});
