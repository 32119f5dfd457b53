import fc from "fast-check";
import { expect, test } from "vitest";
import { ascii } from "@/lib/protocol/crypto/hash";
import { crc32, guard, unflip, unguard } from "./checksum";

test("the check value of CRC-32 is 0xcbf43926", () => {
  expect(crc32(ascii("123456789"))).toBe(0xcbf43926);
  expect(crc32(ascii("56789"), crc32(ascii("1234")))).toBe(0xcbf43926);
});

const bytes = fc.uint8Array({ maxLength: 200 }).map((array) => new Uint8Array(array));

test("a record with a checksum is read back unchanged", () => {
  fc.assert(
    fc.property(bytes, (record) => {
      expect(unguard("slots/1", guard("slots/1", record))).toEqual(record);
    }),
  );
});

test("the checksum detects a flipped bit, a truncated record, and a record stored under another key", () => {
  fc.assert(
    fc.property(bytes, fc.nat(), fc.nat({ max: 7 }), (record, at, bit) => {
      const guarded = guard("slots/1", record);
      const flipped = guarded.slice();
      const index = at % guarded.length;
      flipped[index] = (flipped[index] as number) ^ (1 << bit);
      expect(unguard("slots/1", flipped)).toBeUndefined();
      expect(unguard("slots/2", guarded)).toBeUndefined();
      for (const length of [0, 1, 2, 3]) expect(unguard("slots/1", guarded.slice(0, length))).toBeUndefined();
    }),
  );
});

function withFlipped(guarded: Uint8Array, ...bits: readonly number[]): Uint8Array<ArrayBuffer> {
  const flipped = new Uint8Array(guarded);
  for (const bit of bits) flipped[bit >>> 3] = (flipped[bit >>> 3] as number) ^ (1 << (bit & 7));
  return flipped;
}

test("one flipped bit is corrected, and two flipped bits are never miscorrected", () => {
  fc.assert(
    fc.property(bytes, fc.nat(), fc.nat(), (record, first, second) => {
      const guarded = guard("slots/1", record);
      const [one, other] = [first % (8 * guarded.length), second % (8 * guarded.length)];
      expect(unflip("slots/1", withFlipped(guarded, one))).toEqual(record);
      expect(unflip("slots/2", guarded)).toBeUndefined();
      if (one !== other) expect(unflip("slots/1", withFlipped(guarded, one, other))).toBeUndefined();
    }),
  );
});
