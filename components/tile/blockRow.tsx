"use client";
/**
 * A row of final blocks for a window of any size, with a gap for each block that its validator lacks. Its last place is that
 * of the next block, where transactions wait. It needs no session. It has one tab stop; arrow keys move between the blocks.
 */
import { type ComponentProps, type KeyboardEvent, useLayoutEffect, useRef, useState } from "react";
import { type RowPart, rowPlan, widthOf } from "@/components/tile/selectors/rowPlan";
import { cn } from "@/components/ui/cn";
import { type RowRoom, rowRoom } from "@/lib/page/selectors/blockRow";
import { isEqual } from "@/lib/page/state/display/sharing";
import { Between, Block, Gap, Next, type RowBlock, Waiting, type WaitingProps } from "./blockRowPlaces";

export interface BlockRowProps extends ComponentProps<"div"> {
  /** The validator's newest blocks. Those outside the row are left out. */
  readonly blocks: readonly RowBlock[];
  /** The height of the validator's own chain. */
  readonly tip: number;
  /** The height before the last place: the highest final block that is known, or the block before a held round. */
  readonly top: number;
  /** Shown in the last place, unless `blocks` has the block of that height. */
  readonly waiting?: WaitingProps | undefined;
  /** The first of the blocks that were missing a moment ago. */
  readonly fetchedFrom?: number | undefined;
  /** Makes the blocks buttons. */
  readonly links?: {
    readonly hrefOf: (height: number) => string | undefined;
    readonly open: (height: number) => void;
    readonly selected: number | undefined;
    /** False while the arrow keys step through a round. */
    readonly hasArrowKeys: boolean;
  };
}

/** The height and the margins of the row at the bottom of a tile. */
export const ROW_FRAME = "h-12 shrink-0 px-2 pt-0.5 pb-2 ample:h-17 ample:px-3 ample:pb-3";

/** It fills its parent, which needs a height. */
export function BlockRow(props: BlockRowProps) {
  const { blocks, tip, top, waiting, fetchedFrom, links, className, onKeyDown, ...rest } = props;
  const [row, room] = useRoom();
  const { isWide, isTall } = room;
  const parts = rowPlan({ blocks, tip, top, room, waiting, fetchedFrom });
  // A short chain starts at the left. A longer one is stretched to the whole row.
  const free = parts.length === top + 1 ? [room.widthEm - widthOf(parts)] : [];
  const columns = [...parts.map(({ width }) => width), ...free].map((width) => `minmax(0, ${width.toFixed(2)}fr)`);
  const shown = blocks.filter(({ height }) => parts.some((it) => it.height === height && it.to === undefined));
  const stop = shown.find(({ height }) => height === links?.selected) ?? shown.at(-1);

  function placeOf({ height, span, to }: RowPart) {
    if (to !== undefined) return <Between key={height} from={height} to={to} />;
    const block = shown.find((it) => it.height === height);
    if (block === undefined && height > top)
      return waiting ? <Waiting key="next" {...waiting} isTall={isTall} /> : <Next key="next" />;
    if (block === undefined) return height > tip ? <Gap key={height} height={height} /> : <span key={height} />;
    return (
      <Block
        key={height}
        {...block}
        makers={isTall && span > 0 ? block.makers : undefined}
        span={span}
        hasId={isWide}
        href={links?.hrefOf(height)}
        onOpen={links?.open}
        isSelected={height === links?.selected}
        isTabStop={block === stop}
      />
    );
  }

  return (
    // biome-ignore lint/a11y/useSemanticElements: A fieldset is for a form; this is a row of links.
    <div
      ref={row}
      role="group"
      aria-label="Newest blocks"
      {...rest}
      onKeyDown={(event) => {
        onKeyDown?.(event);
        if (links?.hasArrowKeys) moveFocus(event);
      }}
      style={{ gridTemplateColumns: columns.join(" ") }}
      className={cn(
        "grid h-full grid-rows-1 gap-1 text-xs/4 contain-strict ample:gap-1.5 ample:text-base/5",
        className,
      )}
    >
      {parts.map(placeOf)}
    </div>
  );
}

function useRoom() {
  const row = useRef<HTMLDivElement>(null);
  const [room, setRoom] = useState<RowRoom>({ widthEm: 55, isWide: false, isTall: false });
  useLayoutEffect(() => {
    const element = row.current;
    if (element === null) return;
    const measure = () => {
      const fontPx = Number.parseFloat(getComputedStyle(element).fontSize);
      const next = rowRoom(element.clientWidth, element.clientHeight, fontPx);
      setRoom((last) => (isEqual(last, next) ? last : next));
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return [row, room] as const;
}

function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const step = event.key === "ArrowRight" ? 1 : event.key === "ArrowLeft" ? -1 : 0;
  if (step === 0 || event.shiftKey) return;
  // Keeps the arrow key from also moving the displayed moment.
  event.preventDefault();
  const blocks = [...event.currentTarget.querySelectorAll<HTMLElement>("a")];
  blocks[blocks.indexOf(event.target as HTMLElement) + step]?.focus();
}
