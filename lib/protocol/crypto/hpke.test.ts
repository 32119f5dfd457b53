import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { plainHmac } from "./hkdf";
import { deriveSecret, hpkeDecrypt, hpkeEncrypt } from "./hpke";
import { RFC_9180 } from "./testing/rfcVectors";
import { loadWasmCurve } from "./wasm/wasmCurve";
import { NOBLE_X25519, plainPeer } from "./x25519";

const v = (name: keyof typeof RFC_9180): Bytes => fromHex(RFC_9180[name]);
const binding = { info: v("info"), aad: v("aad") };
const recipient = { secret: v("skRm"), publicKey: v("pkRm") };
const ciphertext = concatBytes(v("pkEm"), v("ct"));

describe.each([
  ["the noble library", { x25519: NOBLE_X25519, hmac: plainHmac }],
  ["WebAssembly", present(await loadWasmCurve(), "WebAssembly")],
])("HPKE with %s", (_, engine) => {
  const { x25519, hmac } = engine;
  const peerAt = (publicKey: Bytes) => plainPeer(x25519, publicKey);
  function deriveKeyPair(ikm: Bytes) {
    const secret = deriveSecret(hmac, ikm);
    return { secret, publicKey: x25519.publicKey(secret) };
  }

  test("derives the key pairs of RFC 9180 A.2.1", () => {
    expect(deriveKeyPair(v("ikmE"))).toEqual({ secret: v("skEm"), publicKey: v("pkEm") });
    expect(deriveKeyPair(v("ikmR"))).toEqual(recipient);
  });

  test("encrypts and decrypts as in RFC 9180 A.2.1", () => {
    expect(hpkeEncrypt(engine, peerAt(v("pkRm")), binding, v("ikmE"), v("pt"))).toEqual(ciphertext);
    expect(hpkeDecrypt(engine, recipient, binding, ciphertext)).toEqual(v("pt"));
  });

  test("refuses a ciphertext that is changed or truncated", () => {
    for (let at = 0; at < ciphertext.length; at++) {
      // At byte 31 this is the bit that X25519 ignores. The KEM's context covers it.
      const changed = ciphertext.map((byte, i) => (i === at ? byte ^ 0x80 : byte));
      expect(hpkeDecrypt(engine, recipient, binding, changed)).toBeNull();
      expect(hpkeDecrypt(engine, recipient, binding, ciphertext.slice(0, at))).toBeNull();
    }
  });

  test("refuses to decrypt with a different `info`, associated data or key", () => {
    expect(hpkeDecrypt(engine, recipient, { ...binding, info: v("aad") }, ciphertext)).toBeNull();
    expect(hpkeDecrypt(engine, recipient, { info: binding.info }, ciphertext)).toBeNull();
    expect(hpkeDecrypt(engine, deriveKeyPair(v("ikmE")), binding, ciphertext)).toBeNull();
  });

  test("refuses keys of small order (§7.1.4)", () => {
    const zero = new Uint8Array(32);
    expect(() => hpkeEncrypt(engine, peerAt(zero), binding, v("ikmE"), v("pt"))).toThrow("large order");
    // A sender who puts a small-order point into `enc` knows the all-zero result, and could make a valid tag with it.
    const forged = hpkeEncrypt(
      engine,
      { ...recipient, exchange: () => ({ publicKey: zero, shared: zero }) },
      binding,
      v("ikmE"),
      v("pt"),
    );
    const unchecked = { hmac, x25519: { ...x25519, sharedSecret: () => zero } };
    expect(hpkeDecrypt(unchecked, recipient, binding, forged)).toEqual(v("pt"));
    expect(hpkeDecrypt(engine, recipient, binding, forged)).toBeNull();
  });
});
