import { ed25519 } from "@noble/curves/ed25519.js";
import { describe, expect, test } from "vitest";
import { fromHex, toHex } from "@/lib/base/bytes";
import { verifyZip215 } from "./ed25519";
import { generateSigningKey, openSigningKey, type StoredSigningKey } from "./signer";
import { RFC_8032 } from "./testing/rfcVectors";

const { subtle } = globalThis.crypto;
const MESSAGE = new Uint8Array([1, 2, 3]);

test.each<[string, SubtleCrypto | undefined, StoredSigningKey["type"]]>([
  ["WebCrypto", subtle, "webcrypto"],
  ["the noble library", undefined, "raw"],
])("a key made with %s signs, and signs again after it was stored", async (_, engine, type) => {
  const made = await generateSigningKey(engine);
  expect(made.stored.type).toBe(type);
  expect(verifyZip215(await made.sign(MESSAGE), MESSAGE, made.publicKey)).toBe(true);

  const opened = await openSigningKey(made.stored, engine);
  if (!opened.ok) throw new Error(opened.error.detail);
  expect(opened.value.publicKey).toEqual(made.publicKey);
  expect(verifyZip215(await opened.value.sign(MESSAGE), MESSAGE, made.publicKey)).toBe(true);
});

describe.each<[string, SubtleCrypto | undefined]>([
  ["the noble library", undefined],
  ["WebCrypto", subtle],
])("with %s", (_, engine) => {
  test.each(RFC_8032)(
    "an imported secret key gives the signature of test vector $name of RFC 8032 §7.1",
    async (vector) => {
      const opened = await openSigningKey({ type: "raw", secretKey: fromHex(vector.secretKey) }, engine);
      if (!opened.ok) throw new Error(opened.error.detail);
      expect(toHex(opened.value.publicKey)).toBe(vector.publicKey);
      expect(toHex(await opened.value.sign(fromHex(vector.message)))).toBe(vector.signature);
    },
  );
});

test("the private half of a WebCrypto key cannot be read", async () => {
  const { stored } = await generateSigningKey(subtle);
  if (stored.type !== "webcrypto") throw new Error("this platform has WebCrypto");
  expect(stored.privateKey.extractable).toBe(false);
  await expect(subtle.exportKey("pkcs8", stored.privateKey)).rejects.toThrow();
});

test("two generated keys differ", async () => {
  const [one, other] = [await generateSigningKey(), await generateSigningKey()];
  expect(one.publicKey).not.toEqual(other.publicKey);
});

test("if WebCrypto lacks Ed25519, a new key is stored as raw bytes and still signs", async () => {
  const platform = new Proxy(subtle, {
    get: (target, name) =>
      name === "generateKey" || name === "importKey" ? unsupported : Reflect.get(target, name, target).bind(target),
  });
  const { stored } = await generateSigningKey(platform);
  expect(stored.type).toBe("raw");
  const opened = await openSigningKey(stored, platform);
  expect(opened.ok && verifyZip215(await opened.value.sign(MESSAGE), MESSAGE, opened.value.publicKey)).toBe(true);
});

const unsupported = async (): Promise<never> => {
  throw new DOMException("Unrecognized algorithm name", "NotSupportedError");
};

test("loading fails if the private key does not match the public key", async () => {
  const [ada, ben] = [await generateSigningKey(subtle), await generateSigningKey(subtle)];
  if (ada.stored.type !== "webcrypto") throw new Error("this platform has WebCrypto");
  const mixed = await openSigningKey({ ...ada.stored, publicKey: ben.publicKey }, subtle);
  expect(mixed).toMatchObject({ ok: false, error: { code: "signing-key-unusable" } });
});

test("loading fails if the stored key cannot sign", async () => {
  const pair = await subtle.generateKey({ name: "Ed25519" }, false, ["sign", "verify"]);
  const publicKey = new Uint8Array(await subtle.exportKey("raw", pair.publicKey));
  const opened = await openSigningKey({ type: "webcrypto", publicKey, privateKey: pair.publicKey }, subtle);
  expect(opened).toMatchObject({ ok: false, error: { code: "signing-key-unusable" } });
});

test("loading a WebCrypto key without WebCrypto fails instead of generating a new key", async () => {
  const { stored } = await generateSigningKey(subtle);
  expect(await openSigningKey(stored)).toMatchObject({ ok: false, error: { code: "signing-key-unusable" } });
});

test.each<[string, StoredSigningKey]>([
  ["a secret key cut short", { type: "raw", secretKey: new Uint8Array(31) }],
  ["a secret key with a byte too many", { type: "raw", secretKey: new Uint8Array(33) }],
])("loading fails for %s", async (_, stored) => {
  expect(await openSigningKey(stored)).toMatchObject({ ok: false, error: { code: "signing-key-malformed" } });
});

test("loading fails for a public key of small order (P1)", async () => {
  const { stored } = await generateSigningKey(subtle);
  if (stored.type !== "webcrypto") throw new Error("this platform has WebCrypto");
  const publicKey = ed25519.Point.ZERO.toBytes().slice();
  const opened = await openSigningKey({ ...stored, publicKey }, subtle);
  expect(opened).toMatchObject({ ok: false, error: { code: "signing-key-malformed" } });
});
