"use client";
/** The ghost of a block that failed: its round, and why. It opens the details of the round. */
import { memo } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import type { Ghost } from "@/lib/page/selectors/ghosts";
import { shortHash } from "@/lib/page/selectors/hashes";

export interface GhostCubeProps {
  readonly ghost: Ghost;
  readonly isSelected: boolean;
  readonly onSelect: (height: number, round: number) => void;
}

export const GhostCube = memo(function GhostCube({ ghost, isSelected, onSelect }: GhostCubeProps) {
  const { height, round, words, blockId } = ghost;
  if (ghost.isSkipped)
    return (
      <button
        type="button"
        tabIndex={-1}
        title={words}
        aria-label={`Round ${round} of block ${height}. ${words}`}
        onClick={() => onSelect(height, round)}
        className="flex h-11 w-6 shrink-0 items-center justify-center tall:h-[4.75rem]"
      >
        <span className="h-4 w-0.5 rounded-full bg-edge" />
      </button>
    );
  return (
    <button
      type="button"
      tabIndex={-1}
      aria-pressed={isSelected}
      aria-label={`Round ${round} of block ${height} failed: ${words}`}
      onClick={() => onSelect(height, round)}
      className={cn(
        "flex h-11 w-26 shrink-0 flex-col justify-between overflow-hidden rounded-md border border-fail/50 border-dashed py-1 pr-1.5 pl-2.5 text-left text-muted text-xs hover:border-fail tall:h-[4.75rem] tall:w-30 tall:py-1.5 tall:pr-2 tall:pl-3",
        isSelected && "bg-raised",
      )}
    >
      <span className="flex w-full items-center justify-between gap-1">
        <span className="font-mono text-xs line-through tall:text-sm">#{height}</span>
        <span className="font-mono line-through">{blockId === null ? "" : shortHash(blockId)}</span>
      </span>
      <span className="flex items-start gap-1">
        <Glyph kind="failed" className="mt-0.5 size-3 shrink-0" />
        <span className="line-clamp-1 break-all tall:line-clamp-2 tall:break-normal">{words}</span>
      </span>
    </button>
  );
});
