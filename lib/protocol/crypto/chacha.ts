/** ChaCha20-Poly1305 (RFC 8439). It runs in constant time without hardware support, unlike AES in JavaScript. */
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import type { Bytes } from "@/lib/base/bytes";

export const AEAD_KEY_BYTES = 32;
export const AEAD_NONCE_BYTES = 12;
export const AEAD_TAG_BYTES = 16;

export interface AeadKey {
  readonly key: Bytes;
  readonly nonce: Bytes;
}

/** Encrypts `plain`, and returns the ciphertext followed by the authentication tag. */
export const aeadEncrypt = ({ key, nonce }: AeadKey, aad: Bytes, plain: Bytes): Bytes =>
  chacha20poly1305(key, nonce, aad).encrypt(plain);

/** Returns the plaintext, or null if the authentication tag is wrong. */
export function aeadDecrypt({ key, nonce }: AeadKey, aad: Bytes, ciphertext: Bytes): Bytes | null {
  try {
    return chacha20poly1305(key, nonce, aad).decrypt(ciphertext);
  } catch {
    return null;
  }
}
