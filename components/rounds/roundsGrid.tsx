"use client";
/** The Rounds grid: a row for each validator, and a column for each recent round that fits. */
import { type RefObject, useId, useLayoutEffect, useRef, useState } from "react";
import { useMedia } from "@/components/shell/useWide";
import { cn } from "@/components/ui/cn";
import { gridPlan } from "@/lib/page/selectors/gridPlan";
import { gridRows } from "@/lib/page/selectors/gridRows";
import { gridColumns, isOutdated, isSamePlace, steadyView } from "@/lib/page/selectors/roundsGrid";
import { useWalk } from "@/lib/page/state/history/useWalk";
import { usePausable } from "@/lib/page/state/neighbours/pauses";
import { useTab, useTabState, useView } from "@/lib/page/state/useTab";
import type { View } from "@/lib/trace/view";
import { GridTable } from "./gridTable";
import { Legend } from "./marks";
import { useOneTabStop } from "./useOneTabStop";

const LEGEND = <Legend />;

export function RoundsGrid({ className }: { readonly className?: string }) {
  const section = useRef<HTMLElement>(null);
  const hint = useId();
  const { plan, rows, columns, heldAt } = useGrid(useWidthRem(section));
  // While a round is held, the left and right arrows step through it.
  const handlers = useOneTabStop(section, heldAt < 0);
  const half = Math.ceil(rows.length / plan.parts);
  const stopped = rows.flatMap(({ name, note, isStopped }) => (isStopped ? [`${name}: ${note}`] : [])).join(" · ");
  const common = { plan, columns, heldAt };
  return (
    <section
      ref={section}
      aria-label="Rounds"
      aria-describedby={hint}
      className={cn("flex min-w-0 flex-col", className)}
      {...handlers}
    >
      <p id={hint} hidden>
        The up and down arrows move between the rounds and the validators' buttons. Enter holds a round.
      </p>
      <div className="min-h-0 scroll-pt-14 overflow-y-auto overflow-x-hidden [scrollbar-width:thin]">
        <div className="flex items-start gap-4">
          <GridTable {...common} rows={rows.slice(0, half)} isFirst />
          {plan.parts === 2 && <GridTable {...common} rows={rows.slice(half)} isFirst={false} />}
        </div>
      </div>
      <div className="mt-2 flex flex-wrap justify-between gap-x-4">
        {LEGEND}
        {/* The rows of a large table scroll, so a stopped validator may be out of sight. */}
        {plan.isDense && stopped !== "" ? (
          <p className="line-clamp-2 font-medium text-2xs text-warn">{stopped}</p>
        ) : (
          <p className="text-2xs text-muted">Only votes that this tab has counted are shown.</p>
        )}
      </div>
    </section>
  );
}

function useGrid(widthRem: number) {
  const { session } = useTab();
  const held = useWalk((state) => state.held);
  const presence = useTabState(({ members, online }) => ({ members, online }));
  const pausable = usePausable();
  const isTouched = useMedia("(pointer: coarse)");
  const drawn = useRef<View | null>(null);
  return useView((displayed) => {
    const live = session.store.getState().view;
    const view = held === null ? displayed : steadyView(held, drawn.current ?? displayed, live, displayed);
    drawn.current = view;
    const rows = gridRows(view, live, presence, pausable);
    const hasButtons = rows.some(({ control }) => control !== null);
    const plan = gridPlan({ widthRem, seats: rows.length, digits: String(view.height).length, hasButtons, isTouched });
    const columns = gridColumns(view, plan.columns, held).filter((it) => !isOutdated(it, held, live));
    return { plan, rows, columns, heldAt: columns.findIndex((it) => isSamePlace(it, held)) };
  });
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
