/** The page's words for sealed transactions. */
import { ANSWERS_NAMESPACE, isAnswer, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { VoidReason } from "@/lib/protocol/envelope/opener";
import type { View } from "@/lib/trace/view";

/** Each completes the sentence "The transaction is void because …". */
const VOID_CAUSES: Readonly<Record<VoidReason, string>> = {
  "former-set": "the validator set changed before it was final",
  malformed: "its envelope is malformed",
  "bad-signature": "its envelope's signature is invalid",
  inconsistent: "its sender did not seal it correctly",
  "too-few-shares": "too few of its shares are valid",
  unanswered: "too few validators published their shares in time",
};

export const describeVoid = (reason: VoidReason): string => `Void because ${VOID_CAUSES[reason]}.`;

/** For a place beside the badge "void". */
export const describeVoidCause = (reason: VoidReason): string =>
  VOID_CAUSES[reason].replace(/^./, (first) => first.toUpperCase());

export const describeShares = ({ shares, needed }: { readonly shares: number; readonly needed: number }): string =>
  `${Math.min(shares, needed)} of ${needed}`;

export const ANSWER_LABEL = "shares of a validator";

/** P40: the parameters that say whether the block at `height` can have envelopes and answers. */
export const sealingAt = (
  { table, sealedFrom = 1 }: Pick<View, "table" | "sealedFrom">,
  height: Height,
): Pick<Params, "sealedMax"> => (table !== null && height >= sealedFrom ? table.params : {});

/** A label in place of the bytes of an envelope or an answer, or null for any other transaction. */
export function sealingLabel(params: Pick<Params, "sealedMax">, tx: Transaction): string | null {
  if (isEnvelope(params, tx)) return "sealed transaction";
  return isAnswer(params, tx) ? ANSWER_LABEL : null;
}

export const isAnswersNamespace = (params: Pick<Params, "sealedMax">, namespace: number): boolean =>
  Boolean(params.sealedMax) && namespace === ANSWERS_NAMESPACE;

export const describeAnswer = ({ seat, height }: { readonly seat: number; readonly height: number }): string =>
  `shares of seat ${seat} for block ${height}`;
