/**
 * X25519 with the OpenSSL of Node.js. If one secret is used for many key exchanges, OpenSSL takes a third of the time
 * that the WebAssembly implementation takes.
 */
import { nodeBuffer, nodeCrypto } from "@/lib/base/builtins";
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { unlessZero, type X25519, X25519_BYTES } from "./x25519";

/** The DER bytes that precede the 32-byte secret in the PKCS #8 encoding of an X25519 key (RFC 8410 §7). */
const PKCS8_PREFIX = "302e020100300506032b656e04220420";

/**
 * Returns `engine` with a faster `sharedSecret`, if Node.js provides one. The caller must not modify a secret's array
 * after its first use, because the key imported into OpenSSL is cached per array object, not by content.
 */
export function withNativeX25519(engine: X25519): X25519 {
  const [crypto, buffer] = [nodeCrypto, nodeBuffer];
  if (crypto === undefined || buffer === undefined) return engine;
  /** Caches the imported private keys, because importing a secret costs more than using it. */
  const imported = new WeakMap<Bytes, object>();
  return {
    ...engine,
    sharedSecret(secret, publicKey) {
      if (publicKey.length !== X25519_BYTES) return null;
      try {
        const privateKey =
          imported.get(secret) ??
          crypto.createPrivateKey({ format: "der", type: "pkcs8", key: concatBytes(fromHex(PKCS8_PREFIX), secret) });
        imported.set(secret, privateKey);
        const x = buffer.Buffer.from(publicKey).toString("base64url");
        const peer = crypto.createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "X25519", x } });
        return unlessZero(new Uint8Array(crypto.diffieHellman({ privateKey, publicKey: peer })));
      } catch {
        // OpenSSL throws in two cases, and `engine` handles both. If the public key has small order, `engine` returns
        // null. If this build of OpenSSL lacks X25519, `engine` computes the secret.
        return engine.sharedSecret(secret, publicKey);
      }
    },
  };
}
