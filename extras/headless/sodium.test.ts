import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { createChannelHalf } from "@/lib/protocol/crypto/encryptedChannel";
import { sodiumCipher } from "./sodium";

const random = (length: number) => new Uint8Array(randomBytes(length));

test.skipIf(sodiumCipher === undefined)("a link works between a peer with libsodium and a peer without", () => {
  const [first, second] = [createChannelHalf(random(32), sodiumCipher), createChannelHalf(random(32))];
  const ada = present(first.join(second.publicKey, true), "a channel");
  const ben = present(second.join(first.publicKey, false), "a channel");
  for (const length of [0, 1, 15, 16, 17, 250, 16_384]) {
    const bytes = random(length + 3).subarray(3);
    expect(ben.open(length, ada.encrypt(length, bytes))).toEqual(bytes);
    expect(ada.open(length, ben.encrypt(length, bytes))).toEqual(bytes);
    for (const end of [ada, ben]) {
      const both = Uint8Array.from([0, ...bytes, ...random(16)]).subarray(1);
      expect(end.encrypt(length, both.subarray(0, length), both), "in place").toEqual(end.encrypt(length, bytes));
    }
    expect(ada.open(length + 1, ben.encrypt(length, bytes))).toBeNull();
    expect(ada.open(length, bytes)).toBeNull();
  }
});
