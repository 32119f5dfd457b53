import { expect, test } from "vitest";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { keepWarning } from "./keep";
import { readOptions } from "./options";

const HOUR_MS = 3_600_000;
const read = (...args: readonly string[]) => readOptions(["--room", "7QK4MZ2X", ...args]);

test.each([
  [[], undefined],
  [["--keep", "0"], undefined],
  [["--keep", "1e7"], { entries: 10_000_000, ageMs: 24 * HOUR_MS }],
  [["--keep", "5", "--keep-for", "0s"], { entries: 5, ageMs: 0 }],
  [["--keep", "5", "--keep-for", "0"], { entries: 5, ageMs: 0 }],
  [["--keep-for", "1d 12h"], { entries: 0, ageMs: 36 * HOUR_MS }],
  [["--keep-for", "1.5h"], { entries: 0, ageMs: 1.5 * HOUR_MS }],
])(
  "a validator has a block retention limit only with a nonzero --keep or --keep-for: the arguments %j give %j",
  (args, keep) => {
    expect(read(...args)).toMatchObject({ ok: true, value: { keep } });
  },
);

test.each([
  ["--keep", "2GB"],
  ["--keep-for", "24"],
  ["--keep-for", "1M"],
  ["--keep-for", "500ms"],
  ["--keep-for", "1.000h"],
])("the malformed or ambiguous block retention limit `%s %s` is refused", (option, value) => {
  expect(read(option, value)).toEqual({ ok: false, error: expect.stringContaining(`got ${option} ${value}, want`) });
});

const KEEP = { entries: 5, ageMs: 0 };
const PRUNABLE = unboundedParams(PRESETS.live);
const CERTIFIED = { ...PRUNABLE, evm: defaultEvm() };
const FIRST_RULES = { ...PRUNABLE, evm: { ...defaultEvm(), rules: undefined } };

test("a validator warns that it ignores --keep if the table's parameters do not allow pruning blocks", () => {
  const started = { event: "table", seat: 0, validators: [], logSize: 0 } as const;
  const ready = { event: "readiness", reason: null, detail: "", missing: [] } as const;
  expect(keepWarning(started, KEEP, PRESETS.live)).toMatchObject({ event: "warning", code: "keep-ignored" });
  expect(keepWarning(ready, KEEP, FIRST_RULES)).toMatchObject({ event: "warning", code: "keep-ignored" });
  // A restored validator starts with the parameters of the genesis, which may have been amended.
  for (const early of [started, { ...ready, reason: "behind" }])
    expect(keepWarning(early, KEEP, FIRST_RULES)).toBeNull();
  for (const params of [PRUNABLE, CERTIFIED]) expect(keepWarning(ready, KEEP, params)).toBeNull();
  expect(keepWarning(started, undefined, PRESETS.live)).toBeNull();
});

test("a validator that should keep everything warns when it lacks the first blocks", () => {
  const history = { event: "history", first: 23 } as const;
  const warning = { code: "history-incomplete", detail: expect.stringContaining("before height 23") };
  expect(keepWarning(history, undefined, PRUNABLE)).toMatchObject(warning);
  expect(keepWarning(history, KEEP, FIRST_RULES)).toMatchObject(warning);
  expect(keepWarning(history, KEEP, PRUNABLE)).toBeNull();
});
