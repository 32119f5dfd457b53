"use client";
import { ArrowUp, ChevronsUpDown } from "lucide-react";
import { type RefObject, useEffect, useRef, useState } from "react";
import type { BlockLine } from "@/components/chain/selectors/blockLines";
import { blockLines, RUN_BLOCKS_MAX } from "@/components/chain/selectors/blockLines";
import { type RowWindow, rowWindow, type Scrolled } from "@/components/chain/selectors/rowWindow";
import { Hash } from "@/components/glyphs/hash";
import { Tick } from "@/components/glyphs/provenance";
import type { BlockBook } from "@/components/inspect/blockBook";
import type { BlockRow } from "@/components/inspect/selectors/blockFacts";
import { useBlockRow } from "@/components/inspect/useBlock";
import { useBlockHref } from "@/components/navigation/chainAddress";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Scroller } from "@/components/ui/scroller";
import { Skeleton } from "@/components/ui/skeleton";
import { useRowPx } from "@/components/ui/useRowPx";
import { countOf } from "@/lib/base/format";
import { describeTry } from "@/lib/page/selectors/finality";
import { useTab, useView } from "@/lib/page/state/useTab";
/**
 * All final blocks, newest first, with runs of empty blocks folded.
 * Only visible lines are rendered and requested. The list does not move while the user
 * reads it or points at it; a button shows how many blocks have arrived meanwhile.
 */
import { roundInEra } from "@/lib/protocol/chain/era";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { seatName } from "@/lib/trace/selectors/rounds";
import { inspect } from "@/lib/validator/session/inspection";
import { BlockLink } from "./blockLink";
import { createReader, type Reader } from "./chainReader";
import { SignaturePips } from "./signaturePips";
import { useHold } from "./useHold";

export interface BlockListProps {
  readonly book: BlockBook;
  /** Height of the newest block. */
  readonly tip: number;
  readonly selected: number | null;
  readonly onOpen: (height: number) => void;
}

/** Height of a line at the default font size. */
const ROW_PX = 56;

export function BlockList({ book, tip: newest, selected, onOpen }: BlockListProps) {
  const scroller = useRef<HTMLElement>(null);
  const { isHeld, release, handlers } = useHold();
  const [isScrolled, setScrolled] = useState(false);
  const tip = useStill(newest, isHeld || isScrolled);
  const hrefOf = useBlockHref();
  const rowPx = useRowPx(ROW_PX);
  const { heightPx, topPx, lines, unfold } = useBlockLines(scroller, rowPx, tip, selected);
  function showRun(run: BlockLine): void {
    scroller.current?.focus({ preventScroll: true });
    unfold(run);
  }
  function showNewest(): void {
    // The button disappears, so the list takes its focus.
    scroller.current?.focus({ preventScroll: true });
    scroller.current?.scrollTo({ top: 0 });
    release();
    setScrolled(false);
  }
  return (
    <div {...handlers} className="relative flex min-h-0 flex-1 flex-col">
      <Scroller
        ref={scroller}
        label="Final blocks, newest first"
        onScroll={({ currentTarget }) => setScrolled(currentTarget.scrollTop > 0)}
        className="min-h-64 flex-1 overflow-y-auto upright:max-h-[calc(100dvh-13.25rem)]"
      >
        <div className="relative w-full" style={{ height: heightPx }}>
          {/* Keys by height, so that a block keeps its element when newer ones are added. */}
          {lines.map((line, i) => (
            <div
              key={line.oldest}
              className="absolute inset-x-0 top-0"
              style={{ height: rowPx, transform: `translateY(${topPx + i * rowPx}px)` }}
            >
              {line.oldest < line.newest ? (
                <Run {...line} onUnfold={() => showRun(line)} />
              ) : (
                <Line
                  book={book}
                  height={line.newest}
                  isSelected={line.newest === selected}
                  href={hrefOf(line.newest)}
                  onOpen={onOpen}
                />
              )}
            </div>
          ))}
        </div>
      </Scroller>
      {newest > tip && (
        <Button
          variant="primary"
          size="sm"
          onClick={showNewest}
          className="absolute top-2 left-1/2 -translate-x-1/2 shadow-pop"
        >
          {`${newest - tip} new`} <ArrowUp />
        </Button>
      )}
    </div>
  );
}

/** While held, the tip from when the hold began, unless the displayed moment is older. */
function useStill(newest: number, isStill: boolean): number {
  const kept = useRef(newest);
  if (!isStill || kept.current === 0 || kept.current > newest) kept.current = newest;
  return kept.current;
}

const Run = ({ newest, oldest, onUnfold }: BlockLine & { readonly onUnfold: () => void }) => (
  <button
    type="button"
    aria-expanded={false}
    onClick={onUnfold}
    className="flex h-full w-full items-center justify-between gap-2 border-line border-b px-4 text-left text-muted text-sm hover:bg-hover"
  >
    <span className="flex flex-col gap-0.5">
      {countOf(newest - oldest + 1, "empty block")}
      <span className="font-mono text-xs">{`#${oldest} to #${newest}`}</span>
    </span>
    <ChevronsUpDown aria-hidden className="size-4" />
  </button>
);

interface LineProps extends Pick<BlockListProps, "book" | "onOpen"> {
  readonly height: number;
  readonly isSelected: boolean;
  readonly href: string | undefined;
}

function Line({ book, height, isSelected, href, onOpen }: LineProps) {
  const row = useBlockRow(book, height);
  return (
    <BlockLink
      href={href}
      isPressed={isSelected}
      onOpen={() => onOpen(height)}
      className={cn(
        "flex h-full w-full flex-col justify-center gap-0.5 border-line border-b px-4 text-left hover:bg-hover",
        isSelected && "bg-chosen",
      )}
    >
      <span className="flex w-full items-center gap-2">
        <span className="font-mono font-semibold">#{height}</span>
        {row === null ? <Skeleton className="h-3 w-16" /> : <Hash hash={row.id} className="text-sm" />}
        {row !== null && (
          <span className="ml-auto text-muted text-sm">{row.txCount === 0 ? "empty" : `${row.txCount} tx`}</span>
        )}
      </span>
      {row === null ? <Skeleton className="h-3 w-32" /> : <About row={row} />}
    </BlockLink>
  );
}

function About({ row }: { readonly row: BlockRow }) {
  const proposer = useView((view) => seatName(asOf(view, row.height), row.proposer));
  const seats = useView((view) => asOf(view, row.height).table?.n ?? 0);
  const tries = describeTry(row.proposedRound);
  return (
    <span className="flex w-full items-center gap-1.5 text-muted text-xs">
      <Tick of={row.from} className="size-3" />
      <SignaturePips signers={row.signers} seats={seats} className="text-final" />
      {tries !== null && <span className="shrink-0 text-fail">{tries}</span>}
      <span className="ml-auto truncate">{proposer}</span>
    </span>
  );
}

/** The visible lines of the block list. Older blocks are read and folded when scrolling reaches them. */
function useBlockLines(scroller: RefObject<HTMLElement | null>, rowPx: number, tip: number, selected: number | null) {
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
      blocks: (from, most) => inspect(session).blocks(from, most),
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
    run.set(
      height,
      block !== null && isPlain(block.header.txCount, roundInEra((block.certificate ?? block.header).round)),
    );
    if (!run.get(height)) break;
  }
  return run;
}

const TOP: Scrolled = { abovePx: 0, sightPx: 0 };

/** The lines of a long list that are in sight, kept up to date while it is scrolled or changes its size. */
function useRowWindow(scroller: RefObject<HTMLElement | null>, rows: number, rowPx: number): RowWindow {
  const [scrolled, setScrolled] = useState(TOP);
  useEffect(() => {
    const element = scroller.current;
    if (element === null) return;
    const poll = () => {
      const next = { abovePx: element.scrollTop, sightPx: element.clientHeight };
      setScrolled((last) => (isSame(last, next, rows, rowPx) ? last : next));
    };
    poll();
    element.addEventListener("scroll", poll, { passive: true });
    const observer = new ResizeObserver(poll);
    observer.observe(element);
    return () => {
      element.removeEventListener("scroll", poll);
      observer.disconnect();
    };
  }, [scroller, rows, rowPx]);
  return rowWindow(rows, rowPx, scrolled);
}

/** Scrolling within a line changes nothing, unless the list is drawn less high than it is. */
function isSame(last: Scrolled, next: Scrolled, rows: number, rowPx: number): boolean {
  const [a, b] = [rowWindow(rows, rowPx, last), rowWindow(rows, rowPx, next)];
  return last.sightPx === next.sightPx && a.first === b.first && a.until === b.until && a.topPx === b.topPx;
}
