"use client";
/** The rows and columns that the Rounds grid draws. They stand still while a round is held, or a person aims at one. */
import { useRef } from "react";
import { type Gap, gapsAroundMissedTurns, withAbsences, withStopped } from "@/components/rounds/selectors/gridGaps";
import { type GridRow, gridRows } from "@/components/rounds/selectors/gridRows";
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
import { rareMarks } from "./marks";

export function useGrid(widthRem: number, isAimedAt: boolean) {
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
