/**
 * P38: an answer is a transaction in which a validator publishes its decryption shares for the envelopes (sealed
 * transactions) of a final block. This file builds, encodes and parses answers.
 */
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { codec, fixedBytes, listUpTo, nullable, refine, struct, u8, u64 } from "@/lib/protocol/chain/codec";
import { ANSWER_TAG, ANSWERS_NAMESPACE, hasTag } from "@/lib/protocol/chain/envelopeTags";
import {
  type BlockId,
  blockIdPart,
  type Height,
  type NetworkId,
  type PublicKey,
  type Seat,
  type TxId,
  txIdPart,
} from "@/lib/protocol/chain/ids";
import { PARAMS, type Params } from "@/lib/protocol/chain/params";
import { encodedTxBytes, TRANSACTION_VERSION, type Transaction } from "@/lib/protocol/chain/transaction";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import { SIGNATURE_BYTES } from "@/lib/protocol/crypto/ed25519";
import { ascii, HASH_BYTES } from "@/lib/protocol/crypto/hash";
import { type CheckedEnvelope, checkEnvelope, fits } from "./envelope";
import { SHARE_BYTES, slotInfo } from "./format";
import type { Primitives, SealTable } from "./types";

export interface AnswerEntry {
  readonly txId: TxId;
  /**
   * This validator's decrypted share of the envelope's secret. Null if the sender encrypted a bad share for this
   * validator: the share does not decrypt, or does not match its hash in the envelope. Such a share is called "unfit".
   */
  readonly share: Bytes | null;
}

export interface UnsignedAnswer {
  /** The height of the block that contains the envelopes. */
  readonly height: Height;
  readonly blockId: BlockId;
  /** The answering validator's seat, in the validator set that decided that block. */
  readonly seat: Seat;
  readonly entries: readonly AnswerEntry[];
}

export interface Answer extends UnsignedAnswer {
  readonly signature: Bytes;
}

/**
 * Decrypts this validator's share of an envelope, and returns it as an entry for an answer. The entry reveals the
 * share, so call this function only once the envelope's block is final. Returns null without decrypting if the envelope
 * is malformed, badly signed or sealed for another validator set.
 */
export function answerTo(
  p: Primitives,
  table: SealTable,
  seat: Seat,
  vrfSecret: Bytes,
  txId: TxId,
  tx: Transaction,
): AnswerEntry | null {
  const checked = checkEnvelope(p, table, tx);
  return typeof checked === "string" ? null : answerToChecked(p, checked, seat, vrfSecret, txId);
}

/** Decrypts a seat's share like {@link answerTo}, for an envelope that has already passed `checkEnvelope`. */
export function answerToChecked(
  p: Primitives,
  checked: CheckedEnvelope,
  seat: Seat,
  vrfSecret: Bytes,
  txId: TxId,
): AnswerEntry | null {
  const { context, envelope } = checked;
  const slot = envelope.slots[seat];
  if (slot === undefined) return null;
  const share = p.decryptWith(vrfSecret, slotInfo(context, envelope.oneTimeKey, seat), slot.sealedShare);
  return { txId, share: share !== null && fits(checked, seat, share) ? share : null };
}

/**
 * Splits a validator's decryption shares (`entries`) into groups, in order, so that each group fits into one
 * transaction of at most `maxTxBytes`. Empty input gives no groups.
 */
export function splitEntries(params: Pick<Params, "maxTxBytes">, entries: readonly AnswerEntry[]): AnswerEntry[][] {
  const size = entriesPerAnswer(params);
  return Array.from({ length: Math.ceil(entries.length / size) }, (_, i) => entries.slice(i * size, (i + 1) * size));
}

export const entriesPerAnswer = ({ maxTxBytes }: Pick<Params, "maxTxBytes">): number =>
  Math.floor((maxTxBytes - encodedTxBytes(transactionOf(ANSWER_TAG)) - FIXED_BYTES) / ENTRY_BYTES_MAX);

/** The bytes that a validator signs with its signing key to authenticate an answer (its published shares). */
export const answerBytes = (networkId: NetworkId, unsigned: UnsignedAnswer): Bytes =>
  concatBytes(SIGNATURE_LABEL, fromHex(networkId), unsignedCodec.encode(unsigned));

/**
 * Returns the inputs for verifying the signature of an answer (a validator's published decryption shares).
 * @param signingKey the answering validator's key, from the validator set that decided the envelopes' block
 */
export const answerCheck = (networkId: NetworkId, signingKey: PublicKey, answer: Answer): SignatureCheck => ({
  key: fromHex(signingKey),
  bytes: answerBytes(networkId, answer),
  signature: answer.signature,
});

export const answerTransaction = (unsigned: UnsignedAnswer, signature: Bytes): Transaction =>
  transactionOf(concatBytes(ANSWER_TAG, answerCodec.encode({ ...unsigned, signature })));

/**
 * Parses the answer (a validator's published decryption shares) in a transaction, without checking its signature.
 * Returns null if the transaction is not an answer.
 *
 * A transaction with a salt is never an answer. The salt changes the transaction ID, but is not signed. If salts were
 * allowed, any peer could resubmit the same answer many times, each time under a new ID.
 */
export function answerIn({ namespace, salt, payload }: Transaction): Answer | null {
  if (namespace !== ANSWERS_NAMESPACE || salt.length > 0 || !hasTag(payload, ANSWER_TAG)) return null;
  const decoded = answerCodec.decode(payload.subarray(ANSWER_TAG.length));
  return decoded.ok ? decoded.value : null;
}

const transactionOf = (payload: Bytes): Transaction => ({
  version: TRANSACTION_VERSION,
  namespace: ANSWERS_NAMESPACE,
  salt: new Uint8Array(0),
  payload,
});

const SIGNATURE_LABEL = ascii("rt/sealed/answer/v1");
/** The size of an answer's fixed fields: height, block ID, seat, number of entries and signature. */
const FIXED_BYTES = 8 + HASH_BYTES + 1 + 4 + SIGNATURE_BYTES;
const ENTRY_BYTES_MAX = HASH_BYTES + 1 + SHARE_BYTES;

const entryPart = struct<AnswerEntry>({ txId: txIdPart, share: nullable(fixedBytes(SHARE_BYTES)) });

const unsignedFields = {
  height: u64,
  blockId: blockIdPart,
  seat: u8,
  entries: refine(listUpTo(PARAMS.maxBlockTxs.max, entryPart), ({ length }) =>
    length === 0 ? "got no entries, want at least 1" : undefined,
  ),
};

const unsignedCodec = codec("answer", struct<UnsignedAnswer>(unsignedFields));

/** The encoding of an answer, which follows `ANSWER_TAG` in the transaction's payload. */
export const answerCodec = codec(
  "answer",
  struct<Answer>({ ...unsignedFields, signature: fixedBytes(SIGNATURE_BYTES) }),
);
