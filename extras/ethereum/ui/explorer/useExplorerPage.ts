"use client";
import { useViewId } from "@/components/navigation/address";
import { useExtraPage } from "@/components/navigation/chainAddress";
import {
  ETHEREUM_VIEW,
  type ExplorerPage,
  NEWEST_BLOCKS,
  pageParameter,
  parseExplorerPage,
} from "@/extras/ethereum/page/explorer/explorerPage";

export function useExplorerPage(): readonly [ExplorerPage, (next: ExplorerPage) => void] {
  const [view] = useViewId();
  const [page, openPage] = useExtraPage();
  const at = parseExplorerPage(page ?? "") ?? NEWEST_BLOCKS;
  function open(next: ExplorerPage): void {
    if (view !== ETHEREUM_VIEW || pageParameter(next) !== pageParameter(at))
      openPage(ETHEREUM_VIEW, pageParameter(next));
  }
  return [at, open];
}
