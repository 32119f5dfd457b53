"use client";
/** For a row of the table's chain: what its Ethereum transaction pays to whom, and the result. */
import { useCallback } from "react";
import { Badge } from "@/components/ui/badge";
import { type Ordered, readOrdered } from "@/extras/ethereum/page/explorer/payments";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { useIsAtEnd, useIsUndone } from "@/extras/ethereum/page/useEthereum";
import type { TransactionLineProps } from "@/lib/page/state/extension";
import { useRead } from "./useRead";

const RESULTS = {
  waiting: ["wait", "not executed yet"],
  executed: ["final", "executed"],
  failed: ["fail", "failed"],
  skipped: ["warn", "skipped"],
  repeated: ["warn", "duplicate"],
  unknown: ["plain", "result unknown"],
  undone: ["warn", "undone"],
} as const;

const isFinal = (ordered: Ordered | null) => ordered?.result !== "waiting";

export function OrderedLine({ id, height, payload, children }: TransactionLineProps) {
  const reading = useRead(
    useCallback((provider: Provider) => readOrdered(provider, { id, height, payload }), [id, height, payload]),
    isFinal,
  );
  const ordered = reading.type === "read" ? reading.value : null;
  const [isUndone, isAtEnd] = [useIsUndone(ordered?.blockNumber), useIsAtEnd()];
  if (ordered === null) return children;
  const result = isAtEnd && ordered.result === "waiting" ? "skipped" : ordered.result;
  const [tone, text] = RESULTS[isUndone && result === "executed" ? "undone" : result];
  return (
    <>
      <Badge tone={tone}>{text}</Badge>
      <bdi className="min-w-0 truncate text-xs tabular-nums">{ordered.words}</bdi>
    </>
  );
}
