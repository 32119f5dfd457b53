"use client";
/** What an address leads to whose id was cut: the only transaction that begins so, or a list of them. */
import { useEffect, useState } from "react";
import { Button } from "@/components/ui/button";
import { describePrunedHistory } from "@/lib/page/selectors/pruned";
import type { ChainPage } from "@/lib/page/state/chain/chainPage";
import { useLiveView, useView } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { useChainSearch } from "./useChainSearch";

export interface BeginningPageProps {
  readonly digits: string;
  readonly onOpen: (page: ChainPage) => void;
}

export function BeginningPage({ digits, onOpen }: BeginningPageProps) {
  const tip = useView((view) => view.tip.height);
  const pruned = useLiveView(describePrunedHistory);
  const [last, search] = useState({ from: tip, above: 0 });
  const { found, isDone, goOn, tip: searched } = useChainSearch(digits, last);
  // The digits may also occur in a payload.
  const all = found.flatMap((it) => (it.type === "transaction" && it.id.startsWith(digits) ? [it] : []));
  const only: BlockDetail["txIds"][number] | null = (isDone && goOn === null && all.length === 1 && all[0]?.id) || null;
  // A tab that has just been opened reads the chain as it arrives, and each block once.
  if (isDone && goOn === null && all.length === 0 && last.from !== tip) search({ from: tip, above: searched });
  useEffect(() => {
    if (only !== null) onOpen({ type: "transaction", id: only });
  }, [only, onOpen]);
  return (
    <div className="flex flex-col gap-3 p-4">
      <h2 className="font-semibold text-xl">{`Transactions that begin with ${digits}`}</h2>
      <p role="status" className="text-muted">
        {!isDone ? "Searching the chain …" : all.length === 0 ? "No matching transaction was found." : "Choose one."}
      </p>
      {isDone && pruned !== null && <p className="max-w-prose text-muted text-sm">{pruned}</p>}
      <ul className="flex flex-col gap-1">
        {all.map(({ id, line }) => (
          <li key={id}>
            <button
              type="button"
              onClick={() => onOpen({ type: "transaction", id })}
              className="touchable flex h-9 w-full min-w-0 items-center gap-3 rounded-md px-2 text-left text-sm hover:bg-hover"
            >
              <span className="shrink-0 font-mono text-xs">{id.slice(0, 16)}</span>
              <bdi className="min-w-0 truncate">{line}</bdi>
            </button>
          </li>
        ))}
      </ul>
      {goOn !== null && (
        <Button className="self-start" onClick={goOn}>
          Search older blocks
        </Button>
      )}
    </div>
  );
}
