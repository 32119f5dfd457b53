/** P38: on a table with `sealedMax`, only validators write the answers' namespace. This is no rule of validity (P20). */
import { ANSWERS_NAMESPACE, isAnswer } from "./envelopeTags";
import type { Params } from "./params";
import { type Rejection, reject } from "./rejection";
import { type Transaction, validateTransaction } from "./transaction";

/** Why no node accepts this transaction from a client, or undefined. */
export const validateSubmission = (tx: Transaction, params: Params): Rejection | undefined =>
  validateTransaction(tx, params) ?? (isReserved(params, tx) ? RESERVED : undefined);

/** If a genesis has put its Ethereum chain into the answers' namespace, only the tag of an answer is reserved. */
export const isReserved = (params: Params, tx: Transaction): boolean =>
  params.evm?.namespace === ANSWERS_NAMESPACE
    ? isAnswer(params, tx)
    : !!params.sealedMax && tx.namespace === ANSWERS_NAMESPACE;

const RESERVED = reject(
  "malformed",
  `got namespace ${ANSWERS_NAMESPACE}, which is reserved for the validators' answers to sealed transactions, want another`,
);
