import * as noble from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { expand, extract, plainHmac } from "./hkdf";
import { loadWasmCurve } from "./wasm/wasmCurve";

const bytes = (length: number, first: number) => Uint8Array.from({ length }, (_, i) => first + 7 * i);

describe.each([
  ["JavaScript", plainHmac],
  ["WebAssembly", present(await loadWasmCurve(), "WebAssembly").hmac],
])("HKDF in %s", (_, hmac) => {
  test("matches the noble library for every input length from 0 to 600 bytes", () => {
    for (let length = 0; length <= 600; length++) {
      const [salt, prk, input] = [bytes(length % 65, 1), bytes(32, length), bytes(length, 3)];
      const parts = [input.slice(0, length % 7), input.slice(length % 7)];
      expect(toHex(extract(salt, parts, hmac))).toBe(toHex(noble.extract(sha256, input, salt)));
      expect(toHex(expand(prk, parts, length % 33, hmac))).toBe(toHex(noble.expand(sha256, prk, input, length % 33)));
    }
  });

  test("throws for an output over 32 bytes or a salt over 64 bytes", () => {
    expect(() => expand(bytes(32, 0), [], 33, hmac)).toThrow("one block");
    expect(() => extract(bytes(65, 0), [], hmac)).toThrow("fits into a block");
  });
});
