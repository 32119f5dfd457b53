/**
 * P38: on a table with sealed transactions, validators publish their decryption shares in transactions called answers.
 * Only validators may submit to the namespace of answers. Nodes enforce this when they accept a transaction. It is not
 * a rule of block validity (P20).
 */
import { ANSWERS_NAMESPACE, isAnswer } from "./envelopeTags";
import type { Params } from "./params";
import { type Rejection, reject } from "./rejection";
import { type Transaction, validateTransaction } from "./transaction";

/** Checks a transaction that a client submits. Returns the reason to refuse it, or undefined if it is acceptable. */
export const validateSubmission = (tx: Transaction, params: Params): Rejection | undefined =>
  validateTransaction(tx, params) ?? (isReserved(params, tx) ? RESERVED : undefined);

/**
 * True if clients may not submit this transaction, because its namespace is reserved for the validators' decryption
 * shares ("answers").
 *
 * There is one special case: a table may use that same namespace for its Ethereum chain. Clients must then be able to
 * submit to the namespace, so only a payload that starts with the tag of an answer is refused.
 */
export const isReserved = (params: Params, tx: Transaction): boolean =>
  params.evm?.namespace === ANSWERS_NAMESPACE
    ? isAnswer(params, tx)
    : !!params.sealedMax && tx.namespace === ANSWERS_NAMESPACE;

const RESERVED = reject(
  "malformed",
  `got namespace ${ANSWERS_NAMESPACE}, which is reserved for the validators' answers to sealed transactions, want another`,
);
