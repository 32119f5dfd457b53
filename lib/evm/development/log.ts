/** A devnet's line for each transaction that its chain has executed or skipped, in the formats of lib/cli/log.ts. */
import { fromCreate } from "ox/ContractAddress";
import type { Hex } from "ox/Hex";
import type { Derived, EvmTransaction } from "@/lib/evm/chain/types";
import { SKIP_TEXTS } from "@/lib/evm/rpc/admission";
import { revertReason } from "@/lib/evm/rpc/calls";
import { decodeFields } from "@/lib/evm/rpc/transaction";

export type LogFormat = "text" | "json";

export function logLines({ blocks, skipped, reverts }: Derived, format: LogFormat, now: Date): string[] {
  const time = now.toISOString();
  const line = (msg: string, hash: Hex): string =>
    format === "json" ? JSON.stringify({ level: "info", time, name: "devnet", hash, msg }) : `${time} INFO  ${msg}`;
  return [
    ...blocks.flatMap(({ number, transactions }) =>
      transactions.map((tx) => line(`Block ${number}: ${summaryOf(tx, reverts.get(tx.hash))}`, tx.hash)),
    ),
    ...skipped.map(({ transaction: { hash }, reason }) => line(`Skipped ${hash}: ${SKIP_TEXTS[reason]}`, hash)),
  ];
}

function summaryOf({ raw, hash, from, success, gasUsed }: EvmTransaction, revertData: Hex | undefined): string {
  const { to, gas, nonce, deposit } = decodeFields(raw);
  const target = to === null ? `creates ${fromCreate({ from, nonce })}` : `to ${to}`;
  const minted = deposit ? `, deposit of ${deposit.mint} wei` : "";
  const summary = `${hash} from ${from} ${target}${minted}, ${gasUsed} gas`;
  if (success) return summary;
  if (revertData === undefined)
    return `${summary}, ${BigInt(gasUsed) === gas ? "failed and used all its gas" : "reverted"}`;
  const reason = revertReason(revertData);
  return `${summary}, reverted${reason === null ? ` with ${revertData}` : `: ${quoted(reason)}`}`;
}

/** A contract chooses the reason, so it must not reach the terminal with line breaks or control characters. */
const quoted = (text: string): string =>
  JSON.stringify(text).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (found) => `\\u{${found.codePointAt(0)?.toString(16)}}`);
