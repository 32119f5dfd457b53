"use client";
/** The visible lines of the block list. Older blocks are read and folded when scrolling reaches them. */
import { type RefObject, useEffect, useState } from "react";
import { type BlockLine, blockLines, RUN_BLOCKS_MAX } from "@/components/chain/selectors/blockLines";
import { useTab, useView } from "@/lib/page/state/useTab";
import { createReader, type Reader } from "./chainReader";
import { useRowWindow } from "./useRowWindow";

export function useBlockLines(
  scroller: RefObject<HTMLElement | null>,
  rowPx: number,
  tip: number,
  selected: number | null,
) {
  const { session, replay } = useTab();
  // A recording has only the blocks of its views.
  const firstKept = useView((view) => (replay === undefined ? view.firstKept : view.blocks[0]?.height) ?? 1);
  const recent = useView(({ blocks }) => blocks);
  // A cache by height. The view's blocks replace its entries, because a sandbox can go back and decide other blocks.
  const [{ plain }, setRead] = useState(() => ({ plain: new Map<number, boolean>() }));
  for (const { height, txCount, finalRound } of recent) plain.set(height, isPlain(txCount, finalRound));
  const [unfolded, setUnfolded] = useState<readonly BlockLine[]>([]);
  const isApart = (at: number) => unfolded.some(({ newest, oldest }) => oldest <= at && at <= newest);
  // A block keeps its line when another is selected, so that no line moves under the pointer.
  if (selected !== null && !isApart(selected)) setUnfolded([...unfolded, { newest: selected, oldest: selected }]);
  const { count, at, unread } = blockLines(tip, firstKept, (height) => plain.get(height) && !isApart(height));
  const { heightPx, topPx, first, until } = useRowWindow(scroller, count, rowPx);

  // Folding above the visible lines would move them, so a jump into the past shows single blocks.
  const wanted = unread !== null && first <= unread.index && unread.index < until ? unread.height : null;
  const [read] = useState(() =>
    createReader({
      blocks: async (from, most) => (await session.node().ask({ type: "blocks", from, count: most })).blocks,
    }),
  );
  useEffect(() => {
    if (wanted === null) return;
    void readRun(read, wanted).then((run) => {
      for (const [height, folds] of run) plain.set(height, folds);
      setRead({ plain });
    });
  }, [read, wanted, plain]);

  const lines = Array.from({ length: until - first }, (_, index) => at(first + index));
  return { heightPx, topPx, lines, unfold: (run: BlockLine) => setUnfolded([...unfolded, run]) };
}

/** A block after a failed round keeps its line, even if it is empty. */
const isPlain = (txCount: number, round: number | null): boolean => txCount === 0 && (round ?? 0) === 0;

/** Reads down to the end of a run. An unreadable block keeps its line, and its page says why. */
async function readRun(read: Reader, newest: number): Promise<ReadonlyMap<number, boolean>> {
  const run = new Map<number, boolean>();
  for (let height = newest; height > Math.max(0, newest - RUN_BLOCKS_MAX); height--) {
    const block = await read(height).catch(() => null);
    run.set(height, block !== null && isPlain(block.header.txCount, (block.certificate ?? block.header).round));
    if (!run.get(height)) break;
  }
  return run;
}
