/**
 * Verifies Ed25519 signatures under the ZIP-215 rules, with WebCrypto where possible. WebCrypto is about ten times
 * faster than the noble library, but browsers disagree about malformed signatures. The verifier therefore trusts only
 * WebCrypto's acceptances. If WebCrypto rejects a signature, noble checks the signature again and decides. All browsers
 * thus get the same result.
 *
 * This is safe, because ZIP-215 accepts every signature that a browser accepts. A signature that satisfies the
 * browser's verification equation (cofactorless) also satisfies that of ZIP-215 (cofactored). Both also require the
 * signature's scalar S to be below the group order.
 */
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { verifyZip215 } from "./ed25519";

/** The size of the LRU cache of imported keys: four times the number of seats in the largest genesis (P1, P23). */
export const VERIFIER_KEYS_MAX = 256;

export interface Verifier {
  /** Whether the signature is valid under ZIP-215. The promise never rejects. */
  verify(signature: Bytes, message: Bytes, publicKey: Bytes): Promise<boolean>;
}

/** A platform's Ed25519 implementation, such as WebCrypto. It may reject signatures that are valid under ZIP-215. */
export interface Ed25519Engine<Key> {
  importKey(publicKey: Bytes): Promise<Key>;
  verify(key: Key, signature: Bytes, message: Bytes): Promise<boolean>;
}

const NOBLE: Verifier["verify"] = async (signature, message, publicKey) => verifyZip215(signature, message, publicKey);

/**
 * Creates a verifier that tries WebCrypto first, and calls `decide` for each signature that WebCrypto does not accept.
 * @param subtle absent on plain http, where browsers have no WebCrypto. `decide` then verifies every signature.
 * @param decide an exact implementation of ZIP-215
 */
export const createVerifier = (subtle?: SubtleCrypto, decide = NOBLE): Verifier =>
  subtle === undefined
    ? { verify: decide }
    : createVerifierOn(
        {
          importKey: (publicKey) => subtle.importKey("raw", publicKey, ALGORITHM, false, ["verify"]),
          verify: (key, signature, message) => subtle.verify(ALGORITHM, key, signature, message),
        },
        decide,
      );

export function createVerifierOn<Key>(engine: Ed25519Engine<Key>, decide = NOBLE): Verifier {
  const imported = new Map<string, Promise<Key | null>>();
  let sound: Promise<boolean> | undefined;

  async function isSound(): Promise<boolean> {
    const { publicKey, message, signature, malleated } = PROBE;
    const key = await engine.importKey(publicKey);
    const accepts = (probe: Bytes): Promise<boolean> => engine.verify(key, probe, message).catch(() => false);
    return (await accepts(signature)) && !(await accepts(malleated));
  }

  /**
   * Imports a public key into the platform's Ed25519 engine. The first call tests the engine with the known signatures
   * in {@link PROBE}. If the engine fails that test, every call returns null, and the engine verifies nothing else.
   */
  async function importKey(publicKey: Bytes): Promise<Key | null> {
    sound ??= isSound();
    return (await sound) ? engine.importKey(publicKey) : null;
  }

  return {
    async verify(signature, message, publicKey) {
      const id = toHex(publicKey);
      const importing = imported.get(id) ?? importKey(publicKey);
      remember(imported, id, importing, VERIFIER_KEYS_MAX);
      try {
        const key = await importing;
        if (key !== null && (await engine.verify(key, signature, message))) return true;
      } catch {
        // An engine may throw instead of returning false. Treat both alike: `decide` below checks the signature again.
      }
      return decide(signature, message, publicKey);
    },
  };
}

const ALGORITHM = { name: "Ed25519" } as const;

/**
 * Test data for a platform's Ed25519 engine. `signature` is valid (TEST 2 of RFC 8032 §7.1). `malleated` is a copy with
 * the group order added to S, which is invalid under ZIP-215. The verifier uses an engine only if it accepts
 * `signature` and rejects `malleated`.
 */
const PROBE = {
  publicKey: fromHex("3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c"),
  message: fromHex("72"),
  signature: fromHex(
    "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da" +
      "085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00",
  ),
  malleated: fromHex(
    "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da" +
      "f52db7415978abc61b2c2eb6aeebfca0387b2eaeb4302aeeb00d291612bb0c10",
  ),
};
