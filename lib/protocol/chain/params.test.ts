import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { defaultEvm } from "./evmParams";
import type { PublicKey } from "./ids";
import { pack } from "./packing";
import { AWAY_MS, mapParams, PARAMS, type Params, PRESETS, unboundedParams, validateParams } from "./params";
import { paramsCodec, paramsPart, unboundedParamsPart } from "./paramsCodec";

/** Parameters in range everywhere, for tests of one bound at a time. */
const WIDE: Params = { ...PRESETS.live, roundMs: 600_000, clearingMs: 0, idleMs: 0, maxTxBytes: 1024 };

/** The integer parameters of every genesis version. */
const RANGES = Object.entries(PARAMS).flatMap(([name, spec]) =>
  spec.type === "integer" && !("isOptional" in spec) ? [[name, [spec.min, spec.max]] as const] : [],
);

describe("P1: parameter validation", () => {
  test.each(RANGES)("%s may be anything in %j, and nothing outside", (name, [min, max]) => {
    const others = name === "roundMs" || name === "maxBlockBytes" ? {} : { maxBlockBytes: PARAMS.maxBlockBytes.max };
    const at = (value: number): Params => ({ ...WIDE, ...others, [name]: value });
    expect(validateParams(at(min), 4)).toBeUndefined();
    expect(validateParams(at(max), 4)).toBeUndefined();
    for (const value of [min - 1, max + 1, min + 0.5, Number.NaN, Number.POSITIVE_INFINITY, -1])
      expect(validateParams(at(value), 4)).toContain(`got ${name} ${value}`);
  });

  test.each<readonly [string, number, number, number, boolean]>([
    ["accepted up to", 1_000, 0, 750, true],
    ["rejected above", 1_000, 0, 751, false],
    ["accepted up to", 1_000, 750, 0, true],
    ["rejected above", 1_000, 400, 351, false],
    ["accepted up to", 1_001, 0, 750, true],
    ["rejected above", 1_001, 0, 751, false],
  ])(
    "the waits before a proposal are %s 3/4 of the round (roundMs %i, clearingMs %i, idleMs %i)",
    (_, roundMs, clearingMs, idleMs, fits) => {
      const error = validateParams({ ...WIDE, roundMs, clearingMs, idleMs }, 4);
      if (fits) expect(error).toBeUndefined();
      else expect(error).toContain("3/4 of roundMs");
    },
  );

  test("maxTxBytes above maxBlockBytes is rejected", () => {
    expect(validateParams({ ...WIDE, maxTxBytes: 2048, maxBlockBytes: 2047 }, 4)).toContain("maxTxBytes");
    expect(validateParams({ ...WIDE, maxTxBytes: 2048, maxBlockBytes: 2048 }, 4)).toBeUndefined();
  });

  test("P4: whitepaper delegation, which divides by n - 1, requires at least two seats", () => {
    expect(validateParams({ ...WIDE, delegation: "whitepaper" }, 1)).toContain("want at least 2 seats");
    expect(validateParams({ ...WIDE, delegation: "whitepaper" }, 2)).toBeUndefined();
  });
});

describe("P1: the presets", () => {
  test.each([
    ["fast", 1_000, 0, 250],
    ["live", 2_000, 200, 1_000],
    ["steady", 6_000, 1_500, 3_000],
    ["lecture", 8_000, 1_000, 4_000],
    ["whitepaper", 120_000, 10_000, 60_000],
  ] as const)("%s has roundMs %i, clearingMs %i and idleMs %i", (name, roundMs, clearingMs, idleMs) => {
    expect(PRESETS[name]).toEqual({
      roundMs,
      clearingMs,
      idleMs,
      maxDriftMs: 60_000,
      maxTxBytes: 65_536,
      maxBlockBytes: 1_048_576,
      maxBlockTxs: 10_000,
      maxLogSize: 16_777_216,
      delegation: "fair",
    });
    expect(validateParams(PRESETS[name], 1)).toBeUndefined();
  });
});

test("P1: any parameters in range round-trip through the codec", () => {
  const anyParams = fc.record({
    ...Object.fromEntries(RANGES.map(([name, [min, max]]) => [name, fc.integer({ min, max })])),
    delegation: fc.constantFrom("fair", "whitepaper"),
    awayMs: fc.integer({ min: 0, max: PARAMS.awayMs.max }),
  }) as fc.Arbitrary<unknown> as fc.Arbitrary<Params>;
  fc.assert(
    fc.property(anyParams, (params) => {
      expect(paramsCodec.decode(paramsCodec.encode(params))).toEqual({ ok: true, value: params });
    }),
  );
});

test("an unknown delegation mode fails to decode", () => {
  const bytes = paramsCodec.encode({ ...PRESETS.fast, awayMs: AWAY_MS });
  bytes[bytes.length - 5] = 2;
  expect(paramsCodec.decode(bytes)).toMatchObject({ ok: false });
});

test("P1: every parameter changes the bytes that the founders sign", () => {
  const base = unboundedParams(PRESETS.live);
  const key = "ab".repeat(32) as PublicKey;
  const others = mapParams((spec) =>
    spec.type === "integer" ? spec.max : { choice: "whitepaper", keys: [key], evm: defaultEvm() }[spec.type],
  );
  for (const [name, value] of Object.entries(others)) {
    // Only genesis versions 1 and 2 have a limit on the log.
    const part = name === "maxLogSize" ? paramsPart : unboundedParamsPart;
    const before = name === "maxLogSize" ? { ...base, maxLogSize: 1 } : base;
    expect(pack(part, { ...before, [name]: value }), name).not.toEqual(pack(part, before));
  }
});
