import { describe, expect, test } from "vitest";
import { type Motion, type MotionLevel, motionLevel, readPreferences, setPreferences } from "./preferences";

const holding = (text: string | null) => ({ getItem: () => text });

describe("preferences", () => {
  test.each<[string, string | null, Motion, boolean]>([
    ["have their defaults if nothing is stored", null, "system", true],
    ["have their defaults if the stored JSON is malformed", "{", "system", true],
    ["have their defaults if the stored JSON is null", "null", "system", true],
    ["have their defaults if the stored values are invalid", '{"motion":"wild","shortcuts":"no"}', "system", true],
    [
      "are loaded from storage, except for projector mode",
      '{"motion":"off","shortcuts":false,"projector":true}',
      "off",
      false,
    ],
  ])("%s", (_, text, motion, shortcuts) => {
    expect(readPreferences(holding(text))).toMatchObject({
      motion,
      shortcuts,
      notify: false,
      prune: false,
      keys: {},
      projector: false,
    });
  });

  test("a change keeps what another tab has stored", () => {
    const written: string[] = [];
    setPreferences({ motion: "off" }, { ...holding('{"prune":true}'), setItem: (_, text) => void written.push(text) });
    expect(written.map((text) => readPreferences(holding(text)))).toMatchObject([{ motion: "off", prune: true }]);
  });

  test("valid shortcut keys and column settings are loaded, and malformed values are dropped", () => {
    expect(readPreferences(holding('{"notify":true,"prune":true,"keys":{"share":"x","live":5}}'))).toMatchObject({
      notify: true,
      prune: true,
      keys: { share: "x" },
    });
    expect(readPreferences(holding('{"keys":"x"}')).keys).toEqual({});
    const { columns } = readPreferences(
      holding('{"columns":{"roster":{"hidden":["rtt",1],"pinned":"name"},"x":null}}'),
    );
    expect(columns).toEqual({ roster: { hidden: ["rtt"], pinned: [] }, x: { hidden: [], pinned: [] } });
  });

  test.each<[Motion, boolean, MotionLevel]>([
    ["system", false, "full"],
    ["system", true, "reduced"],
    ["full", true, "full"],
    ["reduced", false, "reduced"],
    ["off", false, "off"],
  ])(
    "with the animation setting '%s' and prefers-reduced-motion: %s, animations are '%s'",
    (motion, reduces, level) => {
      expect(motionLevel(motion, reduces)).toBe(level);
    },
  );
});
