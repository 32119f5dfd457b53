/**
 * P38: on a table with `sealedMax`, only validators may submit to the answers' namespace. This is an admission rule,
 * and not a rule of block validity (P20).
 */
import { ANSWERS_NAMESPACE, isAnswer } from "./envelopeTags";
import type { Params } from "./params";
import { type Rejection, reject } from "./rejection";
import { type Transaction, validateTransaction } from "./transaction";

/** Why no node accepts this transaction from a client, or undefined. */
export const validateSubmission = (tx: Transaction, params: Params): Rejection | undefined =>
  validateTransaction(tx, params) ?? (isReserved(params, tx) ? RESERVED : undefined);

/**
 * True if clients may not submit this transaction, because it is in the answers' namespace. If a genesis has put its
 * Ethereum chain into that namespace, only payloads with the tag of an answer are reserved.
 */
export const isReserved = (params: Params, tx: Transaction): boolean =>
  params.evm?.namespace === ANSWERS_NAMESPACE
    ? isAnswer(params, tx)
    : !!params.sealedMax && tx.namespace === ANSWERS_NAMESPACE;

const RESERVED = reject(
  "malformed",
  `got namespace ${ANSWERS_NAMESPACE}, which is reserved for the validators' answers to sealed transactions, want another`,
);
