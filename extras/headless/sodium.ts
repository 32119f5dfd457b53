/**
 * libsodium, where its native module loads. It signs and verifies in half the time of Node's OpenSSL, and encrypts a
 * vote in a fifth. Both give the same results, so without the module a validator is only slower.
 */
import Module from "node:module";
import { AEAD_TAG_BYTES } from "@/lib/protocol/crypto/chacha";
import type { LinkCipher } from "@/lib/protocol/crypto/encryptedChannel";

type View = Uint8Array;

/** The functions of sodium-native that are used here. Each throws if an argument has a wrong length. */
interface Sodium {
  crypto_sign_seed_keypair(publicKey: View, secretKey: View, seed: View): void;
  crypto_sign_detached(into: View, message: View, secretKey: View): void;
  crypto_sign_verify_detached(signature: View, message: View, publicKey: View): boolean;
  crypto_aead_chacha20poly1305_ietf_encrypt(into: View, plain: View, aad: null, _: null, nonce: View, key: View): void;
  /** @throws if the tag is wrong */
  crypto_aead_chacha20poly1305_ietf_decrypt(into: View, _: null, text: View, aad: null, nonce: View, key: View): void;
}

export const sodium = load();

function load(): Sodium | undefined {
  try {
    // The banner of the bundles already declares the name `createRequire`.
    return Module.createRequire(import.meta.url)("sodium-native");
  } catch {
    return undefined;
  }
}

export const sodiumCipher: LinkCipher | undefined = sodium && {
  encrypt: (key, nonce, plain, into) =>
    sodium.crypto_aead_chacha20poly1305_ietf_encrypt(into, plain, null, null, nonce, key),
  decrypt(key, nonce, ciphertext) {
    const plain = ciphertext.subarray(0, -AEAD_TAG_BYTES);
    sodium.crypto_aead_chacha20poly1305_ietf_decrypt(plain, null, ciphertext, null, nonce, key);
    return plain;
  },
};
