/** X25519 (RFC 7748), and the X25519 key pair that corresponds to an Ed25519 or VRF key pair. */
import { ed25519, x25519 } from "@noble/curves/ed25519.js";
import type { Bytes } from "@/lib/base/bytes";

export const X25519_BYTES = 32;

/** X25519 key exchange. Secrets and public keys have 32 bytes. Each call clamps the secret (RFC 7748 §5). */
export interface X25519 {
  publicKey(secret: Bytes): Bytes;
  /**
   * The shared secret, or null if it is all zeros. It is all zeros if and only if the public key has small order (RFC
   * 7748 §6.1).
   */
  sharedSecret(secret: Bytes, publicKey: Bytes): Bytes | null;
  /**
   * Converts an Ed25519 or VRF public key to an X25519 key, and prepares that key for many exchanges.
   * @throws like {@link montgomeryKeyOf}
   */
  peerOf(edwardsKey: Bytes): X25519Peer;
}

/** A peer's public key, prepared for repeated key exchanges. An implementation may cache values to speed them up. */
export interface X25519Peer {
  readonly publicKey: Bytes;
  /**
   * Runs one key exchange with this peer. Returns the public key of the ephemeral `secret`, and the shared secret as
   * {@link X25519.sharedSecret} computes it.
   */
  exchange(secret: Bytes): { readonly publicKey: Bytes; readonly shared: Bytes | null };
}

/** An {@link X25519Peer} that keeps no precomputed values. */
export const plainPeer = (dh: Omit<X25519, "peerOf">, publicKey: Bytes): X25519Peer => ({
  publicKey,
  exchange: (secret) => ({ publicKey: dh.publicKey(secret), shared: dh.sharedSecret(secret, publicKey) }),
});

/**
 * Returns the shared secret, or null if it is all zeros. Reads every byte, so that the running time does not depend on
 * the result (RFC 7748 §6.1).
 */
export const unlessZero = (shared: Bytes): Bytes | null =>
  shared.reduce((bits, byte) => bits | byte, 0) === 0 ? null : shared;

export const NOBLE_X25519: X25519 = {
  publicKey: (secret) => x25519.getPublicKey(secret),
  sharedSecret(secret, publicKey) {
    try {
      return x25519.getSharedSecret(secret, publicKey);
    } catch {
      return null;
    }
  },
  peerOf: (edwardsKey) => plainPeer(NOBLE_X25519, montgomeryKeyOf(edwardsKey)),
};

/**
 * Converts an Ed25519 or VRF public key (an Edwards point) to an X25519 public key (a Montgomery u-coordinate):
 * u = (1 + y) / (1 − y), RFC 7748 §4.1. A point and its negation give the same u.
 * @throws Error if the bytes are not the canonical encoding of a point, or encode the identity
 */
export const montgomeryKeyOf = (edwardsKey: Bytes): Bytes => ed25519.utils.toMontgomery(edwardsKey);

/**
 * Converts an Ed25519 or VRF secret key to an X25519 secret. The result is the secret scalar of RFC 8032 §5.1.5: the
 * first half of the key's SHA-512 hash, clamped.
 */
export const montgomerySecretOf = (edwardsSecret: Bytes): Bytes => ed25519.utils.toMontgomerySecret(edwardsSecret);
