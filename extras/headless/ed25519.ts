/**
 * Ed25519 on the calling thread. Node's WebCrypto hands each operation to another thread, and on a busy machine the two
 * thread switches take longer than the operation.
 */
import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from "node:crypto";
import type { Bytes } from "@/lib/base/bytes";
import { UNSHARED } from "@/lib/protocol/chain/sharedChecks";
import { pkcs8Of, SIGNATURE_BYTES } from "@/lib/protocol/crypto/ed25519";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifierOn, type Verifier } from "@/lib/protocol/crypto/verifier";
import { sodium } from "./sodium";

/** The validator serves its other peers while it waits for a verdict (P23), so each verdict comes in the next turn. */
export function createNodeVerifier(library: typeof sodium | null = sodium, shared = UNSHARED): Verifier {
  if (library)
    return createVerifierOn<Bytes>({
      importKey: async (publicKey) => publicKey.slice(),
      // sodium-native would ignore the bytes after a signature.
      verify: (key, signature, bytes) =>
        nextTurn(
          signature.length === SIGNATURE_BYTES &&
            shared.signatures([{ key, signature, bytes }], () =>
              library.crypto_sign_verify_detached(signature, bytes, key),
            ),
        ),
    });
  return createVerifierOn<KeyObject>({
    async importKey(publicKey) {
      const x = Buffer.from(publicKey).toString("base64url");
      return createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x } });
    },
    verify: (key, signature, message) => nextTurn(verify(null, message, key, signature)),
  });
}

const nextTurn = (isValid: boolean) => new Promise<boolean>((resolve) => setImmediate(resolve, isValid));

/** The same key, signing on the calling thread. */
export function withNodeSigning(key: SigningKey, library: typeof sodium | null = sodium): SigningKey {
  if (key.stored.type !== "raw") return key;
  if (library) {
    const [pair, signature] = [new Uint8Array(64), new Uint8Array(SIGNATURE_BYTES)];
    library.crypto_sign_seed_keypair(new Uint8Array(32), pair, key.stored.secretKey);
    return {
      ...key,
      async sign(message) {
        library.crypto_sign_detached(signature, message, pair);
        return signature.slice();
      },
    };
  }
  const secret = createPrivateKey({ format: "der", type: "pkcs8", key: Buffer.from(pkcs8Of(key.stored.secretKey)) });
  return { ...key, sign: async (message) => new Uint8Array(sign(null, message, secret)) };
}
