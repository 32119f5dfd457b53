"use client";
/** Reads the texts of blocks for as long as a row of blocks is displayed. */
import { useEffect } from "react";
import { useStore } from "zustand";
import { useShallow } from "zustand/react/shallow";
import type { BlockText } from "@/lib/page/selectors/blockTexts";
import { useTab } from "@/lib/page/state/useTab";
import { rowTextsOf, type Wanted } from "./rowTexts";

/** The validator reads a whole block for a few texts. At a racing table, a larger one is not worth that. */
const RACING_TXS_MAX = 64;

/**
 * @param tip the blocks above this height are not in the store yet
 * @returns the texts of each block; undefined if the block is empty or has not been read
 */
export function useRowTexts(blocks: readonly Wanted[], tip: number): readonly (readonly BlockText[] | undefined)[] {
  const { session, displayed, replay } = useTab();
  const lines = rowTextsOf(session, replay);
  useEffect(() => {
    const txsMax = displayed.racingMs() === undefined ? Number.POSITIVE_INFINITY : RACING_TXS_MAX;
    for (const block of blocks) if (block.height <= tip && block.txCount <= txsMax) void lines.read(block);
  }, [blocks, tip, lines, displayed]);
  // A new block is read before it is displayed, so that it appears with its text, in one frame.
  useEffect(
    () =>
      session.store.subscribe(({ view }, before) => {
        const block = view.tip.height === before.view.tip.height ? undefined : view.blocks.at(-1);
        const isShown = !document.hidden && !displayed.store.getState().held && displayed.racingMs() === undefined;
        if (block !== undefined && isShown) void lines.read(block);
      }),
    [session, displayed, lines],
  );
  return useStore(
    lines.store,
    useShallow((known) => blocks.map(({ id }) => known.get(id))),
  );
}
