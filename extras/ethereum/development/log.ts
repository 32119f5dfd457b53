/** A devnet's line for each transaction that its chain has executed or skipped, in the formats of lib/cli/log.ts. */
import { fromCreate } from "ox/ContractAddress";
import type { Hex } from "ox/Hex";
import type { Derived, EvmBlock, EvmTransaction } from "@/extras/ethereum/chain/types";
import { SKIP_TEXTS } from "@/extras/ethereum/rpc/admission";
import { revertReason } from "@/extras/ethereum/rpc/calls";
import { decodeFields } from "@/extras/ethereum/rpc/transaction";

export type LogFormat = "text" | "json";

export interface Entry {
  readonly msg: string;
  /** Of the transaction; absent for a call. */
  readonly hash?: Hex;
}

/** A contract chooses parts of a message, so it must not reach the terminal with line breaks or control characters. */
export function logLine({ msg: text, hash }: Entry, format: LogFormat, now: Date): string {
  const time = now.toISOString();
  const msg = text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escaped);
  return format === "json"
    ? JSON.stringify({ level: "info", time, name: "devnet", hash, msg })
    : `${time} INFO  ${msg}`;
}

const escaped = (found: string): string =>
  ({ "\n": "\\n", "\t": "\\t" })[found] ?? `\\u{${found.codePointAt(0)?.toString(16)}}`;

/** @param consoleOf gives the lines of `console.log` for each transaction of a block */
export const entriesOf = (
  { blocks, skipped, reverts }: Derived,
  consoleOf: (block: EvmBlock) => readonly (readonly string[])[],
): Entry[] => [
  ...blocks.flatMap((block) => {
    const printed = consoleOf(block);
    return block.transactions.flatMap((tx, index) =>
      [`Block ${block.number}: ${summaryOf(tx, reverts.get(tx.hash))}`, ...(printed[index] ?? [])].map((msg) => ({
        msg,
        hash: tx.hash,
      })),
    );
  }),
  ...skipped.map(({ transaction: { hash }, reason }) => ({ msg: `Skipped ${hash}: ${SKIP_TEXTS[reason]}`, hash })),
];

function summaryOf({ raw, hash, from, success, gasUsed }: EvmTransaction, revertData: Hex | undefined): string {
  const { to, gas, nonce, deposit } = decodeFields(raw);
  const target = to === null ? `creates ${fromCreate({ from, nonce })}` : `to ${to}`;
  const minted = deposit ? `, deposit of ${deposit.mint} wei` : "";
  const summary = `${hash} from ${from} ${target}${minted}, ${gasUsed} gas`;
  if (success) return summary;
  if (revertData === undefined)
    return `${summary}, ${BigInt(gasUsed) === gas ? "failed and used all its gas" : "reverted"}`;
  const reason = revertReason(revertData);
  return `${summary}, reverted${reason === null ? ` with ${revertData}` : `: ${JSON.stringify(reason)}`}`;
}
