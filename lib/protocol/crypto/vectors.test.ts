/** The published vector files in the folder `ROUNDTABLE_VECTORS`, if set. tools/README.md lists their sources. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { fromHex, toHex } from "@/lib/base/bytes";
import { verifyZip215 } from "./ed25519";
import { openSigningKey } from "./signer";
import {
  asBatch,
  ed25519Verdicts,
  type SpeccheckFile,
  speccheckCases,
  unsafeAcceptances,
  type Verify,
  type WycheproofFile,
  wrongVerdicts,
  wycheproofCases,
  type Zip215File,
  zip215Cases,
} from "./testing/vectors";
import { createVerifier } from "./verifier";
import { loadWasmCurve } from "./wasm/wasmCurve";

const folder = process.env.ROUNDTABLE_VECTORS ?? "";
const absent = folder === "";

const wasm = present(await loadWasmCurve(), "WebAssembly");

const engines: readonly [string, Verify][] = [
  ["noble's ZIP-215", verifyZip215],
  ["both engines", createVerifier(globalThis.crypto.subtle).verify],
  ["WebAssembly", asBatch(wasm)],
  ["WebAssembly, singly", (signature, bytes, key) => wasm.verify({ key, bytes, signature })],
];

describe.each(engines)("with %s", (_, verify) => {
  test.skipIf(absent)("Ed25519 verification gives the expected result for all 151 Wycheproof cases", async () => {
    const cases = wycheproofCases(read<WycheproofFile>("wycheproof-ed25519_test.json"));
    expect(cases).toHaveLength(151);
    expect(wrongVerdicts(await ed25519Verdicts(cases, verify))).toEqual([]);
  });

  test.skipIf(absent)("the 12 speccheck cases give the results that ZIP-215 requires", async () => {
    const cases = speccheckCases(read<SpeccheckFile>("speccheck-ed25519-cases.json"));
    expect(cases).toHaveLength(12);
    expect(wrongVerdicts(await ed25519Verdicts(cases, verify))).toEqual([]);
  });

  test.skipIf(absent)("the 196 signatures of ZIP-215 are accepted", async () => {
    const cases = zip215Cases(read<Zip215File>("noble-zip215.json"));
    expect(cases).toHaveLength(196);
    expect(cases.every(({ valid }) => valid)).toBe(true);
    expect(wrongVerdicts(await ed25519Verdicts(cases, verify))).toEqual([]);
  });
});

test.skipIf(absent)("WebCrypto accepts nothing that ZIP-215 refuses", async () => {
  const cases = [
    ...wycheproofCases(read<WycheproofFile>("wycheproof-ed25519_test.json")),
    ...speccheckCases(read<SpeccheckFile>("speccheck-ed25519-cases.json")),
    ...zip215Cases(read<Zip215File>("noble-zip215.json")),
  ];
  expect(await unsafeAcceptances(cases, globalThis.crypto.subtle)).toEqual([]);
});

test.skipIf(absent)("the four signatures of the RFC 8032 file come out byte for byte", async () => {
  const vectors = read<readonly { priv: string; msg: string; sig: string }[]>("noble-rfc8032-ed25519.json");
  expect(vectors).toHaveLength(4);
  for (const { priv, msg, sig } of vectors) {
    const opened = await openSigningKey({ type: "raw", secretKey: fromHex(priv) });
    expect(opened.ok && toHex(await opened.value.sign(fromHex(msg)))).toBe(sig);
  }
});

function read<File>(name: string): File {
  return JSON.parse(readFileSync(`${folder}/${name}`, "utf8")) as File;
}
