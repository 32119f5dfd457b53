"use client";
/** Searches the Ethereum chain for the page's search field. Only a table with such a chain loads the search. */
import type { EthereumFind } from "@/extras/ethereum/page/explorer/search";
import { useEthereum } from "@/extras/ethereum/page/useEthereum";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab } from "@/lib/page/state/useTab";

/** @returns only a result for this text */
export function useEthereumFind(text: string): { readonly find: EthereumFind | null; readonly isDone: boolean } {
  const { roomCode } = useTab();
  const node = useEthereum();
  const found = useAsync(async () => {
    if (node === null) return;
    const find = await import("@/extras/ethereum/page/explorer/search")
      .then(({ findInEthereum }) => findInEthereum(node.provider, text, roomCode))
      // The Ethereum view says why a node has failed. The table's chain is still searched.
      .catch(() => null);
    return { text, find };
  }, [node, text, roomCode]);
  const response = found ?? { text: "", find: null };
  return response.text === text ? { find: response.find, isDone: true } : { find: null, isDone: node === null };
}
