/** Runs a few thousand cases of `npm run fuzz`, and tests the fuzzer itself against targets with known bugs. */
import { describe, expect, test } from "vitest";
import { seededDraw } from "@/lib/protocol/chain/testing/samples";
import { SIGNED } from "@/tools/fuzz/crypto";
import { DERIVATION } from "@/tools/fuzz/derivation";
import { SEALED } from "@/tools/fuzz/envelope";
import { mutate } from "@/tools/fuzz/mutate";
import { openRoom, REQUESTS } from "@/tools/fuzz/room";
import { fuzz, targetOf } from "@/tools/fuzz/run";
import { SERVED } from "@/tools/fuzz/server";
import { DECODERS, PROOFS, type Target } from "@/tools/fuzz/targets";
import { VERSION_3_DECODERS } from "@/tools/fuzz/version3";

const ALL = [...SIGNED, ...SEALED, ...SERVED, ...DECODERS, ...VERSION_3_DECODERS, ...PROOFS, DERIVATION];

test("no fuzz target throws or wrongly accepts an input in 2,000 mutated cases", async () => {
  const { cases, failures } = await fuzz(ALL, { seed: 0, count: 2_000 });
  expect(failures).toEqual([]);
  expect(new Set(Object.keys(cases))).toEqual(new Set(ALL.map(({ name }) => name)));
});

describe("the fuzzer", () => {
  const target = (attack: Target["attack"]): Target => ({ name: "a target", every: 1, attack });

  test("reports a target that throws, with a seed that reproduces the failure", async () => {
    const throws = target((draw) => {
      if (draw(99) === 7) throw new TypeError("x is undefined");
      return undefined;
    });
    const { failures } = await fuzz([throws], { seed: 500, count: 1_000 });
    const [first] = failures;
    expect(first).toMatchObject({ target: "a target", detail: expect.stringContaining("x is undefined") });
    const again = await fuzz([throws], { seed: first?.seed ?? 0, count: 1 });
    expect(again.failures).toMatchObject([{ seed: first?.seed, detail: expect.stringContaining("x is undefined") }]);
  });

  test("reports a decoder that accepts two encodings of one value", async () => {
    const lax = target((draw) => {
      const bytes = mutate(Uint8Array.of(1, 2, 3), draw);
      return bytes.length >= 3 && bytes[0] === 1 && bytes.length > 3
        ? "accepted a second encoding of a value"
        : undefined;
    });
    expect((await fuzz([lax], { seed: 0, count: 200 })).failures).not.toEqual([]);
  });

  test("always maps a seed to the same target, and reaches every target within 500 seeds", () => {
    const names = Array.from({ length: 500 }, (_, seed) => targetOf(ALL, seed).name);
    expect(Array.from({ length: 500 }, (_, seed) => targetOf(ALL, seed).name)).toEqual(names);
    expect(new Set(names).size).toBe(ALL.length);
  });

  test.each(REQUESTS.map((prepare, i) => [i, prepare] as const))(
    "has a corpus of valid requests: the server accepts entry %d before it is mutated",
    async (_, prepare) => {
      const { server, code, request } = await openRoom(() => prepare);
      const response = await server.ask(request.endpoint, request.body, { code });
      expect(response.status).toBe(200);
      expect((await response.json()).refused ?? []).toEqual([]);
    },
  );

  test("produces varied mutations of an input without modifying the original bytes", () => {
    const original = Uint8Array.from({ length: 40 }, (_, i) => i);
    const copy = original.slice();
    const changed = Array.from({ length: 300 }, (_, seed) => mutate(original, seededDraw(seed)).join());
    expect(original).toEqual(copy);
    expect(new Set(changed).size).toBeGreaterThan(250);
  });
});
