/**
 * Decodes points of edwards25519, for Ed25519 keys in a genesis and for the VRF. This file accepts only the canonical
 * encoding of a point. Signature verification (ed25519.ts) also accepts non-canonical encodings, as ZIP-215 requires.
 */
import { ed25519 } from "@noble/curves/ed25519.js";

export const Point = ed25519.Point;
export type Point = InstanceType<typeof ed25519.Point>;

export const POINT_BYTES = 32;

/** The point, or undefined if the bytes are not the canonical encoding of one. RFC 8032 §5.1.3. */
export function decodePoint(bytes: Uint8Array): Point | undefined {
  if (bytes.length !== POINT_BYTES) return undefined;
  try {
    return Point.fromBytes(bytes, false);
  } catch {
    return undefined;
  }
}

/**
 * Decodes a public key. Returns undefined if the key is not canonically encoded, is not on the curve, or has small
 * order. With a key of small order, one signature is valid for many messages (P1), and the VRF output is not unique
 * (RFC 9381 §5.4.5).
 */
export function decodeKey(publicKey: Uint8Array): Point | undefined {
  const point = decodePoint(publicKey);
  return point === undefined || point.isSmallOrder() ? undefined : point;
}
