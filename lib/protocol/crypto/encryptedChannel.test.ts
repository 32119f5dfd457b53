import { describe, expect, test } from "vitest";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import { AUTH_TAG_BYTES, createChannelHalf, type EncryptedChannel } from "./encryptedChannel";

const ADA = fromHex("77076d0a7318a57d3c16c17251b26645df4c2f92ebc0992ac177fba51db92c2a");
const BEN = fromHex("5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb");
const TEXT = new TextEncoder().encode("a vote") as Bytes;

function pair(): [EncryptedChannel, EncryptedChannel] {
  const [ada, ben] = [createChannelHalf(ADA), createChannelHalf(BEN)];
  return [ada.join(ben.publicKey, true), ben.join(ada.publicKey, false)] as [EncryptedChannel, EncryptedChannel];
}

describe("an encrypted channel", () => {
  test("decrypts messages in both directions, only with the right sequence number", () => {
    const [ada, ben] = pair();
    const ciphertext = ada.encrypt(7, TEXT);
    expect(ciphertext).toHaveLength(TEXT.length + AUTH_TAG_BYTES);
    expect(ben.open(7, ciphertext)).toEqual(TEXT);
    expect(ben.open(8, ciphertext)).toBeNull();
    expect(ada.open(2 ** 40, ben.encrypt(2 ** 40, TEXT))).toEqual(TEXT);
    expect(ada.open(0, ben.encrypt(2 ** 32, TEXT))).toBeNull();
  });

  test("rejects modified, reflected and truncated ciphertexts", () => {
    const [ada, ben] = pair();
    const ciphertext = ada.encrypt(0, TEXT);
    for (let at = 0; at < ciphertext.length; at++) {
      const changed = ciphertext.slice();
      changed[at] = (changed[at] ?? 0) ^ 1;
      expect(ben.open(0, changed)).toBeNull();
    }
    expect(ada.open(0, ciphertext)).toBeNull();
    expect(ben.open(0, ciphertext.subarray(0, AUTH_TAG_BYTES - 1))).toBeNull();
  });

  test("cannot be established with a public key that has small order or is too short", () => {
    expect(createChannelHalf(ADA).join(new Uint8Array(32), true)).toBeNull();
    expect(createChannelHalf(ADA).join(new Uint8Array(31), true)).toBeNull();
  });
});
