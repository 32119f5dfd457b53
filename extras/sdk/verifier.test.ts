import { expect, test, vi } from "vitest";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { createCachingVerifier, VERDICTS_MAX } from "./verifier";

const bytes = (...values: number[]) => Uint8Array.from(values);
const SIGNED = [bytes(1, 2), bytes(3, 4), bytes(5, 6)] as const;

function setUp() {
  const verify = vi.fn<Verifier["verify"]>(async (...given) => given.join(";") === SIGNED.join(";"));
  return { verify, caching: createCachingVerifier({ verify }) };
}

test("a signature is verified once, also for calls that overlap", async () => {
  const { verify, caching } = setUp();
  expect(await Promise.all([caching.verify(...SIGNED), caching.verify(...SIGNED)])).toEqual([true, true]);
  expect(await caching.verify(...SIGNED)).toBe(true);
  expect(verify).toHaveBeenCalledTimes(1);
});

test.each([
  ["signature", bytes(1, 0), bytes(3, 4), bytes(5, 6)],
  ["message", bytes(1, 2), bytes(3, 0), bytes(5, 6)],
  ["key", bytes(1, 2), bytes(3, 4), bytes(5, 0)],
  ["split of the same bytes", bytes(1), bytes(2, 3, 4), bytes(5, 6)],
])("a verdict does not count for another %s", async (_what, signature, message, key) => {
  const { caching } = setUp();
  expect([await caching.verify(...SIGNED), await caching.verify(signature, message, key)]).toEqual([true, false]);
});

test("the oldest verdict is dropped at the limit", async () => {
  const { verify, caching } = setUp();
  await caching.verify(...SIGNED);
  for (let at = 0; at < VERDICTS_MAX; at++) await caching.verify(bytes(at >> 8, at), bytes(), bytes());
  await caching.verify(...SIGNED);
  expect(verify).toHaveBeenCalledTimes(VERDICTS_MAX + 2);
});
