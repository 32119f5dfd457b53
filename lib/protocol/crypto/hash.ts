/**
 * SHA-256, plain and tagged. A tagged hash prefixes its input with a string that names the purpose, so that the same
 * bytes hash differently for different purposes. Network, block and transaction IDs and the seeds are tagged hashes.
 */
import { sha256 as nobleSha256 } from "@noble/hashes/sha2.js";
import { assert } from "@/lib/base/assert";
import { nodeCrypto } from "@/lib/base/builtins";
import { type Bytes, concatBytes, toHex } from "@/lib/base/bytes";

export const HASH_BYTES = 32;

let portable: (bytes: Uint8Array) => Bytes = nobleSha256;

/**
 * Makes this thread use a faster SHA-256 than the noble library's JavaScript implementation. The speed matters because
 * a validator computes five hashes for each transaction, and browsers are slow to optimize JavaScript in hidden tabs.
 */
export function hashWith(faster: (bytes: Uint8Array) => Bytes): void {
  portable = faster;
}

/** SHA-256 (FIPS 180-4): 32 bytes. */
export function sha256(bytes: Uint8Array): Bytes {
  if (nodeCrypto?.hash === undefined) return portable(bytes);
  // Ask Node.js for the digest as a string, and copy the bytes out. Allocating a Buffer would cost much more.
  const text = nodeCrypto.hash("sha256", bytes, "latin1");
  const digest = new Uint8Array(HASH_BYTES);
  for (let i = 0; i < HASH_BYTES; i++) digest[i] = text.charCodeAt(i);
  return digest;
}

/**
 * Returns the 32-byte SHA-256 of the ASCII tag followed by the parts, without delimiters. Two rules keep the input
 * unambiguous:
 * - Each purpose has its own tag, and no tag is a prefix of another.
 * - Each part has a fixed length, or encodes its own length.
 */
export function taggedHash(tag: string, ...parts: readonly Uint8Array[]): Bytes {
  return sha256(concatBytes(ascii(tag), ...parts));
}

/** {@link sha256} in hexadecimal. */
export const sha256Hex = (bytes: Uint8Array): string =>
  nodeCrypto?.hash?.("sha256", bytes, "hex") ?? toHex(portable(bytes));

/**
 * Encodes a tag as ASCII bytes. This function avoids TextEncoder, because its callers are platform-independent code, in
 * which the type checker forbids platform APIs.
 */
export function ascii(text: string): Bytes {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    assert(code < 0x80, "a tag is ASCII");
    bytes[i] = code;
  }
  return bytes;
}
