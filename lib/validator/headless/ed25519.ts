/**
 * Ed25519 on the calling thread. Node's WebCrypto hands each operation to another thread, and on a busy machine the two
 * thread switches take longer than the operation.
 */
import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { pkcs8Of, type SigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifierOn, type Verifier } from "@/lib/protocol/crypto/verifier";

export const createNodeVerifier = (): Verifier =>
  createVerifierOn<KeyObject>({
    async importKey(publicKey) {
      const x = Buffer.from(publicKey).toString("base64url");
      return createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x } });
    },
    // The validator serves its other peers while it waits for the verdict (P23).
    verify: (key, signature, message) => nextTurn(verify(null, message, key, signature)),
  });

/** The same key, signing on the calling thread. */
export function withNodeSigning(key: SigningKey): SigningKey {
  if (key.stored.type !== "raw") return key;
  const secret = createPrivateKey({ format: "der", type: "pkcs8", key: Buffer.from(pkcs8Of(key.stored.secretKey)) });
  return { ...key, sign: async (message) => new Uint8Array(sign(null, message, secret)) };
}
