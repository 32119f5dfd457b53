/**
 * Shamir's secret sharing. Each byte of the secret is shared separately, in the finite field that AES uses: GF(2⁸)
 * modulo x⁸ + x⁴ + x³ + x + 1. To avoid timing leaks, no branch or array index depends on a secret. This file does not
 * verify shares: a wrong share gives a wrong secret, which the caller must detect.
 */
import { assert } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";

/**
 * Returns the share for `x`, which is the value of the polynomial secret + c₁·x + … + cₜ·xᵗ. Any t + 1 shares recover
 * the secret. If the t coefficients are uniformly random, t shares reveal nothing about the secret.
 */
export function shareAt(secret: Bytes, coefficients: readonly Bytes[], x: number): Bytes {
  assert(isShareIndex(x), "a share's x is from 1 to 255");
  const share = secret.slice();
  let power = 1;
  for (const coefficient of coefficients) {
    power = multiply(power, x);
    addMultiple(share, coefficient, power);
  }
  return share;
}

/** Recovers the secret by Lagrange interpolation at 0. `shares` maps the x of each share to its value. */
export function combineShares(shares: ReadonlyMap<number, Bytes>): Bytes {
  const [first] = shares.values();
  assert(first !== undefined, "there is a share");
  const secret = new Uint8Array(first.length);
  for (const [x, share] of shares) {
    assert(isShareIndex(x), "a share's x is from 1 to 255");
    let [numerator, denominator] = [1, 1];
    for (const other of shares.keys()) {
      if (other === x) continue;
      numerator = multiply(numerator, other);
      denominator = multiply(denominator, other ^ x);
    }
    addMultiple(secret, share, multiply(numerator, invert(denominator)));
  }
  return secret;
}

/** Whether a share may have this x. Zero is excluded, because the value at 0 is the secret itself. */
const isShareIndex = (x: number): boolean => Number.isInteger(x) && x >= 1 && x <= 255;

function addMultiple(sum: Bytes, term: Bytes, factor: number): void {
  assert(term.length === sum.length, "secret, coefficients and shares have one length");
  for (let i = 0; i < sum.length; i++) sum[i] = (sum[i] as number) ^ multiply(term[i] as number, factor);
}

/** Multiplies in GF(2⁸) by shifting and adding. It uses masks instead of branches, to run in constant time. */
function multiply(a: number, b: number): number {
  let product = 0;
  for (let bit = 7; bit >= 0; bit--) product = (product << 1) ^ (0x11b & -(product >> 7)) ^ (a & -((b >> bit) & 1));
  return product;
}

/** The multiplicative inverse in GF(2⁸): a²⁵⁴ = a² · a⁴ · … · a¹²⁸. */
function invert(a: number): number {
  let [inverse, square] = [1, a];
  for (let i = 0; i < 7; i++) {
    square = multiply(square, square);
    inverse = multiply(inverse, square);
  }
  return inverse;
}
