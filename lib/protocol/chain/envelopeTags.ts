/**
 * Recognizes two kinds of transaction by the tag at the start of their payload: envelopes, which are encrypted
 * ("sealed") transactions (P37), and answers, in which validators publish their decryption shares (P38). Consensus
 * needs only the tag; lib/protocol/envelope parses the bytes after it.
 */
import { ascii } from "@/lib/protocol/crypto/hash";
import type { Params } from "./params";
import type { Transaction } from "./transaction";

/**
 * The namespace of answers, the transactions in which validators publish their decryption shares. It is directly below
 * the namespace for changes of the validator set.
 */
export const ANSWERS_NAMESPACE = 0xffff_fffe;

/**
 * An answer holds a validator's decryption shares for one block. It counts only if it becomes final at most this many
 * heights after that block (P39).
 */
export const ANSWER_HEIGHTS_MAX = 256;

/**
 * Builds a 16-byte tag. Its first byte is 0xff, because no UTF-8 text or Ethereum transaction starts with that byte.
 */
const tagOf = (name: string) => Uint8Array.of(0xff, ...ascii(name));

export const ENVELOPE_TAG = tagOf("rt/sealed-tx/v1");
export const ANSWER_TAG = tagOf("rt/sealed-an/v1");

type Sealing = Pick<Params, "sealedMax">;
type Tagged = Pick<Transaction, "namespace" | "payload">;

/**
 * Whether the transaction counts as an envelope (a sealed transaction), even if it is malformed. A transaction is never
 * an envelope if its namespace is reserved, either for decryption shares or for changes of the validator set.
 */
export const isEnvelope = (params: Sealing, tx: Tagged): boolean =>
  allowsSealing(params) && tx.namespace < ANSWERS_NAMESPACE && hasTag(tx.payload, ENVELOPE_TAG);

/**
 * Whether the transaction claims to be an answer, which holds a validator's decryption shares. The bytes after the tag
 * are not checked.
 */
export const isAnswer = (params: Sealing, tx: Tagged): boolean =>
  allowsSealing(params) && tx.namespace === ANSWERS_NAMESPACE && hasTag(tx.payload, ANSWER_TAG);

const allowsSealing = ({ sealedMax = 0 }: Sealing): boolean => sealedMax > 0;

export function hasTag(payload: Uint8Array, tag: Uint8Array): boolean {
  for (let i = 0; i < tag.length; i++) if (payload[i] !== tag[i]) return false;
  return true;
}
