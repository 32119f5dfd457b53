import { expect, test, vi } from "vitest";
import { ascii } from "@/lib/protocol/crypto/hash";
import { createSharedChecks, SUCCESSES_MAX } from "./sharedChecks";

const signed = (key: string, signature: string, bytes: string) => ({
  key: ascii(key),
  signature: ascii(signature),
  bytes: ascii(bytes),
});
const proved = (key: string, alpha: string, proof: string) => ({
  key: ascii(key),
  alpha: ascii(alpha),
  proof: ascii(proof),
});
const VOTE = signed("key", "signature", "vote");

test("a successful signature check is cached, and a failed check is not", () => {
  const { signatures } = createSharedChecks();
  const verify = vi.fn().mockReturnValueOnce(false).mockReturnValueOnce(true);
  expect([1, 2, 3].map(() => signatures([structuredClone(VOTE)], verify))).toEqual([false, true, true]);
  expect(verify).toHaveBeenCalledTimes(2);
});

test.each([
  ["another key", [signed("kez", "signature", "vote")]],
  ["another signature", [signed("key", "signaturf", "vote")]],
  ["another message", [signed("key", "signature", "votf")]],
  ["the same bytes split differently between signature and message", [signed("key", "signaturev", "ote")]],
  ["a batch with an additional signature", [VOTE, signed("", "", "")]],
])("a cached signature check does not apply to %s", (_, checks) => {
  const { signatures } = createSharedChecks();
  signatures([VOTE], () => true);
  expect(signatures(checks, () => false)).toBe(false);
});

test("a cached VRF output is returned only for the same proof, and callers cannot mutate the cache", () => {
  const { proof, signatures } = createSharedChecks();
  proof(proved("k", "a", "p"), () => ascii("beta"))?.fill(0);
  expect(proof(proved("k", "a", "p"), () => null)).toEqual(ascii("beta"));
  for (const other of [proved("x", "a", "p"), proved("k", "x", "p"), proved("k", "a", "x")])
    expect(proof(other, () => null)).toBeNull();
  expect(signatures([signed("k", "a", "p")], () => false)).toBe(false);
});

test.each([
  ["valid signatures evicts an older result from the signature cache", true],
  ["invalid signatures does not evict a result from the signature cache", false],
])("a flood of %s", (_, areValid) => {
  const { signatures } = createSharedChecks();
  signatures([VOTE], () => true);
  for (let at = 0; at < SUCCESSES_MAX; at++) signatures([signed("key", "signature", `${at}`)], () => areValid);
  expect(signatures([VOTE], () => false)).toBe(!areValid);
});
