/**
 * The verifiable random function (VRF) that selects the proposer (P3, P6): ECVRF-EDWARDS25519-SHA512-TAI of RFC 9381.
 * Only the holder of the secret key can compute the output. Each key and input have exactly one output, which anyone
 * can verify.
 *
 * Variables are named as in the RFC, and the RFC's `validate_key` option is always on. Proving uses constant-time
 * multiplication. Verifying handles only public values, so it uses the faster variable-time multiplication. The noble
 * library does the arithmetic, unless the caller passes a faster implementation (curve.ts).
 */
import { ed25519 } from "@noble/curves/ed25519.js";
import { bytesToNumberLE, numberToBytesBE } from "@noble/curves/utils.js";
import { assert } from "@/lib/base/assert";
import { type Bytes, compareBytes, concatBytes, equalBytes } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { type Curve, NOBLE_CURVE } from "./curve";
import { publicKeyOf } from "./ed25519";
import { POINT_BYTES, Point } from "./point";

const VRF_SECRET_KEY_BYTES = 32;
export const VRF_PROOF_BYTES = 80;
export const VRF_OUTPUT_BYTES = 64;

export type VrfError = "vrf-key-invalid" | "vrf-proof-malformed" | "vrf-proof-wrong";

/**
 * A VRF key in the form that proving needs. RFC 9381 §5.1 step 1 derives these values from the secret key, and allows
 * caching them. The secret values never leave the validator's worker.
 */
export interface VrfKey {
  /** The public key, 32 bytes. RFC 9381 calls it PK_string. */
  readonly publicKey: Bytes;
  /** The secret scalar of RFC 8032 §5.1.5, reduced modulo the group order. */
  readonly x: bigint;
  /** The second half of the hashed secret key, from which nonces are derived (§5.4.2.2). */
  readonly noncePrefix: Bytes;
}

/** Generates a 32-byte secret key for the caller to store. {@link vrfKey} derives the usable key from it. */
export const vrfKeygen = (): Bytes => ed25519.utils.randomSecretKey();

/** Derives the secret scalar x and the public key Y = x·B from a 32-byte secret key. RFC 9381 §5.1 step 1. */
export function vrfKey(secretKey: Uint8Array): VrfKey {
  assert(secretKey.length === VRF_SECRET_KEY_BYTES, "a VRF secret key has 32 bytes");
  // RFC 8032 §5.1.5 defines x as the first half of the key's SHA-512 hash, clamped (five bits are set to fixed values).
  // `toMontgomerySecret` is meant for X25519 keys, but returns exactly that value.
  const x = Point.Fn.create(bytesToNumberLE(ed25519.utils.toMontgomerySecret(secretKey)));
  return {
    publicKey: publicKeyOf(secretKey),
    x,
    noncePrefix: NOBLE_CURVE.sha512(secretKey).slice(VRF_SECRET_KEY_BYTES),
  };
}

/** ECVRF_prove: returns the 80-byte proof π, which depends only on the key and the input alpha. RFC 9381 §5.1. */
export function vrfProve(key: VrfKey, alpha: Uint8Array, curve: Curve = NOBLE_CURVE): Bytes {
  const H = encodeToCurve(curve, key.publicKey, alpha); // RFC 9381 §5.1 step 2
  const hString = curve.encode([H]); // RFC 9381 §5.1 step 3
  const Gamma = curve.multiply(key.x, H); // RFC 9381 §5.1 step 4
  const k = generateNonce(curve, key.noncePrefix, hString); // RFC 9381 §5.1 step 5
  const strings = curve.encode([Gamma, curve.multiply(k, curve.B), curve.multiply(k, H)]);
  const cString = generateChallenge(curve, key.publicKey, hString, strings); // RFC 9381 §5.1 step 6
  const s = Point.Fn.create(k + bytesToNumberLE(cString) * key.x); // RFC 9381 §5.1 step 7
  return concatBytes(strings.subarray(0, POINT_BYTES), cString, Point.Fn.toBytes(s)); // RFC 9381 §5.1 steps 8, 9
}

/**
 * ECVRF_verify: returns the 64-byte output β if `proof` is this key's valid proof for the input alpha. Never throws.
 * RFC 9381 §5.3.
 */
export function vrfVerify(
  publicKey: Uint8Array,
  alpha: Uint8Array,
  proof: Uint8Array,
  curve: Curve = NOBLE_CURVE,
): Result<Bytes, VrfError> {
  const Y = curve.decode(publicKey); // RFC 9381 §5.3 steps 1, 2
  if (Y === undefined || curve.isSmallOrder(Y)) return err("vrf-key-invalid"); // RFC 9381 §5.3 step 3, and §5.4.5
  const decoded = decodeProof(curve, proof); // RFC 9381 §5.3 steps 4 to 6
  if (decoded === undefined) return err("vrf-proof-malformed");
  const { Gamma, cString, s } = decoded;
  const c = concatBytes(cString, new Uint8Array(s.length - C_BYTES));
  const H = encodeToCurve(curve, publicKey, alpha); // RFC 9381 §5.3 step 7
  const U = curve.difference(s, curve.B, c, Y); // RFC 9381 §5.3 step 8
  const V = curve.difference(s, H, c, Gamma); // RFC 9381 §5.3 step 9
  // The RFC hashes the encoding of Y. `publicKey` is already that encoding, because `curve.decode` accepts only the
  // canonical encoding of a point.
  const expected = generateChallenge(curve, publicKey, curve.encode([H, Gamma, U, V])); // RFC 9381 §5.3 step 10
  return equalBytes(cString, expected) ? ok(proofToHash(curve, Gamma)) : err("vrf-proof-wrong"); // §5.3 step 11
}

/**
 * ECVRF_proof_to_hash of RFC 9381 §5.2: returns the VRF output β of a proof. It does not verify the proof, so the
 * caller must already know that the proof is valid.
 */
export function vrfProofToHash(proof: Uint8Array, curve: Curve = NOBLE_CURVE): Result<Bytes, VrfError> {
  const decoded = decodeProof(curve, proof); // RFC 9381 §5.2 steps 1 to 3
  return decoded === undefined ? err("vrf-proof-malformed") : ok(proofToHash(curve, decoded.Gamma));
}

/** The length of the challenge c in a proof. RFC 9381 §5.5 calls it cLen. */
const C_BYTES = 16;
const ORDER = numberToBytesBE(Point.Fn.ORDER, Point.Fn.BYTES);

// Domain separators for the VRF's three hashes (RFC 9381 §5.4.1.1, §5.4.3 and §5.2). Each hash input starts with the
// cipher suite's ID, 0x03 (§5.5). The second byte tells the three hashes apart. Each input ends with `BACK`.
const ENCODE_TO_CURVE = Uint8Array.of(0x03, 0x01);
const CHALLENGE = Uint8Array.of(0x03, 0x02);
const PROOF_TO_HASH = Uint8Array.of(0x03, 0x03);
const BACK = Uint8Array.of(0x00);

/**
 * Maximum number of tries to hash to a curve point, set by the one-byte counter of §5.4.1.1. Each try fails with
 * probability about ½.
 */
const TRIES_MAX = 256;

/**
 * Hashes the VRF input `alpha` to a curve point, by trying counter values until the hash decodes as a point (RFC 9381
 * §5.4.1.1, ECVRF_encode_to_curve_try_and_increment). `salt` is the public key (§5.5).
 */
function encodeToCurve<P>(curve: Curve<P>, salt: Uint8Array, alpha: Uint8Array): P {
  for (let ctr = 0; ctr < TRIES_MAX; ctr++) {
    const hashString = curve.sha512(concatBytes(ENCODE_TO_CURVE, salt, alpha, Uint8Array.of(ctr), BACK));
    const H = curve.decode(hashString.slice(0, POINT_BYTES));
    if (H !== undefined && !curve.isSmallOrder(H)) return curve.clearCofactor(H);
  }
  assert(false, "256 tries meet a curve point; that they do not has probability 2^-256");
}

/**
 * Derives the proof's secret nonce k (RFC 9381 §5.4.2.2). `hString` is the VRF input, hashed to a curve point and
 * encoded. Each input therefore gets a different nonce.
 */
function generateNonce(curve: Curve, noncePrefix: Uint8Array, hString: Uint8Array): bigint {
  return Point.Fn.create(bytesToNumberLE(curve.sha512(concatBytes(noncePrefix, hString))));
}

/**
 * Computes the proof's challenge c: a hash of five curve points, cut to 16 bytes (RFC 9381 §5.4.3, up to step 7).
 * @param strings the encodings of the points that the RFC calls Y, H, Γ, U and V
 */
function generateChallenge(curve: Curve, ...strings: readonly Uint8Array[]): Bytes {
  return curve.sha512(concatBytes(CHALLENGE, ...strings, BACK)).slice(0, C_BYTES);
}

/**
 * Computes the VRF output from the proof's point Γ (RFC 9381 §5.2 steps 4 to 7). A dishonest prover could add a point
 * of small order to Γ. Multiplying by the cofactor removes that point, so it cannot change the output.
 */
function proofToHash<P>(curve: Curve<P>, Gamma: P): Bytes {
  return curve.sha512(concatBytes(PROOF_TO_HASH, curve.encode([curve.clearCofactor(Gamma)]), BACK));
}

/**
 * Splits a proof into the point Γ, the challenge and the scalar s (RFC 9381 §5.4.4). Returns undefined where the RFC
 * returns INVALID, for example if Γ is not canonically encoded or s is not below the group order.
 */
function decodeProof<P>(curve: Curve<P>, proof: Uint8Array) {
  if (proof.length !== VRF_PROOF_BYTES) return undefined;
  const cString = proof.subarray(POINT_BYTES, POINT_BYTES + C_BYTES); // RFC 9381 §5.4.4 step 2
  const s = proof.subarray(POINT_BYTES + C_BYTES); // RFC 9381 §5.4.4 steps 3, 7
  if (compareBytes(s.toReversed(), ORDER) >= 0) return undefined; // RFC 9381 §5.4.4 step 8, before the costly step 4
  const Gamma = curve.decode(proof.subarray(0, POINT_BYTES)); // RFC 9381 §5.4.4 steps 1, 4
  return Gamma === undefined ? undefined : { Gamma, cString, s };
}
