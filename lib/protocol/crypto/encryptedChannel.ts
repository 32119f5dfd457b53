/**
 * An encrypted channel between two ends that know each other's public keys: they agree on a secret with X25519 (RFC 7748),
 * and each message is encrypted with ChaCha20-Poly1305 (RFC 8439) under its number. Who the other end is must be proven
 * besides. WebCrypto is of no use, because a message must be encrypted within the call that sends it.
 */
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { present } from "@/lib/base/assert";
import { nodeCrypto } from "@/lib/base/builtins";
import type { Bytes } from "@/lib/base/bytes";
import { taggedHash } from "./hash";
import { withNativeX25519 } from "./nativeX25519";
import { NOBLE_X25519, X25519_BYTES } from "./x25519";

const { sharedSecret } = withNativeX25519(NOBLE_X25519);
/** RFC 7748 §6.1: a public key is X25519(secret, 9). */
const BASE_POINT = new Uint8Array(X25519_BYTES).fill(9, 0, 1);

/** Of an encrypted message, beyond the plain one. */
export const AUTH_TAG_BYTES = 16;

/** One end's half, for one channel only: a second one would use the same keys and numbers again. */
export interface ChannelHalf {
  /** 32 bytes. */
  readonly publicKey: Bytes;
  /**
   * Null if `remote` is a point with which no secret comes about.
   * @param isFirst whether this end is the one that began; the other one must say the opposite
   */
  join(remote: Bytes, isFirst: boolean): EncryptedChannel | null;
}

/** Each direction has keys and numbers of its own. A number encrypts one message and no other. */
export interface EncryptedChannel {
  /** @param into receives the ciphertext and its tag, and is returned. It may start where `message` does. */
  encrypt(number: number, message: Uint8Array, into?: Bytes): Bytes;
  /** Null if the other end did not encrypt these bytes under this number. May overwrite `ciphertext`. */
  open(number: number, ciphertext: Bytes): Bytes | null;
}

/** ChaCha20-Poly1305 without associated data. */
export interface LinkCipher {
  encrypt(key: Bytes, nonce: Bytes, plain: Uint8Array, into: Bytes): void;
  /** @throws unless the tag is right */
  decrypt(key: Bytes, nonce: Bytes, ciphertext: Bytes): Bytes;
}

/** @param secret 32 fresh random bytes */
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
    // Node returns a Buffer, whose `slice` does not copy.
    return new Uint8Array(plain.buffer as ArrayBuffer, plain.byteOffset, plain.length);
  },
};

const nonceBytes = new Uint8Array(12);
const nonceView = new DataView(nonceBytes.buffer);

/** The next call overwrites the result. */
function nonceOf(number: number): Bytes {
  nonceView.setUint32(4, Math.floor(number / 2 ** 32));
  nonceView.setUint32(8, number >>> 0);
  return nonceBytes;
}
