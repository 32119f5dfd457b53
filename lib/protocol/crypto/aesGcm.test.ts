import { describe, expect, test } from "vitest";
import { fromHex, toHex } from "@/lib/base/bytes";
import { AES_KEY_BYTES, decryptOnce, encryptOnce } from "./aesGcm";

const KEY = new Uint8Array(AES_KEY_BYTES);
const ENGINES = [
  ["WebCrypto", crypto.subtle],
  ["JavaScript", undefined],
] as const;

describe.each(ENGINES)("AES-GCM by %s", (_name, subtle) => {
  // McGrew and Viega, "The Galois/Counter Mode of Operation", appendix B: test cases 1 and 2.
  test.each([
    ["", "58e2fccefa7e3061367f1d57a4e7455a"],
    ["00000000000000000000000000000000", "0388dace60b6a392f328c2b971b2fe78ab6e47d42cec13bdf53a67b21257bddf"],
  ])("encrypts %j as in the test vector", async (plain, encrypted) => {
    expect(toHex(await encryptOnce(subtle, KEY, fromHex(plain)))).toBe(encrypted);
  });

  test("gives ciphertext that WebCrypto and JavaScript both decrypt, unless the key or the ciphertext is changed", async () => {
    const key = crypto.getRandomValues(new Uint8Array(AES_KEY_BYTES));
    const plain = new TextEncoder().encode("Zoë was silent");
    const encrypted = await encryptOnce(subtle, key, plain);
    for (const [, other] of ENGINES) expect(await decryptOnce(other, key, encrypted)).toEqual(plain);
    expect(await decryptOnce(subtle, KEY, encrypted)).toBeNull();
    expect(await decryptOnce(subtle, key.slice(1), encrypted)).toBeNull();
    expect(await decryptOnce(subtle, key, encrypted.slice(0, 5))).toBeNull();
    encrypted[3] = (encrypted[3] ?? 0) ^ 1;
    expect(await decryptOnce(subtle, key, encrypted)).toBeNull();
  });
});
