/**
 * The pages of the Ethereum explorer and their paths below a table, such as `eth/tx/0x…`. Every page of a table needs
 * this module to read its URL; the rest of the explorer is loaded only on tables with an Ethereum chain.
 */
import { hexIn, numberIn } from "@/lib/base/pasted";
import type { ExtraViewId, ViewPaths } from "@/lib/page/state/chain/tableAddress";

type Hex = `0x${string}`;

export type ExplorerPage =
  /** `from` is the highest number in the list; null follows the head. */
  | { readonly type: "blocks"; readonly from: number | null }
  | { readonly type: "block"; readonly id: number | Hex }
  | { readonly type: "tx"; readonly id: Hex }
  | { readonly type: "address"; readonly id: Hex };

export const NEWEST_BLOCKS: ExplorerPage = { type: "blocks", from: null };

export const ETHEREUM_VIEW = "ethereum" as ExtraViewId;

export const explorerPaths: ViewPaths = {
  view: ETHEREUM_VIEW,
  canonical(path) {
    const page = parseExplorerPage(path);
    return page && formatExplorerPage(page);
  },
};

export function formatExplorerPage(page: ExplorerPage): string {
  if (page.type !== "blocks") return `eth/${page.type}/${String(page.id).toLowerCase()}`;
  return page.from === null ? "eth/blocks" : `eth/blocks/${page.from}`;
}

/** The query parameter `page`. The explorer's first page needs none. */
export const pageParameter = (page: ExplorerPage): string | null =>
  page.type === "blocks" && page.from === null ? null : formatExplorerPage(page);

/** Null if the path names no page. The user may have typed it. */
export function parseExplorerPage(path: string): ExplorerPage | null {
  const [root, type, value = "", ...rest] = path.toLowerCase().split("/");
  if (root !== "eth" || rest.some((part) => part !== "")) return null;
  const number = numberIn(value);
  if (type === "blocks") return number !== null || value === "" ? { type, from: number } : null;
  const hex = wholeHexIn(value, type === "address" ? 20 : 32);
  if (type === "tx" || type === "address") return hex === null ? null : { type, id: hex };
  const id = hex ?? number;
  return type === "block" && id !== null ? { type, id } : null;
}

/** The pasted value with `0x` and in lower case; null unless it has exactly this many bytes. */
export function wholeHexIn(text: string, bytes: number): Hex | null {
  const digits = hexIn(text);
  return digits?.length === 2 * bytes ? `0x${digits}` : null;
}
