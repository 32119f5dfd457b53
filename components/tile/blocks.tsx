"use client";
import { useEffect, useRef, useState } from "react";
import { useStore } from "zustand";
import { useShallow } from "zustand/react/shallow";
import { useHold } from "@/components/chain/useHold";
import { useSelection } from "@/components/navigation/address";
import { useBlockHref, useOpenBlock } from "@/components/navigation/chainAddress";
import { ROW_BLOCKS } from "@/components/tile/selectors/rowPlan";
import { fetchedFromOf, isDelayed, type TxLine, waitingIn } from "@/lib/page/selectors/blockRow";
import type { BlockText } from "@/lib/page/selectors/blockTexts";
import { textsAt, withFirst } from "@/lib/page/selectors/blockTexts";
import { describeBlock } from "@/lib/page/selectors/finality";
import type { NamedTx } from "@/lib/page/selectors/roundPayment";
/** The row of blocks of this tab's validator. It stands still under the pointer, so that a click hits the right block. */
import { useIsBeside } from "@/lib/page/state/four/useQuarter";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { readWaiting } from "@/lib/page/state/transactions/readWaiting";
import { useDisplayed, useTab, useView } from "@/lib/page/state/useTab";
import type { TxId } from "@/lib/protocol/chain/ids";
import { newestBlocks } from "@/lib/trace/selectors/catchUp";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { seatName } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";
import { BlockRow } from "./blockRow";
import type { RowBlock } from "./blockRowPlaces";
import type { Wanted } from "./rowTexts";
import { rowTextsOf } from "./rowTexts";
import { TwoChains } from "./twoChains";
import { useRowTop } from "./useRowTop";

export function TileBlocks() {
  const lesson = useRoundStepper(({ held }) => (held?.lone === undefined ? null : held));
  // One validator's two chains show no fork. A single page has all of them in its panel.
  return !useIsBeside() || lesson === null ? <NewestBlocks /> : <TwoChains held={lesson} />;
}

function NewestBlocks() {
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
    fetchedFrom: useView(fetchedFromOf),
  };
  const shown = useRef(newest);
  if (!isPointedAt || isFrozen || newest.top < shown.current.top) shown.current = newest;
  const { byHeight, tip, ...facts } = shown.current;
  const blocks = Object.values(byHeight);
  const read = useRowTexts(blocks, tip).map((texts) => texts && textsAt(texts, tip));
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
      {...facts}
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

// Reads the texts of blocks for as long as a row of blocks is displayed.

/** The validator reads a whole block for a few texts. At a racing table, a larger one is not worth that. */
const RACING_TXS_MAX = 64;

/**
 * @param tip the blocks above this height are not in the store yet
 * @returns the texts of each block; undefined if the block is empty or has not been read
 */
function useRowTexts(blocks: readonly Wanted[], tip: number): readonly (readonly BlockText[] | undefined)[] {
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

// The transactions that the row shows as waiting.

/**
 * A healthy live table shows only the person's own transactions, because the others would cost a render and a request each.
 * @param preferred stands for all while it is in the mempool
 */
function useWaiting(preferred: NamedTx | null): { first: TxLine | undefined; count: number } | undefined {
  const { session, submissions, displayed, replay } = useTab();
  const waiting = useDisplayed(({ view, held }) => {
    const all = waitingIn(view);
    if (all === undefined || displayed.racingMs() !== undefined) return undefined;
    const typed = submissions.store.getState().find(({ text }) => text !== null);
    const id = [preferred?.id, typed?.id].find((it) => view.pool.shown.some(({ id }) => id === it));
    if (id !== undefined) return { ...all, id };
    return held || isDelayed(view) ? all : undefined;
  });
  const id = waiting?.id === preferred?.id ? undefined : waiting?.id;
  const [read, setRead] = useState<{ readonly id: TxId; readonly line: TxLine | undefined }>();
  useEffect(() => {
    if (id === undefined) return;
    let isWanted = true;
    void readWaiting(session, id, replay).then((line) => isWanted && setRead({ id, line }));
    return () => {
      isWanted = false;
    };
  }, [session, id, replay]);
  if (waiting === undefined) return undefined;
  return { first: [preferred, read].find((it) => it?.id === waiting.id)?.line, count: waiting.count };
}
