/**
 * HKDF with SHA-256 (RFC 5869), for outputs of at most 32 bytes.
 *
 * This file has its own HMAC, because the noble library's is slow: its HMAC objects cost three times as much as the two
 * hashes that an HMAC needs. The speed matters, because encrypting a sealed transaction takes eight HMACs per
 * validator. A test compares this HMAC with noble's.
 */
import { assert } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { HASH_BYTES, sha256 } from "./hash";

/** HMAC-SHA256 (RFC 2104) of the concatenated parts. The key has at most 64 bytes. */
export type Hmac = (key: Bytes, parts: readonly Bytes[]) => Bytes;

/** HKDF-Extract (RFC 5869 §2.2): derives a 32-byte pseudorandom key from the input key material `ikm`. */
export const extract = (salt: Bytes, ikm: readonly Bytes[], hmac: Hmac = plainHmac): Bytes => hmac(salt, ikm);

/**
 * HKDF-Expand (RFC 5869 §2.3): derives up to 32 bytes from the pseudorandom key `prk`. One HMAC yields 32 bytes, so
 * only the RFC's first output block, T(1), is computed.
 */
export function expand(prk: Bytes, info: readonly Bytes[], length: number, hmac: Hmac = plainHmac): Bytes {
  assert(length <= HASH_BYTES, "the output has at most one block");
  const block = hmac(prk, [...info, FIRST_COUNTER]);
  return length === HASH_BYTES ? block : block.slice(0, length);
}

/** Returns the key's length. Throws if the key is longer than the 64 bytes that an {@link Hmac} accepts. */
export function hmacKeyLength({ length }: Bytes): number {
  assert(length <= BLOCK_BYTES, "the key fits into a block");
  return length;
}

/** An {@link Hmac} that needs no WebAssembly. */
export function plainHmac(key: Bytes, parts: readonly Bytes[]): Bytes {
  const length = parts.reduce((sum, part) => sum + part.length, BLOCK_BYTES);
  const input = length <= scratch.length ? scratch : new Uint8Array(length);
  writePaddedKey(input, key, 0x36);
  let at = BLOCK_BYTES;
  for (const part of parts) {
    input.set(part, at);
    at += part.length;
  }
  const inner = sha256(input.subarray(0, length));
  writePaddedKey(input, key, 0x5c);
  input.set(inner, BLOCK_BYTES);
  const outer = sha256(input.subarray(0, BLOCK_BYTES + HASH_BYTES));
  input.fill(0, 0, Math.max(length, BLOCK_BYTES + HASH_BYTES));
  return outer;
}

function writePaddedKey(into: Bytes, key: Bytes, pad: number): void {
  into.fill(pad, hmacKeyLength(key), BLOCK_BYTES);
  for (let i = 0; i < key.length; i++) into[i] = (key[i] as number) ^ pad;
}

const BLOCK_BYTES = 64;
const FIRST_COUNTER = Uint8Array.of(1);
const scratch = new Uint8Array(512);
