/**
 * The verifiable random function ECVRF-EDWARDS25519-SHA512-TAI of RFC 9381, which selects the proposer (P3, P6). Only
 * the holder of the secret key can compute the output. The output is unique, and anyone can verify it. Names follow the
 * RFC; `validate_key` is always on. Proving uses constant-time multiplication; verifying handles only public values and
 * uses the faster variable-time one. The noble library does the arithmetic, unless the caller passes a faster
 * implementation (curve.ts).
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
 * The values that RFC 9381 §5.1 step 1 derives from a secret key and allows to be cached. They never leave the worker.
 */
export interface VrfKey {
  /** PK_string, 32 bytes. */
  readonly publicKey: Bytes;
  /** The secret scalar, RFC 8032 §5.1.5, reduced modulo q. */
  readonly x: bigint;
  /** The second half of the hashed secret key, from which nonces are derived (§5.4.2.2). */
  readonly noncePrefix: Bytes;
}

/** Generates a 32-byte secret key for the caller to store. {@link vrfKey} derives the usable key from it. */
export const vrfKeygen = (): Bytes => ed25519.utils.randomSecretKey();

/** Derives x and Y = x·B from a 32-byte secret key. RFC 9381 §5.1 step 1. */
export function vrfKey(secretKey: Uint8Array): VrfKey {
  assert(secretKey.length === VRF_SECRET_KEY_BYTES, "a VRF secret key has 32 bytes");
  const x = Point.Fn.create(bytesToNumberLE(ed25519.utils.toMontgomerySecret(secretKey))); // The clamped first half.
  return {
    publicKey: publicKeyOf(secretKey),
    x,
    noncePrefix: NOBLE_CURVE.sha512(secretKey).slice(VRF_SECRET_KEY_BYTES),
  };
}

/** ECVRF_prove: returns the 80-byte proof π, which depends only on the key and the input alpha. RFC 9381 §5.1. */
export function vrfProve(key: VrfKey, alpha: Uint8Array, curve: Curve = NOBLE_CURVE): Bytes {
  const H = encodeToCurve(curve, key.publicKey, alpha); // step 2
  const hString = curve.encode([H]); // step 3
  const Gamma = curve.multiply(key.x, H); // step 4
  const k = generateNonce(curve, key.noncePrefix, hString); // step 5
  const strings = curve.encode([Gamma, curve.multiply(k, curve.B), curve.multiply(k, H)]);
  const cString = generateChallenge(curve, key.publicKey, hString, strings); // step 6
  const s = Point.Fn.create(k + bytesToNumberLE(cString) * key.x); // step 7
  return concatBytes(strings.subarray(0, POINT_BYTES), cString, Point.Fn.toBytes(s)); // steps 8, 9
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
  const Y = curve.decode(publicKey); // steps 1, 2
  if (Y === undefined || curve.isSmallOrder(Y)) return err("vrf-key-invalid"); // step 3, §5.4.5
  const decoded = decodeProof(curve, proof); // steps 4 to 6
  if (decoded === undefined) return err("vrf-proof-malformed");
  const { Gamma, cString, s } = decoded;
  const c = concatBytes(cString, new Uint8Array(s.length - C_BYTES));
  const H = encodeToCurve(curve, publicKey, alpha); // step 7
  const U = curve.difference(s, curve.B, c, Y); // step 8
  const V = curve.difference(s, H, c, Gamma); // step 9
  // Only canonical encodings can be decoded, so `publicKey` is already the encoding of Y.
  const expected = generateChallenge(curve, publicKey, curve.encode([H, Gamma, U, V])); // step 10
  return equalBytes(cString, expected) ? ok(proofToHash(curve, Gamma)) : err("vrf-proof-wrong"); // step 11
}

/** ECVRF_proof_to_hash: β of a proof already known to be valid. It verifies nothing. RFC 9381 §5.2. */
export function vrfProofToHash(proof: Uint8Array, curve: Curve = NOBLE_CURVE): Result<Bytes, VrfError> {
  const decoded = decodeProof(curve, proof); // steps 1 to 3
  return decoded === undefined ? err("vrf-proof-malformed") : ok(proofToHash(curve, decoded.Gamma));
}

/** cLen of RFC 9381 §5.5. */
const C_BYTES = 16;
const ORDER = numberToBytesBE(Point.Fn.ORDER, Point.Fn.BYTES);

// The prefixes of the three hashes in §5.4.1.1, §5.4.3 and §5.2. Each is suite_string 0x03 (§5.5), followed by that
// section's front domain separator. All three hashes end with the same back domain separator, `BACK`.
const ENCODE_TO_CURVE = Uint8Array.of(0x03, 0x01);
const CHALLENGE = Uint8Array.of(0x03, 0x02);
const PROOF_TO_HASH = Uint8Array.of(0x03, 0x03);
const BACK = Uint8Array.of(0x00);

/**
 * Maximum number of tries to hash to a curve point, set by the one-byte counter of §5.4.1.1. Each try fails with
 * probability about ½.
 */
const TRIES_MAX = 256;

/** RFC 9381 §5.4.1.1, ECVRF_encode_to_curve_try_and_increment; the salt is PK_string (§5.5). */
function encodeToCurve<P>(curve: Curve<P>, salt: Uint8Array, alpha: Uint8Array): P {
  for (let ctr = 0; ctr < TRIES_MAX; ctr++) {
    const hashString = curve.sha512(concatBytes(ENCODE_TO_CURVE, salt, alpha, Uint8Array.of(ctr), BACK));
    const H = curve.decode(hashString.slice(0, POINT_BYTES));
    if (H !== undefined && !curve.isSmallOrder(H)) return curve.clearCofactor(H);
  }
  assert(false, "256 tries meet a curve point; that they do not has probability 2^-256");
}

/** RFC 9381 §5.4.2.2: derives the nonce k, which is secret and differs for every H. */
function generateNonce(curve: Curve, noncePrefix: Uint8Array, hString: Uint8Array): bigint {
  return Point.Fn.create(bytesToNumberLE(curve.sha512(concatBytes(noncePrefix, hString))));
}

/**
 * RFC 9381 §5.4.3 up to step 7: the challenge, as 16 bytes.
 * @param strings the encodings of Y, H, Γ, U and V
 */
function generateChallenge(curve: Curve, ...strings: readonly Uint8Array[]): Bytes {
  return curve.sha512(concatBytes(CHALLENGE, ...strings, BACK)).slice(0, C_BYTES);
}

/**
 * RFC 9381 §5.2 steps 4 to 7. Multiplying by the cofactor removes any component outside the prime-order subgroup that a
 * prover may have added to Γ.
 */
function proofToHash<P>(curve: Curve<P>, Gamma: P): Bytes {
  return curve.sha512(concatBytes(PROOF_TO_HASH, curve.encode([curve.clearCofactor(Gamma)]), BACK));
}

/** RFC 9381 §5.4.4; undefined is the RFC's INVALID, which includes a non-canonical Γ and s ≥ q. */
function decodeProof<P>(curve: Curve<P>, proof: Uint8Array) {
  if (proof.length !== VRF_PROOF_BYTES) return undefined;
  const cString = proof.subarray(POINT_BYTES, POINT_BYTES + C_BYTES); // step 2
  const s = proof.subarray(POINT_BYTES + C_BYTES); // steps 3, 7
  if (compareBytes(s.toReversed(), ORDER) >= 0) return undefined; // step 8, before the costly step 4
  const Gamma = curve.decode(proof.subarray(0, POINT_BYTES)); // steps 1, 4
  return Gamma === undefined ? undefined : { Gamma, cString, s };
}
