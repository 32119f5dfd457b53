/** What a tab, a headless validator and a gateway report about a log that is filling up (P19). */
import { countOf } from "@/lib/base/format";
import { logLevel } from "@/lib/protocol/chain/logCapacity";
import type { View } from "./view";

export interface LogWarning {
  readonly code: "log-nearly-full" | "log-full" | "log-stranded";
  readonly detail: string;
}

export function logWarningOf({ table, final, pool }: View): LogWarning | null {
  if (table === null) return null;
  const level = logLevel(table, final);
  if (level === "room") return null;
  const used = `The log holds ${final} of at most ${table.params.maxLogSize} transactions.`;
  if (level === "nearly-full")
    return { code: "log-nearly-full", detail: `${used} The limit cannot be raised, so plan to move to a new table.` };
  if (level === "full" || pool.own === 0)
    return { code: "log-full", detail: `${used} New transactions are refused: submit them to a new table.` };
  const stranded = countOf(pool.own, "transaction");
  return { code: "log-stranded", detail: `${used} ${stranded} accepted here will not become final.` };
}
