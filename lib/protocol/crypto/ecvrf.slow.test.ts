import { ed25519 } from "@noble/curves/ed25519.js";
import fc from "fast-check";
import { expect, test } from "vitest";
import { AssertionError, present } from "@/lib/base/assert";
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { err } from "@/lib/base/result";
import { VRF_OUTPUT_BYTES, VRF_PROOF_BYTES, vrfKey, vrfKeygen, vrfProofToHash, vrfProve, vrfVerify } from "./ecvrf";
import { Point } from "./point";
import { RFC_9381 } from "./testing/rfcVectors";
import { vrfVerdicts, wrongVerdicts } from "./testing/vectors";

test("VRF proofs and outputs equal the test vectors of RFC 9381 Appendix B.3", () => {
  expect(wrongVerdicts(vrfVerdicts(RFC_9381))).toEqual([]);
});

test("refuses a proof with any one bit flipped", () => {
  const accepted: number[] = [];
  // Each bit in one of the vectors' proofs in turn: a check takes some milliseconds.
  for (let bit = 0; bit < 8 * VRF_PROOF_BYTES; bit++) {
    const { publicKey, alpha, proof } = present(RFC_9381[bit % RFC_9381.length], "a vector");
    const flipped = fromHex(proof);
    flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    if (vrfVerify(fromHex(publicKey), fromHex(alpha), flipped).ok) accepted.push(bit);
  }
  expect(accepted).toEqual([]);
});

const secretKeys = fc.uint8Array({ minLength: 32, maxLength: 32 });
const alphas = fc.uint8Array({ maxLength: 200 });

test("a VRF proof is deterministic, and verifies only for its own key and input", () => {
  fc.assert(
    fc.property(secretKeys, secretKeys, alphas, alphas, (mine, other, alpha, otherAlpha) => {
      const key = vrfKey(mine);
      const proof = vrfProve(key, alpha);
      expect(proof).toHaveLength(VRF_PROOF_BYTES);
      expect(vrfProve(vrfKey(mine), alpha)).toEqual(proof);

      const verified = vrfVerify(key.publicKey, alpha, proof);
      expect(verified).toEqual(vrfProofToHash(proof));
      expect(verified.ok && verified.value.length).toBe(VRF_OUTPUT_BYTES);

      const changed = concatBytes(alpha, otherAlpha, Uint8Array.of(0));
      expect(vrfVerify(key.publicKey, changed, proof)).toEqual(err("vrf-proof-wrong"));
      fc.pre(Buffer.compare(mine, other) !== 0);
      expect(vrfVerify(vrfKey(other).publicKey, alpha, proof)).toEqual(err("vrf-proof-wrong"));
    }),
    { numRuns: 20 },
  );
});

test("verification rejects arbitrary bytes without throwing", () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 100 }), alphas, fc.uint8Array({ maxLength: 100 }), (key, alpha, proof) => {
      expect(vrfVerify(key, alpha, proof).ok).toBe(false);
    }),
  );
  const { publicKey } = vrfKey(new Uint8Array(32));
  fc.assert(
    fc.property(alphas, fc.uint8Array({ minLength: 80, maxLength: 80 }), (alpha, proof) => {
      expect(vrfVerify(publicKey, alpha, proof).ok).toBe(false);
    }),
    { numRuns: 40 },
  );
});

const ALPHA = fromHex("af82");
const KEY = vrfKey(new Uint8Array(32).fill(5));
const PROOF = vrfProve(KEY, ALPHA);
const gammaOf = (proof: Bytes) => proof.slice(0, 32);
const withoutGamma = (proof: Bytes) => proof.slice(32);
const IDENTITY_WITH_SIGN = littleEndian(1n + 2n ** 255n, 32);
const PRIME_PLUS_3 = littleEndian(2n ** 255n - 19n + 3n, 32);

test.each<[string, Bytes]>([
  ["79 bytes", PROOF.slice(0, 79)],
  ["81 bytes", concatBytes(PROOF, Uint8Array.of(0))],
  ["no bytes", new Uint8Array(0)],
  ["a Γ off the curve", concatBytes(littleEndian(2n, 32), withoutGamma(PROOF))],
  ["a Γ whose y is not reduced", concatBytes(PRIME_PLUS_3, withoutGamma(PROOF))],
  ["a Γ with x = 0 and its sign bit set", concatBytes(IDENTITY_WITH_SIGN, withoutGamma(PROOF))],
  ["a scalar s equal to the group order", concatBytes(PROOF.slice(0, 48), littleEndian(Point.Fn.ORDER, 32))],
  [
    "the group order added to its scalar s",
    concatBytes(PROOF.slice(0, 48), littleEndian(sOf(PROOF) + Point.Fn.ORDER, 32)),
  ],
])("a VRF proof with %s is rejected as malformed", (_, proof) => {
  expect(vrfVerify(KEY.publicKey, ALPHA, proof)).toEqual(err("vrf-proof-malformed"));
  expect(vrfProofToHash(proof)).toEqual(err("vrf-proof-malformed"));
});

test.each<[string, Bytes]>([
  ["zero for its scalars c and s", concatBytes(gammaOf(PROOF), new Uint8Array(48))],
  ["the identity as its point Γ", concatBytes(littleEndian(1n, 32), withoutGamma(PROOF))],
  ["zero scalars and the identity as its point Γ", concatBytes(littleEndian(1n, 32), new Uint8Array(48))],
])("a VRF proof with %s fails verification", (_, proof) => {
  expect(vrfVerify(KEY.publicKey, ALPHA, proof)).toEqual(err("vrf-proof-wrong"));
});

test("adding a point of order 2 to a VRF proof's point Γ keeps the output, but fails verification", () => {
  const order2 = Point.fromBytes(littleEndian(2n ** 255n - 20n, 32));
  const shifted = concatBytes(Point.fromBytes(gammaOf(PROOF)).add(order2).toBytes(), withoutGamma(PROOF));
  expect(vrfProofToHash(shifted)).toEqual(vrfProofToHash(PROOF));
  expect(vrfVerify(KEY.publicKey, ALPHA, shifted)).toEqual(err("vrf-proof-wrong"));
});

test.each<[string, Bytes]>([
  ["the identity point", littleEndian(1n, 32)],
  ["a point of order 2", littleEndian(2n ** 255n - 20n, 32)],
  ["a point of order 4", littleEndian(0n, 32)],
  ["a point of order 8", fromHex("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05")],
  ["a non-canonical encoding of the identity", littleEndian(2n ** 255n - 18n, 32)],
  ["a point off the curve", littleEndian(2n, 32)],
  ["31 bytes", KEY.publicKey.slice(0, 31)],
])("VRF verification refuses a public key that is %s (P3)", (_, publicKey) => {
  expect(vrfVerify(publicKey, ALPHA, PROOF)).toEqual(err("vrf-key-invalid"));
});

test("generated keys are distinct and produce valid proofs", () => {
  const [one, other] = [vrfKeygen(), vrfKeygen()];
  expect(one).not.toEqual(other);
  expect(vrfVerify(vrfKey(one).publicKey, ALPHA, vrfProve(vrfKey(one), ALPHA)).ok).toBe(true);
});

test("a secret key gives the same public key for the VRF as for Ed25519", () => {
  const secretKey = new Uint8Array(32).fill(9);
  expect(vrfKey(secretKey).publicKey).toEqual(ed25519.getPublicKey(secretKey));
});

test("a secret key of the wrong length fails an assertion", () => {
  expect(() => vrfKey(new Uint8Array(31))).toThrow(AssertionError);
});

function sOf(proof: Bytes): bigint {
  return proof.slice(48).reduceRight((s, byte) => (s << 8n) | BigInt(byte), 0n);
}

function littleEndian(n: bigint, byteLength: number): Bytes {
  return Uint8Array.from({ length: byteLength }, (_, i) => Number((n >> BigInt(8 * i)) & 0xffn));
}
