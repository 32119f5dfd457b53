/**
 * The edwards25519 operations that the VRF needs, and their implementation with the noble library, which runs
 * everywhere. wasm/wasmCurve.ts has a faster implementation.
 */
import { mulAddUnsafe } from "@noble/curves/abstract/curve.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { type Bytes, concatBytes } from "@/lib/base/bytes";
import { decodePoint, Point } from "./point";

/**
 * An implementation of edwards25519. Every scalar argument must be below the group order. `P` is the implementation's
 * own type for points, so a point cannot be passed to another implementation.
 */
export interface Curve<P = unknown> {
  readonly B: P;
  /** Returns the point, or undefined if the bytes are not the canonical encoding of a point. */
  decode(bytes: Uint8Array): P | undefined;
  /** Returns the concatenated encodings of the points. */
  encode(points: readonly P[]): Bytes;
  isSmallOrder(point: P): boolean;
  clearCofactor(point: P): P;
  /** Computes k·P in constant time, so the scalar k may be secret. It must be above 0. */
  multiply(k: bigint, P: P): P;
  /** Computes s·P − c·Q in variable time, so the scalars s and c must be public. Each is 32 little-endian bytes. */
  difference(s: Uint8Array, P: P, c: Uint8Array, Q: P): P;
  sha512(bytes: Uint8Array): Bytes;
}

export const NOBLE_CURVE: Curve<Point> = {
  B: Point.BASE,
  decode: decodePoint,
  encode: (points) => concatBytes(...points.map((point) => point.toBytes())),
  isSmallOrder: (point) => point.isSmallOrder(),
  clearCofactor: (point) => point.clearCofactor(),
  multiply: (k, P) => P.multiply(k),
  // Computes s·P − c·Q. If P is the base point B, noble has precomputed its multiples, so s·P is cheap. For any other
  // P, `mulAddUnsafe` computes both products in one double-and-add loop, which saves half of the doublings.
  difference(sBytes, P, cBytes, Q) {
    const [s, c] = [Point.Fn.fromBytes(sBytes), Point.Fn.fromBytes(cBytes)];
    return P === Point.BASE
      ? P.multiplyUnsafe(s).subtract(Q.multiplyUnsafe(c))
      : mulAddUnsafe(Point, [P, Q.negate()], [s, c]);
  },
  sha512,
};
