"use client";
/**
 * All final blocks, newest first, with runs of empty blocks folded.
 * Only visible lines are rendered and requested. The list does not move while the user
 * reads it or points at it; a button shows how many blocks have arrived meanwhile.
 */
import { ArrowUp, ChevronsUpDown } from "lucide-react";
import { useRef, useState } from "react";
import type { BlockLine } from "@/components/chain/selectors/blockLines";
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
import { useView } from "@/lib/page/state/useTab";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { seatName } from "@/lib/trace/selectors/rounds";
import { BlockLink } from "./blockLink";
import { SignaturePips } from "./signaturePips";
import { useBlockLines } from "./useBlockLines";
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
  const seats = useView(({ table }) => table?.n ?? 0);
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
