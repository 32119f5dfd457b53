/** One request that submits transactions: how many fit into it, and whether the response is about them. */
import { toHex } from "@/lib/base/bytes";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { notProven } from "./refusals";
import { type BatchResult, batchForm, read, submittedForm } from "./responses";
import type { Transport } from "./transport";

export const BATCH_TXS_MAX = 1_000;
/** Below the 1 MiB that nginx takes by default. */
export const BATCH_CHARS_MAX = 1_000_000;

/** How many of the first transactions fit into a body of this size; at least one, however large it is. */
export function fitting(txs: readonly Transaction[], charsMax: number): number {
  let chars = 0;
  const over = txs.findIndex((tx) => {
    chars += charsOfOne(tx);
    return chars > charsMax;
  });
  return over < 0 ? txs.length : Math.max(1, over);
}

/** An upper bound of the JSON's length. */
export const charsOf = (txs: readonly Transaction[]): number => txs.reduce((sum, tx) => sum + charsOfOne(tx), 0);

const charsOfOne = ({ payload }: Transaction): number => 2 * payload.length + 120;

/**
 * Makes one attempt, and resolves to a result for each transaction, in their order.
 * @param isSingle whether to use the route for one transaction
 */
export async function postBatch(
  { transport, table }: { readonly transport: Transport; readonly table: ChainConfig },
  txs: readonly Transaction[],
  isSingle: boolean,
  untilMs: number,
): Promise<readonly BatchResult[]> {
  const transactions = txs.map(({ payload, namespace, salt }) => ({
    payload: toHex(payload),
    namespace,
    salt: toHex(salt),
  }));
  const results = isSingle
    ? [read(submittedForm, await transport.post("transactions", transactions[0] as object, untilMs))]
    : read(batchForm, await transport.post("transactions/batch", { transactions }, untilMs)).results;
  if (results.length !== txs.length)
    throw notProven(`the gateway returned ${results.length} results for ${txs.length} transactions`);
  for (const [i, result] of results.entries()) {
    // The id says which bytes were accepted.
    const id = txIdOf(table.networkId, txs[i] as Transaction);
    if ("id" in result && result.id !== id)
      throw notProven(`the gateway acknowledged transaction ${result.id} instead of ${id}`);
  }
  return results;
}
