/** P40: the stamp, and the steps that carry it. */
import { describe, expect, test } from "vitest";
import { concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { ascii, sha256 } from "@/lib/protocol/crypto/hash";
import { certificateParts } from "./certificate";
import { headerPart } from "./header";
import type { NamespaceRoot, Seed } from "./ids";
import { pack, unpack } from "./packing";
import { DEDUP_WINDOW } from "./params";
import { unboundedParamsPart } from "./paramsCodec";
import { namesSet, seatStepPart, setOfStep, stepOf } from "./seatStep";
import { isStamped, provesParams, stamped } from "./stamp";
import { hashOf, sampleFinalized, sampleHeader, sampleTable, seededDraw } from "./testing/samples";
import { setHashOf, validatorSetPart } from "./validatorSet";

const limits = { roundMs: 2_000, clearingMs: 0, idleMs: 500, maxDriftMs: 30_000, awayMs: 0 };
const sizes = { maxTxBytes: 4_096, maxBlockBytes: 8_192, maxBlockTxs: 77 };
const { params, networkId, validators: seats } = sampleTable(4, { ...limits, ...sizes, dedupWindow: DEDUP_WINDOW });
const PARAMS_BYTES = "000007d0 00000000 000001f4 00007530 00001000 00002000 0000004d 00 00000000 00000000".replaceAll(
  " ",
  "",
);
const other = { ...params, maxBlockTxs: 78 };
const SEED = "0123456789abcdef".repeat(4) as Seed;

describe("a VRF seed stamped with the hash of amended parameters", () => {
  test("keeps the original seed's first 12 bytes, and is laid out as specified", () => {
    const stem = fromHex(SEED).slice(0, 12);
    const mark = sha256(concatBytes(ascii("rt/stamped/v1"), stem)).slice(0, 8);
    const hash = sha256(concatBytes(ascii("rt/stamp/v1"), stem, fromHex(PARAMS_BYTES))).slice(0, 12);
    expect(stamped(SEED, params)).toBe(toHex(concatBytes(stem, mark, hash)));
    expect(stamped(SEED, params)).toBe("0123456789abcdef012345670581ab8ad7eeb00b5aeeae5ea5767afd1f300059");
  });

  test("verifies only against those parameters, while an unstamped seed verifies only without parameters", () => {
    const proven = (seed: Seed) => [isStamped(seed), ...[undefined, params, other].map((it) => provesParams(seed, it))];
    expect(proven(stamped(SEED, params))).toEqual([true, false, true, false]);
    expect(proven(stamped(SEED, undefined))).toEqual([false, true, false, false]);
  });
});

describe("the proof of a validator set change", () => {
  const draw = seededDraw(1);
  const [sample, certificate] = [sampleHeader(draw), sampleFinalized(draw, 4)];
  const plainSet = { from: sample.height + 1, seats };
  const set = { ...plainSet, params };
  const extension = { version: 3, namespaceCount: 0, namespaceRoot: hashOf<NamespaceRoot>("namespaces") } as const;
  const plain = { ...sample, ...extension, seedAfter: SEED, seatsAfter: setHashOf(networkId, plainSet) };
  const header = { ...plain, seedAfter: stamped(SEED, params) };
  const { finality } = certificateParts(4);
  const part = seatStepPart(finality);

  test("is encoded as a plain step, followed by the amended parameters if its header commits to any", () => {
    const rest = toHex(pack(finality, certificate)) + toHex(pack(validatorSetPart, plainSet).slice(8));
    expect(toHex(pack(unboundedParamsPart, params))).toBe(PARAMS_BYTES);
    for (const [step, end] of [
      [stepOf(plain, certificate, plainSet), ""],
      [stepOf(header, certificate, set), PARAMS_BYTES],
    ] as const) {
      expect(toHex(pack(part, step))).toBe(toHex(pack(headerPart, step.header)) + rest + end);
      expect(unpack(part, pack(part, step))).toStrictEqual(step);
    }
  });

  test("fails to encode if it has amended parameters without their hash in the header, or the reverse", () => {
    expect(() => pack(part, stepOf(header, certificate, plainSet))).toThrow("disagree");
    expect(() => pack(part, stepOf(plain, certificate, set))).toThrow("disagree");
    expect(() =>
      unpack(part, pack(part, stepOf(header, certificate, set)).slice(0, -PARAMS_BYTES.length / 2)),
    ).toThrow();
  });

  test("verifies only for the validators and parameters that its header commits to", () => {
    expect(setOfStep(stepOf(header, certificate, set))).toEqual(set);
    const sets = [set, plainSet, { ...set, params: other }, { ...set, seats: seats.toReversed() }];
    expect(sets.map((it) => namesSet(networkId, header, it))).toEqual([true, false, false, false]);
    expect(sets.map((it) => namesSet(networkId, plain, it))).toEqual([false, true, false, false]);
  });
});
