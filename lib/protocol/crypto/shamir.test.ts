import { expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { ascii, sha256 } from "./hash";
import { combineShares, shareAt } from "./shamir";

const secret = sha256(ascii("secret"));
const coefficients = (count: number) => Array.from({ length: count }, (_, i) => sha256(ascii(`coefficient ${i}`)));
const ALL_BYTES = Uint8Array.from({ length: 256 }, (_, i) => i);

/** Long multiplication of polynomials over GF(2), then long division. */
function naiveProduct(a: number, b: number): number {
  let product = 0;
  for (let bit = 0; bit < 8; bit++) if (b & (1 << bit)) product ^= a << bit;
  for (let bit = 14; bit >= 8; bit--) if (product & (1 << bit)) product ^= 0x11b << (bit - 8);
  return product;
}

const subsets = (n: number, size: number): number[][] =>
  Array.from({ length: 2 ** n }, (_, mask) =>
    Array.from({ length: n }, (_, i) => i + 1).filter((x) => mask & (1 << (x - 1))),
  ).filter((xs) => xs.length === size);

const combined = (xs: readonly number[], degree: number): string =>
  toHex(combineShares(new Map(xs.map((x) => [x, shareAt(secret, coefficients(degree), x)]))));

test("secret sharing multiplies every pair of bytes correctly in GF(256), the field of AES", () => {
  for (let x = 1; x < 256; x++)
    expect(toHex(shareAt(new Uint8Array(256), [ALL_BYTES], x))).toBe(toHex(ALL_BYTES.map((a) => naiveProduct(a, x))));
});

test.each([
  [4, 1],
  [7, 2],
  [10, 3],
])("with %i shares and f = %i, any f + 1 shares recover the secret, and f shares do not", (n, f) => {
  for (const xs of [...subsets(n, f + 1), ...subsets(n, n)]) expect(combined(xs, f)).toBe(toHex(secret));
  for (const xs of subsets(n, f)) expect(combined(xs, f)).not.toBe(toHex(secret));
});

test("the secret is recovered from the last 22 of 64 shares, and from shares at every x up to 255", () => {
  expect(
    combined(
      Array.from({ length: 22 }, (_, i) => 64 - i),
      21,
    ),
  ).toBe(toHex(secret));
  for (let x = 2; x < 256; x++) expect(combined([1, x], 1)).toBe(toHex(secret));
});

test("if three shares are needed, two shares are uniformly distributed and reveal nothing about the secret", () => {
  const linear = Uint8Array.from({ length: 2 ** 16 }, (_, i) => i >> 8);
  const square = Uint8Array.from({ length: 2 ** 16 }, (_, i) => i);
  for (const byte of [0, 0xa7]) {
    const at = (x: number) => shareAt(new Uint8Array(2 ** 16).fill(byte), [linear, square], x);
    const [first, second] = [at(3), at(7)];
    expect(new Set(Array.from(first, (value, i) => 256 * value + (second[i] ?? 0))).size).toBe(2 ** 16);
  }
});

test("refuses x = 0, where the share would be the secret", () => {
  for (const x of [0, 256]) expect(() => shareAt(secret, coefficients(1), x)).toThrow("from 1 to 255");
});
