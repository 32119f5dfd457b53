import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import evm from "@/extras/ethereum/engine/wasm/module.json" with { type: "json" };
import built from "@/lib/protocol/crypto/wasm/module.json" with { type: "json" };
import { FILE_POLICY } from "@/lib/server/http/policy";
import { WASM_MODULES, wasmSourcesFingerprint } from "./wasm";

test("the committed WebAssembly was built from the current sources (if not, run `npm run wasm`)", () => {
  expect(built.sources).toBe(wasmSourcesFingerprint(WASM_MODULES.curve.folder));
  expect(evm.sources).toBe(wasmSourcesFingerprint(WASM_MODULES.evm.folder));
});

test("the EVM's WebAssembly imports only functions to read state, fail and be stopped, so it has no clock and no randomness", () => {
  const module = new WebAssembly.Module(gunzipSync(Buffer.from(evm.base64, "base64")));
  const names = WebAssembly.Module.imports(module).map(({ name }) => name);
  expect(names.toSorted()).toEqual(["copy", "fail", "find", "watch"]);
});

test("the elliptic curve's WebAssembly imports only a source of random bytes", () => {
  const module = new WebAssembly.Module(Buffer.from(built.base64, "base64"));
  expect(WebAssembly.Module.imports(module)).toMatchObject([{ module: "host", name: "random" }]);
});

test("the Content Security Policy lets workers compile WebAssembly, but not evaluate JavaScript strings", () => {
  expect(FILE_POLICY.split("; ")).toContain("script-src 'self' 'wasm-unsafe-eval'");
});
