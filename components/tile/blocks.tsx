"use client";
/** The row of blocks of this tab's validator. It stands still under the pointer, so that a click hits the right block. */
import { useRef } from "react";
import { useHold } from "@/components/chain/useHold";
import { useSelection } from "@/components/navigation/address";
import { useBlockHref, useOpenBlock } from "@/components/navigation/chainAddress";
import { ROW_BLOCKS } from "@/components/tile/selectors/rowPlan";
import { withFirst } from "@/lib/page/selectors/blockTexts";
import { describeBlock } from "@/lib/page/selectors/finality";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { useDisplayed, useView } from "@/lib/page/state/useTab";
import { newestBlocks } from "@/lib/trace/selectors/catchUp";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { seatName } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";
import { BlockRow } from "./blockRow";
import type { RowBlock } from "./blockRowPlaces";
import type { Wanted } from "./rowTexts";
import { useRowTexts } from "./useRowTexts";
import { useRowTop } from "./useRowTop";
import { useWaiting } from "./useWaiting";

export function TileBlocks() {
  const { isHeld: isPointedAt, handlers } = useHold();
  const isFrozen = useDisplayed(({ held }) => held);
  const isStepping = useRoundStepper(({ held }) => held !== null);
  // The row prefers the payment of a held round to any other transaction, while it waits and in its block.
  const payment = useRoundStepper(({ held }) => held?.payment ?? null);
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
  const read = useRowTexts(blocks, tip);
  function textsOf({ txIds }: Wanted, at: number) {
    const position = payment === null ? 0 : txIds.indexOf(payment.id) + 1;
    return payment === null || position === 0 ? read[at] : withFirst(read[at] ?? [], payment.line, position);
  }
  const [selection] = useSelection();
  const selected = selection?.type === "block" ? selection.height : undefined;
  return (
    <BlockRow
      {...handlers}
      blocks={blocks.map((block, at) => ({ ...block, texts: textsOf(block, at) }))}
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
  for (const block of newestBlocks(view).slice(-ROW_BLOCKS)) {
    const { height, id, txCount, txIds, proposedRound, signers } = block;
    const then = asOf(view, height);
    const proposer = seatName(then, block.proposer);
    blocks[height] = {
      height,
      id,
      txCount,
      txIds,
      proposedRound,
      words: describeBlock(block, proposer),
      makers: { proposer, signers, seats: then.table?.n ?? 0 },
    };
  }
  return blocks;
}
