/**
 * Defines when an Ed25519 signature is valid. Implementations of RFC 8032 disagree on malformed keys and signatures,
 * and correct validators that disagree about a signature could fork. So the rule is ZIP-215, which is exact: points may
 * be encoded non-canonically, S must be below the group order, and the equation is cofactored. verifier.ts is the fast
 * way to the same result; signer.ts signs.
 */
import { ed25519 } from "@noble/curves/ed25519.js";
import { nodeBuffer, nodeCrypto } from "@/lib/base/builtins";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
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
  if (publicKey.length !== PUBLIC_KEY_BYTES) return false;
  const id = toHex(publicKey);
  const isAcceptable = judged.get(id) ?? decodeKey(publicKey) !== undefined;
  remember(judged, id, isAcceptable, JUDGED_KEYS_MAX);
  return isAcceptable;
}

/** Every presence and every copy of a genesis repeats the same keys, and decoding one takes a square root. */
const judged = new Map<string, boolean>();
/** Twice the signing and VRF keys of the largest table. */
const JUDGED_KEYS_MAX = 256;

/** The public key of 32 raw bytes (RFC 8032 §5.1.5). Node's OpenSSL spares a process the table that noble first computes. */
export function publicKeyOf(secretKey: Uint8Array): Bytes {
  if (nodeCrypto === undefined || nodeBuffer === undefined || secretKey.length !== SECRET_KEY_BYTES)
    return ed25519.getPublicKey(secretKey);
  const key = nodeCrypto.createPrivateKey({ format: "der", type: "pkcs8", key: pkcs8Of(secretKey) });
  return new Uint8Array(nodeBuffer.Buffer.from(key.export({ format: "jwk" }).x, "base64url"));
}

/** The PKCS #8 document of 32 raw bytes (RFC 8410 §7). */
export const pkcs8Of = (secretKey: Uint8Array): Bytes =>
  concatBytes(fromHex("302e020100300506032b657004220420"), secretKey);
