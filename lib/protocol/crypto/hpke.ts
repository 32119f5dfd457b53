/**
 * Hybrid public-key encryption (HPKE, RFC 9180) in base mode, with a new ephemeral key for each message (§6.1). The
 * only cipher suite is DHKEM(X25519, HKDF-SHA256), HKDF-SHA256 and ChaCha20-Poly1305.
 *
 * Encryption is deterministic: the caller supplies the randomness `ikmE`, as in the RFC's test vectors. A reader who
 * later learns `ikmE` can therefore check a ciphertext by repeating the encryption (P39).
 */
import { assert } from "@/lib/base/assert";
import { type Bytes, concatBytes } from "@/lib/base/bytes";
import { AEAD_KEY_BYTES, AEAD_NONCE_BYTES, AEAD_TAG_BYTES, type AeadKey, aeadDecrypt, aeadEncrypt } from "./chacha";
import { ascii, HASH_BYTES } from "./hash";
import { expand, extract, type Hmac } from "./hkdf";
import { type X25519, X25519_BYTES, type X25519Peer } from "./x25519";

/** The bytes that encryption adds to a message: the encapsulated key and the authentication tag. */
export const HPKE_OVERHEAD_BYTES = X25519_BYTES + AEAD_TAG_BYTES;

export interface HpkeEngine {
  readonly x25519: X25519;
  readonly hmac: Hmac;
}

export interface KeyPair {
  readonly secret: Bytes;
  readonly publicKey: Bytes;
}

/** Values that are bound to a message. Decryption fails unless the sender and the recipient pass the same values. */
interface Binding {
  readonly info: Bytes;
  readonly aad?: Bytes;
}

/**
 * Encrypts one message (SealBase in RFC 9180). Returns `enc`, the sender's ephemeral public key, followed by the
 * ciphertext.
 * @param ikmE the randomness for the ephemeral key. It must be secret, have at least 32 bytes of entropy, and never be
 *   used for two messages.
 * @throws if the recipient's key has small order (§7.1.4)
 */
export function hpkeEncrypt(
  { hmac }: HpkeEngine,
  recipient: X25519Peer,
  { info, aad = EMPTY }: Binding,
  ikmE: Bytes,
  plain: Bytes,
): Bytes {
  const { publicKey: enc, shared: agreed } = recipient.exchange(deriveSecret(hmac, ikmE));
  assert(agreed !== null, "the recipient's key has large order");
  const key = keySchedule(hmac, extractAndExpand(hmac, agreed, enc, recipient.publicKey), info);
  return concatBytes(enc, aeadEncrypt(key, aad, plain));
}

/**
 * The RFC's OpenBase: decrypts the output of {@link hpkeEncrypt}. Returns null for every failure, so that a sender
 * cannot tell failures apart.
 */
export function hpkeDecrypt(
  { x25519, hmac }: HpkeEngine,
  recipient: KeyPair,
  { info, aad = EMPTY }: Binding,
  ciphertext: Bytes,
): Bytes | null {
  if (ciphertext.length < HPKE_OVERHEAD_BYTES) return null;
  const enc = ciphertext.subarray(0, X25519_BYTES);
  const agreed = x25519.sharedSecret(recipient.secret, enc);
  if (agreed === null) return null; // RFC 9180 §7.1.4: `enc` has small order.
  const key = keySchedule(hmac, extractAndExpand(hmac, agreed, enc, recipient.publicKey), info);
  return aeadDecrypt(key, aad, ciphertext.subarray(X25519_BYTES));
}

/** Derives an X25519 secret key from the randomness `ikm`, as DeriveKeyPair does in RFC 9180 §7.1.3. */
export const deriveSecret = (hmac: Hmac, ikm: Bytes): Bytes =>
  labeledExpand(hmac, labeledExtract(hmac, EMPTY, DKP_PRK, ikm), SK, [], X25519_BYTES);

/** Derives the shared secret from the X25519 result `agreed` and both public keys (RFC 9180 §4.1). */
const extractAndExpand = (hmac: Hmac, agreed: Bytes, enc: Bytes, pkR: Bytes): Bytes =>
  labeledExpand(hmac, labeledExtract(hmac, EMPTY, EAE_PRK, agreed), SHARED_SECRET, [enc, pkR], HASH_BYTES);

/**
 * Derives the message's key and nonce (RFC 9180 §5.1, without a pre-shared key). The RFC XORs `base_nonce` with each
 * message's sequence number (§5.2). Only message 0 is ever sent, so its nonce is `base_nonce` itself.
 */
function keySchedule(hmac: Hmac, sharedSecret: Bytes, info: Bytes): AeadKey {
  pskIdHash ??= labeledExtract(hmac, EMPTY, PSK_ID_HASH, EMPTY);
  const context = [MODE_BASE, pskIdHash, labeledExtract(hmac, EMPTY, INFO_HASH, info)];
  const secret = labeledExtract(hmac, sharedSecret, SECRET, EMPTY);
  return {
    key: labeledExpand(hmac, secret, KEY, context, AEAD_KEY_BYTES),
    nonce: labeledExpand(hmac, secret, BASE_NONCE, context, AEAD_NONCE_BYTES),
  };
}

let pskIdHash: Bytes | undefined;

/** LabeledExtract of RFC 9180 §4. `label` already begins with the version and suite ID that the RFC prepends. */
const labeledExtract = (hmac: Hmac, salt: Bytes, label: Bytes, ikm: Bytes): Bytes => extract(salt, [label, ikm], hmac);

const labeledExpand = (hmac: Hmac, prk: Bytes, label: Bytes, info: readonly Bytes[], length: number): Bytes =>
  expand(prk, [Uint8Array.of(length >> 8, length), label, ...info], length, hmac);

/**
 * `kemLabel` and `suiteLabel` prefix a label with the HPKE version and with algorithm IDs from RFC 9180 §7. The IDs are
 * 0x0020 for the X25519 key encapsulation (KEM), 0x0001 for HKDF-SHA256 and 0x0003 for ChaCha20-Poly1305. `kemLabel`
 * uses only the first ID, and `suiteLabel` uses all three.
 */
const kemLabel = (name: string): Bytes => ascii(`HPKE-v1KEM\x00\x20${name}`);
const suiteLabel = (name: string): Bytes => ascii(`HPKE-v1HPKE\x00\x20\x00\x01\x00\x03${name}`);

const EMPTY = new Uint8Array(0);
const MODE_BASE = Uint8Array.of(0);
const DKP_PRK = kemLabel("dkp_prk");
const SK = kemLabel("sk");
const EAE_PRK = kemLabel("eae_prk");
const SHARED_SECRET = kemLabel("shared_secret");
const PSK_ID_HASH = suiteLabel("psk_id_hash");
const INFO_HASH = suiteLabel("info_hash");
const SECRET = suiteLabel("secret");
const KEY = suiteLabel("key");
const BASE_NONCE = suiteLabel("base_nonce");
