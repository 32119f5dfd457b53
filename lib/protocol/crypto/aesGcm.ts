/**
 * AES-GCM (NIST SP 800-38D) with single-use keys, for data that only the holder of the key may read. Pages served over
 * plain HTTP have no WebCrypto, so they use a JavaScript implementation.
 */
import type { Bytes } from "@/lib/base/bytes";

export const AES_KEY_BYTES = 16;
/** The nonce is constant, which is safe because each key encrypts only one message. */
const NONCE = new Uint8Array(12);
const NAME = "AES-GCM";

/**
 * Encrypts one message with AES-GCM.
 * @param key fresh random bytes. Encrypting a second message with the same key would reveal both messages.
 */
export async function encryptOnce(subtle: SubtleCrypto | undefined, key: Bytes, plain: Bytes): Promise<Bytes> {
  if (subtle === undefined) return new Uint8Array((await ownCipher(key)).encrypt(plain));
  const imported = await subtle.importKey("raw", key, NAME, false, ["encrypt"]);
  return new Uint8Array(await subtle.encrypt({ name: NAME, iv: NONCE }, imported, plain));
}

/** Returns the plaintext, or null if the bytes were not encrypted with this key or have been modified. */
export async function decryptOnce(
  subtle: SubtleCrypto | undefined,
  key: Bytes,
  encrypted: Bytes,
): Promise<Bytes | null> {
  try {
    if (subtle === undefined) return new Uint8Array((await ownCipher(key)).decrypt(encrypted));
    const imported = await subtle.importKey("raw", key, NAME, false, ["decrypt"]);
    return new Uint8Array(await subtle.decrypt({ name: NAME, iv: NONCE }, imported, encrypted));
  } catch {
    return null;
  }
}

/** The JavaScript cipher. It is imported lazily, because only platforms without WebCrypto need it. */
const ownCipher = async (key: Bytes) => (await import("@noble/ciphers/aes.js")).gcm(key, NONCE);
