import { expect, test } from "vitest";
import { fromHex, toHex } from "@/lib/base/bytes";
import { codec } from "./codec";
import type { PublicKey } from "./ids";
import { DEDUP_WINDOW, PRESETS, unboundedParams } from "./params";
import { unboundedParamsPart } from "./paramsCodec";
import { hashOf } from "./testing/samples";

const params = codec("parameters", unboundedParamsPart);
const standard = unboundedParams(PRESETS.fast);
const KEY = hashOf<PublicKey>("a submitter");

const length = (count: number): string => count.toString(16).padStart(8, "0");
const entry = (name: string, value: string): string =>
  length(name.length) + Buffer.from(name).toString("hex") + length(value.length / 2) + value;
const FIXED_FIELDS = toHex(params.encode(standard)).slice(0, -8);
const withEntries = (...entries: string[]) => fromHex(FIXED_FIELDS + length(entries.length) + entries.join(""));
const WINDOW = entry("dedupWindow", "0000000000000400");
const SUBMITTERS = entry("submitters", length(1) + KEY);

test("P1: defaults take no entry, and other values are listed by name", () => {
  expect(params.decode(withEntries())).toStrictEqual({ ok: true, value: standard });
  expect(standard.dedupWindow).toBe(DEDUP_WINDOW);
  const chosen = { ...standard, dedupWindow: 1_024, submitters: [KEY] };
  expect(params.encode(chosen)).toEqual(withEntries(WINDOW, SUBMITTERS));
  expect(params.decode(withEntries(WINDOW, SUBMITTERS))).toStrictEqual({ ok: true, value: chosen });
});

test.each([
  ['unknown parameter "teleport"', [entry("teleport", "01")]],
  ["want ascending names", [SUBMITTERS, WINDOW]],
  ["want ascending names", [WINDOW, WINDOW]],
  ["want it omitted", [entry("dedupWindow", "0000000000400000")]],
])("P1: named parameters are refused with the reason: %s", (reason, entries) => {
  const decoded = params.decode(withEntries(...entries));
  expect(decoded).toMatchObject({ ok: false, error: { detail: expect.stringContaining(reason) } });
});
