"use client";
/** The Rounds grid: a row for each validator, and a column for each recent round that fits. */
import { type RefObject, useId, useLayoutEffect, useRef, useState } from "react";
import { cn } from "@/components/ui/cn";
import { GridTable } from "./gridTable";
import { Legend } from "./marks";
import { useAim } from "./useAim";
import { useGrid } from "./useGrid";
import { useOneTabStop } from "./useOneTabStop";

export function RoundsGrid({ className }: { readonly className?: string }) {
  const section = useRef<HTMLElement>(null);
  const hint = useId();
  const aim = useAim();
  const { plan, rows, columns, heldAt, rare, isBehind } = useGrid(useWidthRem(section), aim.isAimedAt);
  // While a round is held, the left and right arrows step through it.
  const handlers = useOneTabStop(section, heldAt < 0);
  const half = Math.ceil(rows.length / plan.parts);
  const stopped = rows.flatMap(({ name, note, isStopped }) => (isStopped ? [`${name}: ${note}`] : [])).join(" · ");
  const common = {
    plan,
    columns,
    heldAt,
    hint: heldAt >= 0 ? "Press a mark to open it." : isBehind ? "Stopped while you point." : "Press one to hold it.",
  };
  return (
    <section
      ref={section}
      aria-label="Rounds"
      aria-describedby={hint}
      className={cn("flex min-w-0 flex-col", className)}
      {...handlers}
      {...aim.handlers}
    >
      <p id={hint} hidden>
        The up and down arrows move between the rounds and the validators' buttons. Enter holds a round, or opens a mark
        of the held round.
      </p>
      <div className="min-h-0 scroll-pt-14 overflow-y-auto overflow-x-hidden [scrollbar-width:thin]">
        <div className="flex items-start gap-4">
          <GridTable {...common} rows={rows.slice(0, half)} isFirst />
          {plan.parts === 2 && <GridTable {...common} rows={rows.slice(half)} isFirst={false} />}
        </div>
      </div>
      <div className="mt-2 flex flex-wrap gap-x-2.5 text-2xs text-muted">
        <Legend shown={rare} />
        {/* The rows of a large table scroll, so a stopped validator may be out of sight. */}
        {plan.isDense && stopped !== "" ? (
          <p className="ml-auto line-clamp-2 font-medium text-warn">{stopped}</p>
        ) : (
          <p className="ml-auto">Only votes that this tab has counted are shown.</p>
        )}
      </div>
    </section>
  );
}

function useWidthRem(element: RefObject<HTMLElement | null>): number {
  const [widthRem, setWidthRem] = useState(0);
  useLayoutEffect(() => {
    const { current } = element;
    if (current === null) return;
    const measure = () =>
      setWidthRem(current.clientWidth / Number.parseFloat(getComputedStyle(document.documentElement).fontSize));
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(current);
    return () => observer.disconnect();
  }, [element]);
  return widthRem;
}
