import { expect, test } from "vitest";
import { fromHex, toHex } from "@/lib/base/bytes";
import { codec } from "./codec";
import type { PublicKey } from "./ids";
import { DEDUP_WINDOW, PRESETS, unboundedParams, validateParams, withSealing } from "./params";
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

test("P1: the encoding omits default values, and lists other values by name", () => {
  expect(params.decode(withEntries())).toStrictEqual({ ok: true, value: standard });
  expect(standard.dedupWindow).toBe(DEDUP_WINDOW);
  const chosen = { ...standard, dedupWindow: 1_024, submitters: [KEY] };
  expect(params.encode(chosen)).toEqual(withEntries(WINDOW, SUBMITTERS));
  expect(params.decode(withEntries(WINDOW, SUBMITTERS))).toStrictEqual({ ok: true, value: chosen });
});

test.each([
  ["an unknown name", 'unknown parameter "teleport"', [entry("teleport", "01")]],
  ["names out of order", "want ascending names", [SUBMITTERS, WINDOW]],
  ["a duplicate name", "want ascending names", [WINDOW, WINDOW]],
  ["an explicitly encoded default value", "want it omitted", [entry("dedupWindow", "0000000000400000")]],
])("P1: parameters fail to decode with %s", (_, reason, entries) => {
  const decoded = params.decode(withEntries(...entries));
  expect(decoded).toMatchObject({ ok: false, error: { detail: expect.stringContaining(reason) } });
});

test("P1: the limit of sealed transactions is encoded only if it is not 0", () => {
  const sealing = { ...standard, sealedMax: 256 };
  expect(params.encode(sealing)).toEqual(withEntries(entry("sealedMax", "00000100")));
  expect(params.decode(params.encode(sealing))).toStrictEqual({ ok: true, value: sealing });
  expect(params.encode({ ...standard, sealedMax: 0 })).toEqual(withEntries());
  expect(params.decode(withEntries(entry("sealedMax", "00000000"))).ok).toBe(false);
});

test("P1: new tables of 4 to 16 seats enable sealed transactions by default, unless the transaction size limit is too small", () => {
  expect([3, 4, 16, 17].map((seats) => withSealing(standard, seats).sealedMax)).toEqual([
    undefined,
    256,
    256,
    undefined,
  ]);
  expect(withSealing({ ...standard, sealedMax: 0 }, 4).sealedMax).toBe(0);
  expect(withSealing({ ...standard, maxTxBytes: 2_048 }, 4).sealedMax).toBeUndefined();
});

test.each([
  ["three validators", "got 3 seats", { ...standard, sealedMax: 1 }, 3],
  ["a `sealedMax` above 4096", "got sealedMax 4097", { ...standard, sealedMax: 4_097 }, 4],
  [
    "a transaction size limit too small for 64 validators",
    "want at least 10240 for 64 seats",
    { ...standard, sealedMax: 1, maxTxBytes: 10_239 },
    64,
  ],
  ["a genesis older than version 3", "want genesis version 3", { ...PRESETS.fast, sealedMax: 1 }, 4],
])("P1: sealed transactions cannot be enabled with %s", (_, error, given, seats) => {
  expect(validateParams(given, seats)).toContain(error);
});
