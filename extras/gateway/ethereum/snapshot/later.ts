/** Finds the final Ethereum transactions that a gateway has executed after a certified block. The gateway's word is unproven. */

import { type Ask, dataForm, quantityForm } from "@/extras/sdk/ethereum/verifying/gateway";
import { countOf } from "@/lib/base/format";
import { type Form, fields, list } from "@/lib/protocol/lightClient/forms";

export interface Later {
  /** The gateway's newest Ethereum block. */
  readonly blockNumber: number;
  /** Their hashes, oldest first. */
  readonly transactions: readonly string[];
  /** False if blocks were left unread, which may have more transactions. */
  readonly isComplete: boolean;
}

/** Each block costs a request. A certificate is normally a few blocks old. */
const BLOCKS_MAX = 128;
const HASHES_SHOWN_MAX = 10;

const blockForm: Form<{ readonly transactions: readonly string[] }> = fields({ transactions: list(2 ** 20, dataForm) });

export const newestBlock = async (ask: Ask): Promise<number> => Number(await ask(quantityForm, "eth_blockNumber"));

/** Null if the blocks after `certified`, up to `blockNumber`, are empty. */
export async function laterThan(certified: number, blockNumber: number, ask: Ask): Promise<Later | null> {
  const last = Math.min(blockNumber, certified + BLOCKS_MAX);
  const blocks = [];
  for (let number = certified + 1; number <= last; number++)
    blocks.push(await ask(blockForm, "eth_getBlockByNumber", `0x${number.toString(16)}`, false));
  const transactions = blocks.flatMap((block) => block.transactions);
  const isComplete = last >= blockNumber;
  return transactions.length === 0 && isComplete ? null : { blockNumber, transactions, isComplete };
}

export function laterWarning({ blockNumber, transactions, isComplete }: Later): string {
  const count = `${isComplete ? "" : "at least "}${countOf(transactions.length, "final transaction")}`;
  return [
    `Warning: the gateway has later blocks up to Ethereum block ${blockNumber}, which no quorum has certified. The snapshot lacks ${count}:`,
    ...transactions.slice(0, HASHES_SHOWN_MAX).map((hash) => `  ${hash}`),
    ...(transactions.length > HASHES_SHOWN_MAX ? ["  and others, which --json lists"] : []),
    "A table made with `genesis --from` loses these transactions. Write another snapshot once a quorum runs, or send them again on the new table.",
  ].join("\n");
}
