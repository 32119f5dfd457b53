"use client";
import type { FocusEvent, PointerEvent } from "react";
/** The Rounds grid: a row for each validator, and a column for each recent round that fits. */
import { type KeyboardEvent, type RefObject, useEffect, useId, useLayoutEffect, useRef, useState } from "react";
import { type Gap, gapsAroundMissedTurns, withAbsences, withStopped } from "@/components/rounds/selectors/gridGaps";
import { type GridRow, gridRows } from "@/components/rounds/selectors/gridRows";
import { cn } from "@/components/ui/cn";
import { useMedia } from "@/components/ui/useWide";
import { gridPlan } from "@/lib/page/selectors/gridPlan";
import {
  type Column,
  fixedColumns,
  gridColumns,
  isOutdated,
  isSamePlace,
  type Place,
  steadyView,
} from "@/lib/page/selectors/roundsGrid";
import { usePausable } from "@/lib/page/state/actions/pauses";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import type { Tab } from "@/lib/page/state/tab";
import { useDisplayed, useTab, useTabState } from "@/lib/page/state/useTab";
import type { View } from "@/lib/trace/view";
import { GridTable } from "./gridTable";
import { Legend, rareMarks } from "./marks";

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

const isRound = (target: EventTarget): target is Element =>
  target instanceof Element && target.closest("[data-round]") !== null;

/** Whether the mouse or the keyboard's focus is on a round of the grid. */
function useAim() {
  const [isPointed, setPointed] = useState(false);
  const [isFocused, setFocused] = useState(false);
  return {
    isAimedAt: isPointed || isFocused,
    handlers: {
      // A finger leaves no pointer behind. A mouse that rests where the grid appears does not point at it.
      onPointerMove: ({ target, pointerType }: PointerEvent) => setPointed(pointerType !== "touch" && isRound(target)),
      onPointerLeave: () => setPointed(false),
      // A press leaves the focus on a round too, but the person has moved on.
      onFocusCapture: ({ target }: FocusEvent) => setFocused(isRound(target) && !target.matches(":hover")),
      onBlur: () => setFocused(false),
    },
  };
}

/** The rows and columns that the Rounds grid draws. They stand still while a round is held, or a person aims at one. */
function useGrid(widthRem: number, isAimedAt: boolean) {
  const tab = useTab();
  const held = useRoundStepper((state) => state.held);
  const presence = useTabState(({ members, online }) => ({ members, online }));
  const pausable = usePausable();
  const hasClosed = useTabState(({ closed }) => closed.length > 0);
  const isTouched = useMedia("(pointer: coarse)");
  const drawn = useRef<{ readonly view: View; readonly columns: readonly Column[] } | null>(null);
  return useDisplayed(({ view: displayed, held: isPast }) => {
    const [live, before, pauses] = [tab.session.store.getState().view, drawn.current, pausesOf(tab)];
    const view = held === null ? displayed : steadyView(held, before?.view ?? displayed, live, displayed);
    forgetUnwatched(pauses, view.height);
    const rows = gridRows(view, live, presence, pausable, pauses.ranAt);
    if (!isPast) note(pauses, rows, view.height);
    const hasButtons = hasClosed || rows.some(({ control }) => control !== null);
    const plan = gridPlan({ widthRem, seats: rows.length, digits: String(view.height).length, hasButtons, isTouched });
    const mayStand = before !== null && before.view.seatedFrom === view.seatedFrom && before.view.height <= view.height;
    const stands = mayStand && (held === null ? isAimedAt && !isPast : showsEnd(before.columns, held, plan.columns));
    const plain = stands ? fixedColumns(before.columns, view, plan.columns) : gridColumns(view, plan.columns, held);
    drawn.current = { view, columns: plain };
    const gaps = [
      ...(isPast ? withStopped(pauses.gaps, rows, live.height) : pauses.gaps),
      ...gapsAroundMissedTurns(view),
    ];
    const columns = plain.filter((it) => !isOutdated(it, held, live)).map((it) => withAbsences(it, rows, gaps));
    return {
      plan,
      rows,
      columns,
      heldAt: columns.findIndex((it) => isSamePlace(it, held)),
      rare: rareMarks(columns.flatMap(({ cells }) => cells.flatMap((marks) => marks ?? []))),
      isBehind: held === null && (columns.at(-1)?.height ?? view.height) < view.tip.height,
    };
  });
}

/** Whether the first `count` columns show the held round, and how its height has ended. */
function showsEnd(columns: readonly Column[], held: Place, count: number): boolean {
  const own = columns.slice(0, count).filter(({ height }) => height === held.height);
  return own.some((it) => isSamePlace(it, held)) && own.at(-1)?.outcome === "final";
}

/** What a page has seen of pauses. No trace records the pause of another validator, so the page remembers it. */
interface Pauses {
  readonly session: number;
  readonly ranAt: Map<string, number>;
  /** The signing keys that were not paused when the grid was last drawn. */
  running: readonly string[];
  gaps: readonly Gap[];
}

/** Outside the grid, which is gone while another view is open. */
const remembered = new WeakMap<Tab, Pauses>();

function pausesOf(tab: Tab): Pauses {
  const [known, session] = [remembered.get(tab), tab.log.session()];
  const pauses = known?.session === session ? known : { session, ranAt: new Map(), running: [], gaps: [] };
  remembered.set(tab, pauses);
  return pauses;
}

function note(pauses: Pauses, rows: readonly GridRow[], height: number): void {
  pauses.gaps = withStopped(pauses.gaps, rows, height);
  const running = rows.filter(({ isPaused }) => !isPaused);
  pauses.running = running.map(({ signingKey }) => signingKey);
  // A row without a control may be paused too: after a reload, the other tabs announce their validators later.
  for (const { isSelf, control, signingKey } of running) if (isSelf || control) pauses.ranAt.set(signingKey, height);
}

/** A pause may have begun at any height that passed while the grid was closed or hidden. */
function forgetUnwatched({ running, ranAt }: Pauses, height: number): void {
  for (const key of running) if ((ranAt.get(key) ?? 0) < height - 1) ranAt.delete(key);
}

// Makes the buttons in an element one tab stop. Arrow keys, Home and End move between them.

/** @param takesSideways false leaves the left and right arrows to the page */
function useOneTabStop(within: RefObject<HTMLElement | null>, takesSideways: boolean) {
  const last = useRef<Element | null>(null);
  const buttons = () => [...(within.current?.querySelectorAll("button") ?? [])];
  function settle(): void {
    const all = buttons();
    const stop = all.find((it) => it === last.current) ?? all[0];
    for (const button of all) {
      const index = button === stop ? 0 : -1;
      if (button.tabIndex !== index) button.tabIndex = index;
    }
  }
  useEffect(settle);
  return {
    onFocus({ target }: FocusEvent): void {
      // React also reports the focus in a popover, which is outside the element.
      if (within.current?.contains(target)) last.current = target;
      settle();
    },
    onKeyDown(event: KeyboardEvent): void {
      if (event.shiftKey || event.altKey || event.ctrlKey || event.metaKey) return;
      const all = buttons();
      const at = all.indexOf(event.target as HTMLButtonElement);
      if (at < 0) return;
      const sideways = takesSideways && { ArrowLeft: at - 1, ArrowRight: at + 1 };
      const to = { ArrowUp: at - 1, ArrowDown: at + 1, Home: 0, End: all.length - 1, ...sideways }[event.key];
      if (to === undefined) return;
      event.preventDefault();
      all[to]?.focus();
    },
  };
}
