import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ends, FACE_SIZE, faceOf, hueOf, shortHash } from "./hashes";

const hash = fc.string({ unit: fc.constantFrom(..."0123456789abcdef"), minLength: 64, maxLength: 64 });

describe("hashes on screen", () => {
  test.each([
    ["0000", 80],
    ["8000", 200],
    ["4000", 140],
    ["ffff", 320],
  ])("the hue of %s… is %i°", (digits, hue) => expect(hueOf(digits.padEnd(64, "0"))).toBe(hue));

  test("are shortened to their first digits, and long numbers to both ends", () => {
    expect(shortHash("55a393607a9d")).toBe("55a3");
    expect(ends("9f00000000c2")).toBe("0x9f…c2");
  });

  test("every hash gives a hue from 0° to 360° and a symmetric identicon", () => {
    fc.assert(
      fc.property(hash, (key) => {
        expect(hueOf(key)).toBeGreaterThanOrEqual(0);
        expect(hueOf(key)).toBeLessThan(360);
        const cells = new Set(faceOf(key).map(({ x, y }) => `${x},${y}`));
        for (const { x, y } of faceOf(key)) expect(cells.has(`${FACE_SIZE - 1 - x},${y}`)).toBe(true);
      }),
    );
  });

  test("each 15-bit value gives a different identicon", () => {
    const faces = new Set(
      Array.from({ length: 2 ** 15 }, (_, bits) => JSON.stringify(faceOf(bits.toString(16).padStart(4, "0")))),
    );
    expect(faces.size).toBe(2 ** 15);
  });
});
