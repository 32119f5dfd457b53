import { sha256 } from "@noble/hashes/sha2.js";
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { loadWasmCurve } from "./wasmCurve";

const wasm = present(await loadWasmCurve(), "WebAssembly");

test.each([0, 1, 55, 56, 64, 2 ** 20, 2 ** 21, 65])("SHA-256 of %i bytes equals noble's", (length) => {
  const bytes = new Uint8Array(length + 1).fill(7, length >> 1).subarray(1);
  expect(wasm.sha256(bytes)).toEqual(sha256(bytes));
});
