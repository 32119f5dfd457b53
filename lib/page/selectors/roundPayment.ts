/** The payment that the steps of a round follow: which transaction that is, and the sentences about it. */
import type { TxId } from "@/lib/protocol/chain/ids";
import type { View } from "@/lib/trace/view";
import type { TxLine } from "./blockRow";

export interface NamedTx {
  readonly id: TxId;
  readonly line: TxLine;
}

/**
 * A transaction of the round's block, or one that still waited when the round ended.
 * @param view at the end of the round
 * @param typed the person's own transactions, which are preferred
 */
export function paymentIn({ height, tip, blocks, pool }: View, typed: readonly TxId[]): TxId | undefined {
  const ids = tip.height < height ? pool.shown.map(({ id }) => id) : (blocks.at(-1)?.txIds ?? []);
  return ids.find((id) => typed.includes(id)) ?? ids[0];
}

export const paymentName = ({ line }: NamedTx): string =>
  line.isLabel ? `A transaction (${line.text})` : `“${line.text}”`;

/** What has become of the payment by that view; null if the view does not tell. */
export function describeFate(payment: NamedTx, { blocks, pool }: View): string | null {
  const block = blocks.findLast(({ txIds }) => txIds.includes(payment.id));
  if (block !== undefined) return `${paymentName(payment)} is final in block #${block.height}.`;
  return pool.shown.some(({ id }) => id === payment.id) ? `${paymentName(payment)} kept waiting.` : null;
}
