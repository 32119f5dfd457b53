"use client";
/** The newest final blocks of a tile. Each is filled with the colour of its ID, so that windows that agree look the same. */
import { type CSSProperties, useRef } from "react";
import { BlockLink } from "@/components/chain/blockLink";
import { useBlockHref, useOpenBlock } from "@/components/chain/chainAddress";
import { useHold } from "@/components/chain/useHold";
import { hashStyle } from "@/components/glyphs/hash";
import { newestBlocks } from "@/lib/page/selectors/catchUp";
import { blockWords } from "@/lib/page/selectors/finality";
import { shortHash } from "@/lib/page/selectors/hashes";
import { asOf } from "@/lib/page/selectors/pastSeats";
import { seatName, skippedAt } from "@/lib/page/selectors/rounds";
import { useView } from "@/lib/page/state/useTab";
import type { View } from "@/lib/trace/view";

/** The same number at every width, so that the blocks of two windows line up. */
const BLOCKS = 6;

export function TileBlocks() {
  const { isHeld, handlers } = useHold();
  const newest = useView(blocksOf);
  const shown = useRef(newest);
  if (!isHeld) shown.current = newest;
  const [open, hrefOf] = [useOpenBlock(), useBlockHref()];
  return (
    // biome-ignore lint/a11y/useSemanticElements: A fieldset is for a form; this is a row of links.
    <div
      {...handlers}
      role="group"
      aria-label="Newest blocks"
      className="grid h-full grid-cols-6 gap-1.5 contain-strict"
    >
      {shown.current.map(({ height, id, words }) => (
        <BlockLink
          key={height}
          href={hrefOf(height)}
          isPressed={false}
          onOpen={() => open(height)}
          aria-label={words}
          style={{ ...hashStyle(id), ...lightnessOf(id) }}
          className="hash-ink keep-colors flex flex-wrap content-center items-baseline justify-center gap-x-2 rounded-md bg-current font-mono *:text-[#0b0f14] hover:opacity-85"
        >
          <span className="font-bold text-lg/none">#{height}</span>
          <span className="font-medium text-sm/none">{shortHash(id)}</span>
        </BlockLink>
      ))}
      {shown.current.length === 0 && <p className="col-span-full m-auto text-muted">Final blocks appear here.</p>}
    </div>
  );
}

/** Two hues are often close, so the lightness varies too. All values keep dark text legible, in both themes. */
const lightnessOf = (id: string) =>
  ({ "--hash-lightness": 0.68 + 0.07 * (Number.parseInt(id.slice(4, 5), 16) % 4) }) as CSSProperties;

const blocksOf = (view: View) =>
  newestBlocks(view)
    .slice(-BLOCKS)
    .map((block) => {
      const { height, id, proposer } = block;
      return { height, id, words: blockWords(block, seatName(asOf(view, height), proposer), skippedAt(view, height)) };
    });
