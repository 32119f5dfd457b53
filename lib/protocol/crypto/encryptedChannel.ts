/**
 * An encrypted channel between two ends that know each other's public keys: they agree on a secret with X25519 (RFC 7748),
 * and each message is encrypted with ChaCha20-Poly1305 (RFC 8439) under its number. Who the other end is must be proven
 * besides. WebCrypto is of no use, because a message must be encrypted within the call that sends it.
 */
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { x25519 } from "@noble/curves/ed25519.js";
import { nodeCrypto } from "@/lib/base/builtins";
import { type Bytes, concatBytes } from "@/lib/base/bytes";
import { taggedHash } from "./hash";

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
  encrypt(number: number, message: Uint8Array): Bytes;
  /** Null if the other end did not encrypt these bytes under this number. */
  open(number: number, ciphertext: Uint8Array): Bytes | null;
}

/** ChaCha20-Poly1305 without associated data. `decrypt` throws unless the tag is right. */
export type LinkCipher = (key: Bytes, nonce: Bytes) => Record<"encrypt" | "decrypt", (bytes: Uint8Array) => Uint8Array>;

/** @param secret 32 fresh random bytes */
export function createChannelHalf(secret: Bytes, cipher: LinkCipher = builtInCipher): ChannelHalf {
  const publicKey = new Uint8Array(x25519.getPublicKey(secret));
  return {
    publicKey,
    join(remote, isFirst) {
      const shared = agree(secret, remote);
      if (shared === null) return null;
      const ends = isFirst ? [publicKey, remote] : [remote, publicKey];
      const ofFirst = taggedHash("rt/sealed-channel/first/v1", shared, ...ends);
      const ofSecond = taggedHash("rt/sealed-channel/second/v1", shared, ...ends);
      return channel(cipher, isFirst ? ofFirst : ofSecond, isFirst ? ofSecond : ofFirst);
    },
  };
}

const channel = (aead: LinkCipher, outgoing: Bytes, incoming: Bytes): EncryptedChannel => ({
  encrypt: (number, message) => asBytes(aead(outgoing, nonceOf(number)).encrypt(message)),
  open(number, ciphertext) {
    try {
      return asBytes(aead(incoming, nonceOf(number)).decrypt(ciphertext));
    } catch {
      return null;
    }
  },
});

/** A plain view of the same memory. Node returns a Buffer, whose `slice` does not copy. */
const asBytes = ({ buffer, byteOffset, length }: Uint8Array): Bytes =>
  new Uint8Array(buffer as ArrayBuffer, byteOffset, length);

const CIPHER = "chacha20-poly1305";
const TAG = { authTagLength: AUTH_TAG_BYTES };
const native = nodeCrypto?.getCiphers().includes(CIPHER) ? nodeCrypto : undefined;

function builtInCipher(key: Bytes, nonce: Bytes): ReturnType<LinkCipher> {
  if (native === undefined) return chacha20poly1305(key, nonce);
  return {
    encrypt(plain) {
      const cipher = native.createCipheriv(CIPHER, key, nonce, TAG);
      return concatBytes(cipher.update(plain), cipher.final(), cipher.getAuthTag());
    },
    decrypt(ciphertext) {
      const cipher = native.createDecipheriv(CIPHER, key, nonce, TAG);
      cipher.setAuthTag(ciphertext.subarray(-AUTH_TAG_BYTES));
      const plain = cipher.update(ciphertext.subarray(0, -AUTH_TAG_BYTES));
      cipher.final();
      return plain;
    },
  };
}

function agree(secret: Bytes, remote: Bytes): Bytes | null {
  try {
    return new Uint8Array(x25519.getSharedSecret(secret, remote));
  } catch {
    return null;
  }
}

function nonceOf(number: number): Bytes {
  const nonce = new Uint8Array(12);
  const view = new DataView(nonce.buffer);
  view.setUint32(4, Math.floor(number / 2 ** 32));
  view.setUint32(8, number >>> 0);
  return nonce;
}
