/** What the page's search finds in the Ethereum chain: an address, a whole hash, a block number, or a pasted link. */

import { shortHex } from "@/extras/ethereum/page/selectors/etherText";
import { numberIn, tableLinkIn } from "@/lib/base/pasted";
import { formatAddress } from "./address";
import { readBlock } from "./blocks";
import { type ExplorerPage, parseExplorerPage, wholeHexIn } from "./explorerPage";
import { ask, headOf, type Provider } from "./rpc";

export interface EthereumFind {
  readonly page: ExplorerPage;
  readonly line: string;
}

/** The words that the page writes before a value, which a user may copy with it. */
const LABEL = /^\W*(?:(?:ethereum|transaction|tx|block|hash|address|account|contract)\b\W*)*/i;

/** @param code the table's code */
export async function findInEthereum(provider: Provider, text: string, code: string): Promise<EthereumFind | null> {
  const link = /\/r\//i.test(text) ? tableLinkIn(text) : null;
  const page = link?.code === code ? parseExplorerPage(link.place ?? "") : await pageFor(provider, text);
  return page && { page, line: lineFor(page) };
}

async function pageFor(provider: Provider, text: string): Promise<ExplorerPage | null> {
  const value = text.replace(LABEL, "");
  // Every address has a page, also one that has never been used.
  const address = wholeHexIn(value, 20);
  if (address !== null) return { type: "address", id: address };
  const hash = wholeHexIn(value, 32);
  if (hash !== null) {
    if ((await ask(provider, "eth_getTransactionByHash", hash)) !== null) return { type: "tx", id: hash };
    const block = await readBlock(provider, hash);
    return block && { type: "block", id: Number(block.number) };
  }
  const number = numberIn(text.replace(/^\W*(?:ethereum\s+)?block\b/i, ""));
  return number !== null && number <= (await headOf(provider)) ? { type: "block", id: number } : null;
}

function lineFor(page: ExplorerPage): string {
  switch (page.type) {
    case "blocks":
      return "Ethereum blocks";
    case "block":
      return `Ethereum block ${typeof page.id === "number" ? `#${page.id}` : shortHex(page.id)}`;
    case "tx":
      return `Ethereum transaction ${shortHex(page.id)}`;
    case "address":
      return `Ethereum account ${shortHex(formatAddress(page.id))}`;
  }
}
