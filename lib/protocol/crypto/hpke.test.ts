import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { deriveKeyPair, hpkeDecrypt, hpkeEncrypt } from "./hpke";
import { RFC_9180 } from "./testing/rfcVectors";
import { loadWasmCurve } from "./wasm/wasmCurve";
import { NOBLE_X25519 } from "./x25519";

const v = (name: keyof typeof RFC_9180): Bytes => fromHex(RFC_9180[name]);
const binding = { info: v("info"), aad: v("aad") };
const recipient = { secret: v("skRm"), publicKey: v("pkRm") };
const ciphertext = concatBytes(v("pkEm"), v("ct"));

describe.each([
  ["noble", NOBLE_X25519],
  ["WebAssembly", present(await loadWasmCurve(), "WebAssembly").x25519],
])("with %s", (_, dh) => {
  const peerAt = (publicKey: Bytes) => ({
    publicKey,
    sharedSecret: (secret: Bytes) => dh.sharedSecret(secret, publicKey),
  });

  test("derives the key pairs of RFC 9180 A.2.1", () => {
    expect(deriveKeyPair(dh, v("ikmE"))).toEqual({ secret: v("skEm"), publicKey: v("pkEm") });
    expect(deriveKeyPair(dh, v("ikmR"))).toEqual(recipient);
  });

  test("encrypts and decrypts as in RFC 9180 A.2.1", () => {
    expect(hpkeEncrypt(dh, peerAt(v("pkRm")), binding, v("ikmE"), v("pt"))).toEqual(ciphertext);
    expect(hpkeDecrypt(dh, recipient, binding, ciphertext)).toEqual(v("pt"));
  });

  test("decrypts nothing that is changed or cut short", () => {
    for (let at = 0; at < ciphertext.length; at++) {
      // At byte 31 this is the bit that X25519 ignores. The KEM's context covers it.
      const changed = ciphertext.map((byte, i) => (i === at ? byte ^ 0x80 : byte));
      expect(hpkeDecrypt(dh, recipient, binding, changed)).toBeNull();
      expect(hpkeDecrypt(dh, recipient, binding, ciphertext.slice(0, at))).toBeNull();
    }
  });

  test("decrypts nothing under another info, aad or key", () => {
    expect(hpkeDecrypt(dh, recipient, { ...binding, info: v("aad") }, ciphertext)).toBeNull();
    expect(hpkeDecrypt(dh, recipient, { info: binding.info }, ciphertext)).toBeNull();
    expect(hpkeDecrypt(dh, deriveKeyPair(dh, v("ikmE")), binding, ciphertext)).toBeNull();
  });

  test("refuses keys of small order (§7.1.4)", () => {
    const zero = new Uint8Array(32);
    expect(() => hpkeEncrypt(dh, peerAt(zero), binding, v("ikmE"), v("pt"))).toThrow("large order");
    // A sender who puts a small-order point into `enc` knows the all-zero result, and could make a valid tag with it.
    const forged = hpkeEncrypt(
      { ...dh, publicKey: () => zero },
      { ...recipient, sharedSecret: () => zero },
      binding,
      v("ikmE"),
      v("pt"),
    );
    expect(hpkeDecrypt({ ...dh, sharedSecret: () => zero }, recipient, binding, forged)).toEqual(v("pt"));
    expect(hpkeDecrypt(dh, recipient, binding, forged)).toBeNull();
  });
});
