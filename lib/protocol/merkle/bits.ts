/**
 * Bit operations on log sizes and positions, exact for integers from 0 to 2^53 − 1. JavaScript's own shift operators
 * truncate their operand to 32 bits. These functions rely instead on division by a power of two, which is exact, and on
 * `&`, which is exact for the lowest bits.
 */

const WORD = 2 ** 32;

/** ⌊n / 2^bits⌋ */
export const shiftRight = (n: number, bits: number): number =>
  n < WORD && bits < 32 ? n >>> bits : Math.floor(n / 2 ** bits);

/**
 * The position of the highest 1 bit: ⌊log₂ n⌋ for n > 0, and −1 for 0. `Math.log2` is not exact enough: for example, it
 * returns 53 for 2^53 − 1.
 */
export const highestBit = (n: number): number => (n < WORD ? 31 - Math.clz32(n) : 63 - Math.clz32(n / WORD));

/** The number of 0 bits below the lowest 1 bit, e.g. 2 for 12 (binary 1100). `n` must be above 0. */
export function trailingZeros(n: number): number {
  const low = n | 0;
  return low === 0 ? 32 + trailingZeros(n / WORD) : 31 - Math.clz32(low & -low);
}

export function countOnes(n: number): number {
  let ones = n < WORD ? 0 : countOnes(Math.floor(n / WORD));
  for (let rest = n | 0; rest !== 0; rest &= rest - 1) ones++;
  return ones;
}
