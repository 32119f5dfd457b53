"use client";
/** What the search field finds, at once and in the chain, and how a result is opened. */

import { useChainSearch } from "@/components/chain/useChainSearch";
import { useSelection } from "@/components/navigation/address";
import { useChainPage, useExtraPage } from "@/components/navigation/chainAddress";
import { findsAtOnce, keyOf, merged, type SearchResult } from "@/lib/page/selectors/finds";
import type { ChainPage } from "@/lib/page/state/chain/chainPage";
import { placeOfLink } from "@/lib/page/state/chain/tableAddress";
import type { FoundPage } from "@/lib/page/state/extension";
import { useAsync } from "@/lib/page/state/useAsync";
import { useOwnTransactions, useParts, useTab, useView } from "@/lib/page/state/useTab";

export type Find = SearchResult | FoundPage;

/** A search has at most one result in the view of each extension. */
export const keyOfFind = (it: Find): string => (it.type === "page" ? it.view : keyOf(it));

export interface Found {
  readonly found: readonly Find[];
  readonly isDone: boolean;
  /** The height that a long search has reached. */
  readonly at: number | null;
  /** Searches on from there, once it has found enough; null at the end of the chain. */
  readonly goOn: (() => void) | null;
  readonly show: (it: Find) => void;
}

export function useFound(typed: string): Found {
  const { roomCode } = useTab();
  const own = useOwnTransactions();
  const atOnce = useView((view) => findsAtOnce(typed, view, own));
  const linked = placeOfLink(typed, roomCode);
  const { found, isDone, at, goOn } = useChainSearch(linked === null ? typed : "");
  const pages = useFoundPages(typed);
  const [, openPage] = useExtraPage();
  const [, openInChain] = useChainPage();
  const [selection, select] = useSelection();
  function show(it: Find): void {
    if (it.type === "page") return openPage(it.view, it.page);
    if (it.type !== "validator") return openInChain(pageOf(it));
    // Selecting the selected seat would deselect it.
    if (selection?.type !== "validator" || selection.seat !== it.seat) select({ type: "validator", seat: it.seat });
  }
  const known = merged(linked === null ? atOnce : [linked]);
  // The search through the table's blocks comes last: it also finds an address in the payloads that contain it.
  const all = [...known, ...(pages ?? []), ...merged(known, found).slice(known.length)];
  return { found: all, isDone: isDone && pages !== null, at, goOn, show };
}

/** What the extensions find for this text; null while they search. */
function useFoundPages(text: string): readonly FoundPage[] | null {
  const parts = useParts();
  const found = useAsync(async () => {
    const pages = await Promise.all(parts.map(async ({ search }) => (await search?.(text)) ?? []));
    return { text, pages: pages.flat() };
  }, [parts, text]);
  if (!parts.some(({ search }) => search)) return [];
  return found?.text === text ? found.pages : null;
}

const pageOf = (it: Exclude<SearchResult, { type: "validator" }>): ChainPage =>
  it.type === "block" ? { type: "block", height: it.height } : { type: "transaction", id: it.id };
