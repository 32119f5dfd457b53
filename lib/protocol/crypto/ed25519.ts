/**
 * Defines when an Ed25519 signature is valid. Implementations of RFC 8032 disagree on malformed keys and signatures,
 * and validators that disagree about a signature could fork. This project therefore follows ZIP-215, which decides
 * every case: points may be encoded non-canonically, the scalar S must be below the group order, and verification uses
 * the cofactored equation. verifier.ts computes the same result faster, and signer.ts creates signatures.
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

/** P1: whether a genesis may contain this key. It must be canonically encoded, on the curve, and not of small order. */
export function isAcceptableKey(publicKey: Uint8Array): boolean {
  if (publicKey.length !== PUBLIC_KEY_BYTES) return false;
  const id = toHex(publicKey);
  const isAcceptable = judged.get(id) ?? decodeKey(publicKey) !== undefined;
  remember(judged, id, isAcceptable, JUDGED_KEYS_MAX);
  return isAcceptable;
}

/**
 * Caches the results of {@link isAcceptableKey}, because decoding a key requires a costly square root. The same keys
 * are checked many times: they arrive in every copy of a genesis, and whenever a peer announces itself.
 */
const judged = new Map<string, boolean>();
/**
 * The size of the cache `judged`: enough for two validator sets of 64 seats, each seat with a signing and a VRF key.
 */
const JUDGED_KEYS_MAX = 256;

/**
 * Derives the public key from a 32-byte secret key (RFC 8032 §5.1.5). In Node.js this function uses OpenSSL, because
 * the first call to the noble library is slow: it precomputes a lookup table.
 */
export function publicKeyOf(secretKey: Uint8Array): Bytes {
  if (nodeCrypto === undefined || nodeBuffer === undefined || secretKey.length !== SECRET_KEY_BYTES)
    return ed25519.getPublicKey(secretKey);
  const key = nodeCrypto.createPrivateKey({ format: "der", type: "pkcs8", key: pkcs8Of(secretKey) });
  return new Uint8Array(nodeBuffer.Buffer.from(key.export({ format: "jwk" }).x, "base64url"));
}

/** The PKCS #8 encoding of a 32-byte secret key (RFC 8410 §7). */
export const pkcs8Of = (secretKey: Uint8Array): Bytes =>
  concatBytes(fromHex("302e020100300506032b657004220420"), secretKey);
