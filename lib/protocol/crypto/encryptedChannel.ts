/**
 * An encrypted channel between two ends that know each other's public keys. The ends agree on a secret with X25519
 * (RFC 7748), and encrypt each message with ChaCha20-Poly1305 (RFC 8439), using the message's number as the nonce. The
 * caller must authenticate the other end separately. WebCrypto cannot be used: it is asynchronous, and a message must
 * be encrypted within the call that sends it.
 */
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { present } from "@/lib/base/assert";
import { nodeCrypto } from "@/lib/base/builtins";
import type { Bytes } from "@/lib/base/bytes";
import { taggedHash } from "./hash";
import { withNativeX25519 } from "./nativeX25519";
import { NOBLE_X25519, X25519_BYTES } from "./x25519";

const { sharedSecret } = withNativeX25519(NOBLE_X25519);
/** The base point of X25519, u = 9. A public key is X25519(secret, 9) (RFC 7748 §6.1). */
const BASE_POINT = new Uint8Array(X25519_BYTES).fill(9, 0, 1);

/** The length of the authentication tag, which encryption adds to each message. */
export const AUTH_TAG_BYTES = 16;

/**
 * One end's state in the X25519 key exchange that sets up a channel. Create a new `ChannelHalf` for each channel.
 * Otherwise two channels could have the same keys and nonces, which would break the encryption.
 */
export interface ChannelHalf {
  /** This end's X25519 public key, 32 bytes. The other end passes it to its own `join`. */
  readonly publicKey: Bytes;
  /**
   * Completes the key exchange. Returns null if the public key `remote` is a point that yields no shared secret.
   * @param isFirst whether this end initiated the channel; the other end must pass the opposite value
   */
  join(remote: Bytes, isFirst: boolean): EncryptedChannel | null;
}

/**
 * An established channel. Each direction has its own key and its own message numbers. The caller must never use a
 * number for two messages.
 */
export interface EncryptedChannel {
  /**
   * Encrypts a message, with `number` as the nonce. Writes the ciphertext and its tag to `into`, and returns `into`. To
   * encrypt in place, let `into` begin at the same memory address as `message`.
   */
  encrypt(number: number, message: Uint8Array, into?: Bytes): Bytes;
  /**
   * Decrypts a message. Returns null if the other end did not encrypt these bytes under this number. May overwrite
   * `ciphertext`.
   */
  open(number: number, ciphertext: Bytes): Bytes | null;
}

/** ChaCha20-Poly1305 without associated data. */
export interface LinkCipher {
  encrypt(key: Bytes, nonce: Bytes, plain: Uint8Array, into: Bytes): void;
  /** @throws if the authentication tag is wrong */
  decrypt(key: Bytes, nonce: Bytes, ciphertext: Bytes): Bytes;
}

/**
 * Starts this end's half of a key exchange.
 * @param secret 32 fresh random bytes
 */
export function createChannelHalf(secret: Bytes, cipher: LinkCipher = builtInCipher): ChannelHalf {
  const publicKey = present(sharedSecret(secret, BASE_POINT), "a public key");
  return {
    publicKey,
    join(remote, isFirst) {
      const shared = sharedSecret(secret, remote);
      if (shared === null) return null;
      const ends = isFirst ? [publicKey, remote] : [remote, publicKey];
      const ofFirst = taggedHash("rt/sealed-channel/first/v1", shared, ...ends);
      const ofSecond = taggedHash("rt/sealed-channel/second/v1", shared, ...ends);
      return channel(cipher, isFirst ? ofFirst : ofSecond, isFirst ? ofSecond : ofFirst);
    },
  };
}

const channel = (aead: LinkCipher, outgoing: Bytes, incoming: Bytes): EncryptedChannel => ({
  encrypt(number, message, into = new Uint8Array(message.length + AUTH_TAG_BYTES)) {
    aead.encrypt(outgoing, nonceOf(number), message, into);
    return into;
  },
  open(number, ciphertext) {
    try {
      return aead.decrypt(incoming, nonceOf(number), ciphertext);
    } catch {
      return null;
    }
  },
});

const CIPHER = "chacha20-poly1305";
const TAG = { authTagLength: AUTH_TAG_BYTES };
const native = nodeCrypto?.getCiphers().includes(CIPHER) ? nodeCrypto : undefined;

const builtInCipher: LinkCipher = {
  encrypt(key, nonce, plain, into) {
    if (native === undefined) return into.set(chacha20poly1305(key, nonce).encrypt(plain));
    const cipher = native.createCipheriv(CIPHER, key, nonce, TAG);
    into.set(cipher.update(plain));
    cipher.final();
    into.set(cipher.getAuthTag(), plain.length);
  },
  decrypt(key, nonce, ciphertext) {
    if (native === undefined) return chacha20poly1305(key, nonce).decrypt(ciphertext);
    const decipher = native.createDecipheriv(CIPHER, key, nonce, TAG);
    decipher.setAuthTag(ciphertext.subarray(-AUTH_TAG_BYTES));
    const plain = decipher.update(ciphertext.subarray(0, -AUTH_TAG_BYTES));
    decipher.final();
    // Returns a plain Uint8Array, not Node's Buffer. Callers expect `slice` to copy, and a Buffer's `slice` does not.
    return new Uint8Array(plain.buffer as ArrayBuffer, plain.byteOffset, plain.length);
  },
};

const nonceBytes = new Uint8Array(12);
const nonceView = new DataView(nonceBytes.buffer);

/** The nonce for a message number. The buffer is shared, so the next call overwrites the result. */
function nonceOf(number: number): Bytes {
  nonceView.setUint32(4, Math.floor(number / 2 ** 32));
  nonceView.setUint32(8, number >>> 0);
  return nonceBytes;
}
