/**
 * Defines when an Ed25519 signature is valid. Implementations of RFC 8032 disagree on malformed keys and signatures,
 * and correct validators that disagree about a signature could fork. So the rule is ZIP-215, which is exact: points may
 * be encoded non-canonically, S must be below the group order, and the equation is cofactored. verifier.ts is the fast
 * way to the same result; signer.ts signs.
 */
import { ed25519 } from "@noble/curves/ed25519.js";
import { decodeKey } from "./point";

export const SECRET_KEY_BYTES = 32;
export const PUBLIC_KEY_BYTES = 32;
export const SIGNATURE_BYTES = 64;

/**
 * Whether the signature is valid under ZIP-215 (https://zips.z.cash/zip-0215). False for a wrong length; never throws.
 */
export function verifyZip215(signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): boolean {
  if (signature.length !== SIGNATURE_BYTES || publicKey.length !== PUBLIC_KEY_BYTES) return false;
  return ed25519.verify(signature, message, publicKey, { zip215: true });
}

/** Whether a genesis may contain this key: canonical encoding, on the curve, not of small order. // P1 */
export function isAcceptableKey(publicKey: Uint8Array): boolean {
  return decodeKey(publicKey) !== undefined;
}
