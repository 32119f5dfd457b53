/**
 * Creates and opens a validator's signing key.
 *
 * Where the platform supports it, the private key is a non-extractable WebCrypto key, which scripts can use but not
 * read. On pages served over plain HTTP and in headless Node.js validators, the key is stored as 32 raw bytes. A raw
 * key is imported into WebCrypto where possible, because WebCrypto signs eight times as fast as the noble library.
 *
 * Some platforms randomize signatures, so two signatures of the same message may differ (P16).
 */
import { ed25519 } from "@noble/curves/ed25519.js";
import type { Bytes } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { isAcceptableKey, pkcs8Of, publicKeyOf, SECRET_KEY_BYTES } from "./ed25519";
import { ascii } from "./hash";
import { createVerifier } from "./verifier";

/** A signing key as it is stored. Both variants can be structured-cloned into IndexedDB. */
export type StoredSigningKey =
  | { readonly type: "webcrypto"; readonly publicKey: Bytes; readonly privateKey: CryptoKey }
  | { readonly type: "raw"; readonly secretKey: Bytes };

export interface SigningKey {
  /** The 32-byte Ed25519 public key. */
  readonly publicKey: Bytes;
  /** Returns the 64-byte Ed25519 signature of the message (RFC 8032 §5.1.6). */
  sign(message: Bytes): Promise<Bytes>;
  readonly stored: StoredSigningKey;
}

export interface SigningKeyError {
  readonly code: "signing-key-malformed" | "signing-key-unusable";
  readonly detail: string;
}

/**
 * Generates a signing key. If WebCrypto is available and supports Ed25519, the key is non-extractable. Otherwise the
 * key is 32 raw bytes.
 * @param subtle the platform's WebCrypto, if it has one
 */
export async function generateSigningKey(subtle?: SubtleCrypto): Promise<SigningKey> {
  const nonExtractable = subtle === undefined ? undefined : await generateNonExtractableKey(subtle);
  return nonExtractable ?? rawKey({ type: "raw", secretKey: ed25519.utils.randomSecretKey() });
}

/**
 * Loads a stored key, and tests it by signing and verifying a message. If the key is unusable, returns an error. It
 * never generates a replacement key.
 */
export async function openSigningKey(
  stored: StoredSigningKey,
  subtle?: SubtleCrypto,
): Promise<Result<SigningKey, SigningKeyError>> {
  if (stored.type === "raw") {
    const got = stored.secretKey.length;
    if (got !== SECRET_KEY_BYTES)
      return error("signing-key-malformed", `got a secret key of ${got} bytes, want ${SECRET_KEY_BYTES}`);
    const imported = subtle === undefined ? undefined : await importedKey(stored, subtle);
    return imported ?? selfTested(rawKey(stored));
  }
  if (subtle === undefined) return error("signing-key-unusable", "got a WebCrypto key where WebCrypto is missing");
  if (isAcceptableKey(stored.publicKey)) return selfTested(webCryptoKey(stored, subtle), subtle);
  return error("signing-key-malformed", "got a public key that is not an acceptable point");
}

/** Generates a WebCrypto key that scripts cannot read. Returns undefined if the platform has no working Ed25519. */
async function generateNonExtractableKey(subtle: SubtleCrypto): Promise<SigningKey | undefined> {
  try {
    const { publicKey, privateKey } = await subtle.generateKey(ALGORITHM, false, ["sign", "verify"]);
    const raw = new Uint8Array(await subtle.exportKey("raw", publicKey));
    const opened = await openSigningKey({ type: "webcrypto", publicKey: raw, privateKey }, subtle);
    return opened.ok ? opened.value : undefined;
  } catch {
    return undefined;
  }
}

function webCryptoKey(stored: StoredSigningKey & { type: "webcrypto" }, subtle: SubtleCrypto): SigningKey {
  return {
    publicKey: stored.publicKey,
    stored,
    sign: async (message) => new Uint8Array(await subtle.sign(ALGORITHM, stored.privateKey, message)),
  };
}

function rawKey(stored: StoredSigningKey & { type: "raw" }): SigningKey {
  return {
    publicKey: publicKeyOf(stored.secretKey),
    stored,
    sign: async (message) => signWith(stored.secretKey, message),
  };
}

/** Imports a raw key into WebCrypto. Returns undefined where the platform has no working Ed25519. */
async function importedKey(
  stored: StoredSigningKey & { type: "raw" },
  subtle: SubtleCrypto,
): Promise<Result<SigningKey, SigningKeyError> | undefined> {
  try {
    const privateKey = await subtle.importKey("pkcs8", pkcs8Of(stored.secretKey), ALGORITHM, false, ["sign"]);
    const { publicKey } = rawKey(stored);
    const opened = await selfTested(
      { ...webCryptoKey({ type: "webcrypto", publicKey, privateKey }, subtle), stored },
      subtle,
    );
    return opened.ok ? opened : undefined;
  } catch {
    return undefined;
  }
}

/** Signs with a 32-byte secret key (RFC 8032 §5.1.6). It is synchronous, which the simulator requires. */
export const signWith = (secretKey: Bytes, message: Bytes): Bytes => ed25519.sign(message, secretKey);

async function selfTested(key: SigningKey, subtle?: SubtleCrypto): Promise<Result<SigningKey, SigningKeyError>> {
  try {
    if (await createVerifier(subtle).verify(await key.sign(SELF_TEST), SELF_TEST, key.publicKey)) return ok(key);
    return error("signing-key-unusable", "got a signature that the public key does not verify");
  } catch (cause) {
    return error("signing-key-unusable", `got ${String(cause)} when signing`);
  }
}

const error = (code: SigningKeyError["code"], detail: string) => err<SigningKeyError>({ code, detail });

const ALGORITHM = { name: "Ed25519" } as const;

/**
 * The message that is signed to test a key. No protocol message starts with these bytes, so the test signature cannot
 * be misused as a vote (P26).
 */
const SELF_TEST = ascii("rt/self-test/v1");
