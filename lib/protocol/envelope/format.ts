/** The bytes of an envelope (P37): its encoding, its padding, and what is hashed, encrypted and signed. */
import { type Bytes, concatBytes } from "@/lib/base/bytes";
import { bytesUpTo, codec, fixedBytes, listUpTo, refine, struct, u32 } from "@/lib/protocol/chain/codec";
import { ENVELOPE_TAG, hasTag } from "@/lib/protocol/chain/envelopeTags";
import { type NetworkId, networkIdPart, type Seat, type SetHash, setHashPart } from "@/lib/protocol/chain/ids";
import { PARAMS } from "@/lib/protocol/chain/params";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { AEAD_TAG_BYTES } from "@/lib/protocol/crypto/chacha";
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from "@/lib/protocol/crypto/ed25519";
import { ascii, HASH_BYTES, sha256, taggedHash } from "@/lib/protocol/crypto/hash";
import { HPKE_OVERHEAD_BYTES } from "@/lib/protocol/crypto/hpke";

/** The length of the seed from which an envelope's keys are derived, and of each secret share of that seed. */
export const SHARE_BYTES = 32;
const SEALED_SHARE_BYTES = SHARE_BYTES + HPKE_OVERHEAD_BYTES;

/** One seat's part of an envelope: the hash of the seat's share, and the share encrypted to the seat's key. */
export interface Slot {
  readonly shareHash: Bytes;
  readonly sealedShare: Bytes;
}

export interface UnsignedEnvelope {
  readonly setHash: SetHash;
  readonly oneTimeKey: Bytes;
  /** For each seat, in seat order: its encrypted share and that share's hash. */
  readonly slots: readonly Slot[];
  /** The padded payload, encrypted. */
  readonly ciphertext: Bytes;
}

export interface Envelope extends UnsignedEnvelope {
  readonly signature: Bytes;
}

const slotPart = struct<Slot>({ shareHash: fixedBytes(HASH_BYTES), sealedShare: fixedBytes(SEALED_SHARE_BYTES) });

const unsignedFields = {
  setHash: setHashPart,
  oneTimeKey: fixedBytes(PUBLIC_KEY_BYTES),
  slots: listUpTo(SEATS_MAX, slotPart),
  ciphertext: refine(bytesUpTo(PARAMS.maxTxBytes.max), ({ length }) =>
    paddedBytes(length - AEAD_TAG_BYTES) === length - AEAD_TAG_BYTES
      ? undefined
      : `got a ciphertext of ${length} bytes, want a padding step and a tag`,
  ),
};

const unsignedCodec = codec("envelope", struct<UnsignedEnvelope>(unsignedFields));

/** The encoding of an envelope, which follows `ENVELOPE_TAG` in the transaction's payload. */
export const envelopeCodec = codec(
  "envelope",
  struct<Envelope>({ ...unsignedFields, signature: fixedBytes(SIGNATURE_BYTES) }),
);

export const envelopePayload = (envelope: Envelope): Bytes => concatBytes(ENVELOPE_TAG, envelopeCodec.encode(envelope));

/** Decodes the envelope in a transaction's payload, without verifying it. Null if the payload does not decode. */
export function envelopeIn({ payload }: Pick<Transaction, "payload">): Envelope | null {
  if (!hasTag(payload, ENVELOPE_TAG)) return null;
  const decoded = envelopeCodec.decode(payload.subarray(ENVELOPE_TAG.length));
  return decoded.ok ? decoded.value : null;
}

/** The size of an envelope without its padded payload. `slots` and `ciphertext` each have a 4-byte length prefix. */
export const envelopeOverheadBytes = (seats: number): number =>
  ENVELOPE_TAG.length +
  HASH_BYTES +
  PUBLIC_KEY_BYTES +
  (4 + seats * (HASH_BYTES + SEALED_SHARE_BYTES)) +
  (4 + AEAD_TAG_BYTES) +
  SIGNATURE_BYTES;

/**
 * The values for which an envelope is sealed: network, validator set, namespace and salt. If any of them changes, the
 * envelope becomes invalid.
 */
interface Context extends Pick<Transaction, "namespace" | "salt"> {
  readonly networkId: NetworkId;
  readonly setHash: SetHash;
}

const contextCodec = codec(
  "context",
  struct<Context>({ networkId: networkIdPart, setHash: setHashPart, namespace: u32, salt: bytesUpTo(16) }),
);

/**
 * Hashes an envelope's network, validator set, namespace and salt to 32 bytes. Every key, hash, encryption and
 * signature of the envelope depends on this hash.
 */
export const contextHash = (context: Context): Bytes =>
  taggedHash("rt/sealed/context/v1", contextCodec.encode(context));

/**
 * Builds the `info` argument for encrypting one validator's share with HPKE (RFC 9180). Decryption succeeds only with
 * the same `info`. An encrypted share therefore does not decrypt if it is copied to another seat, or into an envelope
 * with another one-time signing key or context hash.
 */
export const slotInfo = (context: Bytes, oneTimeKey: Bytes, seat: Seat): Bytes =>
  concatBytes(SLOT_LABEL, context, oneTimeKey, Uint8Array.of(seat));

export const shareHashOf = (context: Bytes, oneTimeKey: Bytes, seat: Seat, share: Bytes): Bytes =>
  sha256(concatBytes(SHARE_LABEL, context, oneTimeKey, Uint8Array.of(seat), share));

/** The bytes that an envelope's signature covers. The signer is `oneTimeKey`, a key made for this envelope alone. */
export const envelopeBytes = (context: Bytes, envelope: UnsignedEnvelope): Bytes =>
  concatBytes(SIGNATURE_LABEL, context, unsignedCodec.encode(envelope));

const SLOT_LABEL = ascii("rt/sealed/slot/v1");
const SHARE_LABEL = ascii("rt/sealed/share/v1");
const SIGNATURE_LABEL = ascii("rt/sealed/signature/v1");

const STEP_BYTES = 1024;
/** A short payload is padded to one of these lengths. A longer one is padded to a multiple of {@link STEP_BYTES}. */
const SMALL_STEPS = [256, 512];
const END_MARK = 0x80;

/** Rounds `length` up to the next padded length: 256, 512, or a multiple of 1,024. */
const paddedBytes = (length: number): number =>
  SMALL_STEPS.find((step) => length <= step) ?? Math.ceil(length / STEP_BYTES) * STEP_BYTES;

/** The longest payload whose padded form fits into `room` bytes; 0 if none does. */
export function paddedPayloadMax(room: number): number {
  const step = room >= STEP_BYTES ? room - (room % STEP_BYTES) : SMALL_STEPS.findLast((each) => each <= room);
  return step === undefined ? 0 : step - 1;
}

/** Pads a payload: appends the byte 0x80, and then zeros up to 256 bytes, 512 bytes or a multiple of 1,024. */
export function pad(payload: Bytes): Bytes {
  const padded = new Uint8Array(paddedBytes(payload.length + 1));
  padded.set(payload);
  padded[payload.length] = END_MARK;
  return padded;
}

/**
 * Removes the padding. Returns null unless the input is a non-empty payload, followed by `END_MARK` and then only
 * zeros. This function does not check the number of zeros. `open` in envelope.ts catches excess padding, because it
 * seals the payload again and compares the result with the original envelope.
 */
export function unpad(padded: Bytes): Bytes | null {
  const end = padded.findLastIndex((byte) => byte !== 0);
  return end > 0 && padded[end] === END_MARK ? padded.slice(0, end) : null;
}
