/** How hashes are displayed: a hue and four digits, so that a fork is visible, and a pattern for each key. */

/** Degrees from 80 to 320, from the first 16 bits of a hash in hexadecimal. The reds are left to failures. */
export const hueOf = (hash: string): number => 80 + Math.round((Number.parseInt(hash.slice(0, 4), 16) / 0x10000) * 240);

export const shortHash = (hash: string): string => hash.slice(0, 4);

/** `0x9f…c2`: the first and last digits of a long number. */
export const ends = (hex: string): string => `0x${hex.slice(0, 2)}…${hex.slice(-2)}`;

/** Columns and rows of a key's pattern. */
export const FACE_SIZE = 5;

/**
 * The filled cells of a key's pattern, mirrored left to right: 15 bits of the key, so about one pair in 33 000 looks
 * the same.
 */
export function faceOf(key: string): readonly { readonly x: number; readonly y: number }[] {
  const bits = Number.parseInt(key.slice(0, 4), 16);
  const half = Math.ceil(FACE_SIZE / 2);
  const cells: { x: number; y: number }[] = [];
  for (let y = 0; y < FACE_SIZE; y++) {
    for (let x = 0; x < half; x++) {
      if (((bits >> (y * half + x)) & 1) === 0) continue;
      cells.push({ x, y });
      if (x !== FACE_SIZE - 1 - x) cells.push({ x: FACE_SIZE - 1 - x, y });
    }
  }
  return cells;
}
