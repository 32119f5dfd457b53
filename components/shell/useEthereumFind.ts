"use client";
/** Searches the Ethereum chain for the page's search field. Only a table with such a chain loads the search. */
import { useEffect, useState } from "react";
import type { EthereumFind } from "@/lib/page/explorer/search";
import { useEthereum } from "@/lib/page/state/ethereum/useEthereum";
import { useTab } from "@/lib/page/state/useTab";

/** @returns only a result for this text */
export function useEthereumFind(text: string): { readonly find: EthereumFind | null; readonly isDone: boolean } {
  const { roomCode } = useTab();
  const node = useEthereum();
  const [response, setResponse] = useState<{ text: string; find: EthereumFind | null }>({ text: "", find: null });
  useEffect(() => {
    if (node === null) return;
    let isWanted = true;
    void import("@/lib/page/explorer/search")
      .then(({ findInEthereum }) => findInEthereum(node.provider, text, roomCode))
      // The Ethereum view says why a node has failed. The table's chain is still searched.
      .catch(() => null)
      .then((find) => isWanted && setResponse({ text, find }));
    return () => {
      isWanted = false;
    };
  }, [node, text, roomCode]);
  return response.text === text ? { find: response.find, isDone: true } : { find: null, isDone: node === null };
}
