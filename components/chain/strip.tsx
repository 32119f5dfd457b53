"use client";
/**
 * The strip of newest blocks: oldest left, newest right, then the current height. It does not move while the user
 * points at it, so that a click hits the right block. It has one tab stop; arrow keys move between the blocks.
 */
import { Fragment, type KeyboardEvent, useCallback, useEffect, useRef } from "react";
import { useIsHurried } from "@/components/motion/useIsHurried";
import { useMotionLevel } from "@/components/motion/useMotionLevel";
import { useSelection } from "@/components/shell/address";
import { newestBlocks } from "@/lib/page/selectors/catchUp";
import { type Ghost, ghostBefore } from "@/lib/page/selectors/ghosts";
import { asOf } from "@/lib/page/selectors/pastSeats";
import { seatName, skippedAt } from "@/lib/page/selectors/rounds";
import { hasGpu } from "@/lib/page/state/browser/gpu";
import { useView } from "@/lib/page/state/useTab";
import type { BlockSummary } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { BlockCube } from "./blockCube";
import { useBlockHref, useOpenBlock } from "./chainAddress";
import { GhostCube } from "./ghostCube";
import { PendingCube } from "./pendingCube";
import { useHold } from "./useHold";

/** Enough for a very wide page. */
const CUBES_MAX = 24;
/** Milliseconds in which the strip moves by one block. */
const SLIDE_MS = 220;

export function ChainStrip() {
  const { isHeld, handlers } = useHold();
  const newest = Object.values(useView(cubesOf));
  const blocks = useStill(newest, isHeld);
  const newer = tipOf(newest) - tipOf(blocks);
  const seats = useView(({ table }) => table?.n ?? 0);
  const height = useView((view) => view.height);
  const ghost = useKept(
    useView((view) => ghostBefore(view, view.height, null)),
    isHeld,
  );
  const [selection, select] = useSelection();
  const onBlock = useOpenBlock();
  const hrefOf = useBlockHref();
  const row = useSlide(tipOf(blocks));
  const onPending = useCallback((at: number, round: number) => select({ type: "round", height: at, round }), [select]);
  const selected = selection?.type === "block" ? selection.height : null;
  const hasStop = blocks.some(({ block }) => block.height === selected);
  const isRound = (at: Ghost): boolean =>
    selection?.type === "round" && selection.height === at.height && selection.round === at.round;
  return (
    <div
      {...handlers}
      className="ml-auto h-full overflow-x-auto overflow-y-hidden contain-strict [--edge-gap:0.5rem] [--step:6.875rem] md:w-[calc(round(down,100%-var(--edge-gap),var(--step))+var(--edge-gap))] tall:[--edge-gap:0.75rem] tall:[--step:7.875rem] [direction:rtl] [scrollbar-width:none]"
    >
      {/* biome-ignore lint/a11y/useSemanticElements: A fieldset is for a form; this is a row of buttons. */}
      <div
        ref={row}
        role="group"
        aria-label="Newest blocks"
        onKeyDown={moveFocus}
        className="flex w-max gap-1.5 px-(--edge-gap) py-1.5 [direction:ltr] tall:py-2"
      >
        {blocks.map(({ block, proposer, ghost: failed, skipped }) => (
          <Fragment key={block.height}>
            {failed !== null && <GhostCube ghost={failed} isSelected={isRound(failed)} onSelect={onPending} />}
            <BlockCube
              block={block}
              proposer={proposer}
              seats={seats}
              skipped={skipped}
              isSelected={block.height === selected}
              href={hrefOf(block.height)}
              onSelect={onBlock}
            />
          </Fragment>
        ))}
        {ghost !== null && <GhostCube ghost={ghost} isSelected={isRound(ghost)} onSelect={onPending} />}
        <div className="relative">
          {newer > 0 && <Newer count={newer} />}
          <PendingCube
            tabIndex={hasStop ? -1 : 0}
            isSelected={
              selection?.type === "round" && selection.height === height && !(ghost !== null && isRound(ghost))
            }
            onSelect={onPending}
          />
        </div>
      </div>
    </div>
  );
}

function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const step = event.key === "ArrowRight" ? 1 : event.key === "ArrowLeft" ? -1 : 0;
  if (step === 0 || event.shiftKey) return;
  // Keeps the arrow key from also moving the displayed moment.
  event.preventDefault();
  const cubes = [...event.currentTarget.querySelectorAll<HTMLElement>("a, button")];
  cubes[cubes.indexOf(event.target as HTMLElement) + step]?.focus();
}

/** The number of blocks that arrived while the strip was held. It takes no space, so that nothing moves. */
const Newer = ({ count }: { readonly count: number }) => (
  <span className="pointer-events-none absolute top-1/2 right-full z-10 -mr-2 -translate-y-1/2 rounded-full border border-edge bg-raised px-1.5 font-mono text-ink text-xs">
    +{count}
  </span>
);

interface Cube {
  readonly skipped: number;
  readonly block: BlockSummary;
  readonly proposer: string;
  readonly ghost: Ghost | null;
}

/** By height, so that a block keeps its identity, and does not render again, when the strip moves on. */
function cubesOf(view: View): Readonly<Record<number, Cube>> {
  const cubes: Record<number, Cube> = {};
  // At the last step of a held round, its block is final and still the current height.
  const blocks = newestBlocks(view).filter(({ height }) => height !== view.height || height !== view.tip.height);
  for (const block of blocks.slice(-CUBES_MAX)) {
    const { height, id } = block;
    const proposer = seatName(asOf(view, height), block.proposer);
    cubes[height] = { block, proposer, ghost: ghostBefore(view, height, id), skipped: skippedAt(view, height) };
  }
  return cubes;
}

const tipOf = (cubes: readonly Cube[]): number => cubes.at(-1)?.block.height ?? 0;

/** While held, the blocks from when the hold began, unless the displayed moment is older than they are. */
function useStill(newest: readonly Cube[], isHeld: boolean): readonly Cube[] {
  const kept = useRef(newest);
  if (!isHeld || kept.current.length === 0 || tipOf(kept.current) > tipOf(newest)) kept.current = newest;
  return kept.current;
}

/** While held, the value from when the hold began. */
function useKept<T>(value: T, isHeld: boolean): T {
  const kept = useRef(value);
  if (!isHeld) kept.current = value;
  return kept.current;
}

/** Animates the shift to the left when a block is added. Without a GPU, the frames would take CPU from the validators. */
function useSlide(tip: number) {
  const row = useRef<HTMLDivElement>(null);
  const before = useRef(tip);
  const motion = useMotionLevel();
  const isQuick = useIsHurried();
  useEffect(() => {
    const isNext = tip === before.current + 1;
    before.current = tip;
    if (!isNext || isQuick || motion !== "full" || !hasGpu() || document.visibilityState === "hidden") return;
    row.current?.animate([{ translate: "var(--step) 0" }, { translate: "0 0" }], {
      duration: SLIDE_MS,
      easing: "ease-out",
    });
  }, [tip, motion, isQuick]);
  return row;
}
