"use client";
/** The explorer's open page, which is part of the URL. Each step adds an entry to the browser's history. */
import { parseAsString, useQueryStates } from "nuqs";
import { selection, view } from "@/components/shell/address";
import {
  type ExplorerPage,
  formatExplorerPage,
  NEWEST_BLOCKS,
  parseExplorerPage,
} from "@/extras/ethereum/page/explorer/explorerPage";

/** chainAddress.ts says why `page` is read as text. */
const PLACE = { v: view, page: parseAsString, sel: selection };

export function useExplorerPage(): readonly [ExplorerPage, (next: ExplorerPage) => void] {
  const [{ v, page }, set] = useQueryStates(PLACE);
  const at = parseExplorerPage(page ?? "") ?? NEWEST_BLOCKS;
  function open(next: ExplorerPage): void {
    const path = formatExplorerPage(next);
    if (v === "ethereum" && path === formatExplorerPage(at)) return;
    const named = path === formatExplorerPage(NEWEST_BLOCKS) ? null : path;
    // On a narrow page, the details of a selection would cover the explorer.
    void set({ v: "ethereum", page: named, sel: null }, { history: "push" });
  }
  return [at, open];
}
