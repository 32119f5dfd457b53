/**
 * Recognizes two kinds of transaction by the tag at the start of their payload: envelopes, which are encrypted
 * ("sealed") transactions (P37), and answers, in which validators publish their decryption shares (P38). Consensus
 * needs only the tag; lib/protocol/envelope parses the bytes after it.
 */
import { ascii } from "@/lib/protocol/crypto/hash";
import type { Params } from "./params";
import type { Transaction } from "./transaction";

/**
 * The namespace of "answers": the transactions in which validators publish their shares for decrypting sealed
 * transactions. It is the second-highest namespace; the highest is reserved for changes of the validator set.
 */
export const ANSWERS_NAMESPACE = 0xffff_fffe;

/**
 * P39: the deadline, in blocks, for an "answer": the transaction in which a validator publishes its shares for
 * decrypting a block's sealed transactions. An answer for block h counts only if it is included by height h + 256.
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
 * Whether the transaction is an envelope (an encrypted, "sealed" transaction). Only the payload's tag is checked, so a
 * malformed envelope counts too. The two highest namespaces are reserved, and never hold envelopes.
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
