import { expect, test } from "vitest";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { keepWarning } from "./keepWarning";
import { readWanted } from "./options";

const read = (...args: readonly string[]) => readWanted(["--room", "7QK4MZ2X", ...args]);

test("--keep takes a number of log entries, and a validator keeps everything without it", () => {
  expect(read("--keep", "1e7")).toMatchObject({ ok: true, value: { keep: 10_000_000 } });
  for (const args of [[], ["--keep", "0"]]) expect(read(...args)).toMatchObject({ value: { keep: undefined } });
  expect(read("--keep", "2GB")).toEqual({
    ok: false,
    error: expect.stringContaining("got --keep 2GB, want an integer"),
  });
});

test("--keep gets a warning only on a table that cannot be pruned", () => {
  expect(keepWarning(5, PRESETS.live)).toMatchObject({ event: "warning", code: "keep-ignored" });
  expect([keepWarning(5, unboundedParams(PRESETS.live)), keepWarning(undefined, PRESETS.live)]).toEqual([null, null]);
});
