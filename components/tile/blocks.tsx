"use client";
/** The row of blocks of this tab's validator. It stands still under the pointer, so that a click hits the right block. */
import { useRef } from "react";
import { useBlockHref, useOpenBlock } from "@/components/chain/chainAddress";
import { useHold } from "@/components/chain/useHold";
import { useSelection } from "@/components/shell/address";
import { ROW_PLACES } from "@/lib/page/selectors/blockRow";
import { newestBlocks } from "@/lib/page/selectors/catchUp";
import { blockWords, failuresBefore } from "@/lib/page/selectors/finality";
import { asOf } from "@/lib/page/selectors/pastSeats";
import { seatName, skippedAt } from "@/lib/page/selectors/rounds";
import { useWalk } from "@/lib/page/state/history/useWalk";
import type { Wanted } from "@/lib/page/state/tile/firstLines";
import { useFirstLines } from "@/lib/page/state/tile/useFirstLines";
import { useRowTop } from "@/lib/page/state/tile/useRowTop";
import { useWaiting } from "@/lib/page/state/tile/useWaiting";
import { useDisplayed, useView } from "@/lib/page/state/useTab";
import type { View } from "@/lib/trace/view";
import { BlockRow } from "./blockRow";
import type { RowBlock } from "./blockRowPlaces";

export function TileBlocks() {
  const { isHeld: isPointedAt, handlers } = useHold();
  const isFrozen = useDisplayed(({ held }) => held);
  const isStepping = useWalk(({ held }) => held !== null);
  // The row prefers the payment of a held round to any other transaction, while it waits and in its block.
  const payment = useWalk(({ held }) => held?.payment ?? null);
  const paidAt = useView(({ blocks }) => payment && blocks.findLast(({ txIds }) => txIds.includes(payment.id))?.height);
  const newest = {
    byHeight: useView(blocksOf),
    tip: useView(({ tip }) => tip.height),
    top: useRowTop(),
    waiting: useWaiting(payment),
  };
  const shown = useRef(newest);
  if (!isPointedAt || isFrozen || newest.top < shown.current.top) shown.current = newest;
  const { byHeight, tip, top, waiting } = shown.current;
  const blocks = Object.values(byHeight);
  const lines = useFirstLines(blocks, tip);
  const [selection] = useSelection();
  const selected = selection?.type === "block" ? selection.height : undefined;
  return (
    <BlockRow
      {...handlers}
      blocks={blocks.map((block, at) => ({ ...block, first: block.height === paidAt ? payment?.line : lines[at] }))}
      tip={tip}
      top={top}
      waiting={waiting}
      links={{ open: useOpenBlock(), hrefOf: useBlockHref(), selected, hasArrowKeys: !isStepping }}
    />
  );
}

/** By height, so that a block keeps its identity, and does not render again, when the row moves on. */
function blocksOf(view: View): Readonly<Record<number, RowBlock & Wanted>> {
  const blocks: Record<number, RowBlock & Wanted> = {};
  for (const block of newestBlocks(view).slice(-ROW_PLACES)) {
    const { height, id, txCount, signers } = block;
    const then = asOf(view, height);
    const proposer = seatName(then, block.proposer);
    const skipped = skippedAt(view, height);
    blocks[height] = {
      height,
      id,
      txCount,
      txIds: block.txIds.slice(0, 1),
      words: blockWords(block, proposer, skipped),
      failures: failuresBefore(block, skipped),
      makers: { proposer, signers, seats: then.table?.n ?? 0 },
    };
  }
  return blocks;
}
