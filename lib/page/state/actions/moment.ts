/**
 * A shared moment: an excerpt of the trace, plus the view and selection on screen. It is a trace file that /replay
 * opens. momentLink.ts turns it into a link.
 */

import { failureStory } from "@/lib/page/selectors/failureStory";
import { replaceAddress } from "@/lib/page/state/browser/address";
import { spanOf } from "@/lib/page/state/history/explainRound";
import type { RoundPlace } from "@/lib/page/state/history/looks";
import {
  eventPosition,
  formatPosition,
  POSITION_PARAMETERS,
  type Position,
  positionOf,
  recentFailure,
} from "@/lib/page/state/history/position";
import { headerOf } from "@/lib/page/state/history/traceHeader";
import type { Tab } from "@/lib/page/state/tab";
import type { History } from "@/lib/trace/history";
import { excerptOf, MOMENT_MS, momentText } from "@/lib/trace/moment";
import type { TraceFile } from "@/lib/trace/traceFile";

export interface Moment {
  /** Describes what the moment shows first. Completes the sentence "Opens …". */
  readonly what: string;
  /**
   * Returns the text of a trace file, or null if this browser no longer has the events.
   * @param spanMs how much time before the moment to include
   */
  read(spanMs?: number): Promise<string | null>;
}

/**
 * @param search the page's query string, whose view and selection are kept
 * @param narrator the history from which the held steps come, if it is another tab's (components/four/state/stepper.ts)
 */
export function momentOf(tab: Tab, search: string, narrator = tab.history): Moment {
  const position = positionOf(tab) ?? eventPosition(tab);
  return { what: whatOf(tab, position), read: readerOf(tab, narrator, position, search) };
}

/**
 * The events that this tab received up to the end of a round, for another page that requested them. It omits this
 * page's view and selection.
 * @param round if null or unknown to this page, the excerpt ends at a recent failure, or else now
 */
export function momentOfRound(tab: Tab, round: RoundPlace | null): Pick<Moment, "read"> {
  const { history, session } = tab;
  const position = (round && endOf(history, round)) ??
    recentFailure(history, session.store.getState().view) ?? { seq: history.range().last };
  return { read: readerOf(tab, history, position, "") };
}

/** The last event of a round. A failed round is held at that step, because the view at that event has no result yet. */
function endOf(history: History, round: RoundPlace): Position | null {
  const span = spanOf(history, round);
  if (span === null) return null;
  return span.to < span.heightEnd ? { ...round, stage: "end" } : { seq: span.to };
}

function readerOf(tab: Tab, history: History, position: Position, search: string): Moment["read"] {
  const header = {
    ...headerOf(tab),
    shown: `${queryAt(sightIn(search), formatPosition(position))}`,
    opensAt: undefined,
  };
  // Later events could change the explanation of a round that is still open.
  const { last } = history.range();
  const span = eventsFor(history, position);
  return async (spanMs = MOMENT_MS) => {
    const view = span && (await history.load(span.to));
    const excerpt = span && (await excerptOf(history, { ...span, last }, spanMs));
    // Objects of another frame have other prototypes.
    return view && excerpt && momentText({ ...header, seat: view.seat }, structuredClone(excerpt));
  };
}

/** The explanation of any step needs all events from the round's start to the end of its height. */
function eventsFor(history: History, position: Position): { from: number; to: number } | null {
  if ("seq" in position) return { from: position.seq, to: position.seq };
  const span = spanOf(history, position);
  return span && { from: span.from, to: span.heightEnd };
}

function whatOf({ displayed, roundStepper }: Tab, position: Position): string {
  const { view } = displayed.store.getState();
  if ("seq" in position) return `at block ${view.height}`;
  const round = `round ${position.round} of block ${position.height}`;
  const { held } = roundStepper.store.getState();
  if (held !== null) return `at step ${held.at + 1} of ${round}${held.failure === null ? "" : `: ${held.failure}`}`;
  const story = failureStory(view, [], true);
  return story?.isStuck === false ? `when ${round} failed: ${story.text.slice(0, -1)}` : `when ${round} timed out`;
}

/** The view and the selection. A recording runs no scenario, so the Live view shows what the Lab view showed. */
function sightIn(search: string): URLSearchParams {
  const query = new URLSearchParams(search);
  return only(query, query.get("v") === "lab" ? [] : ["v", "sel"]);
}

const only = (query: URLSearchParams, names: readonly string[]): URLSearchParams =>
  new URLSearchParams(names.flatMap((name) => (query.has(name) ? [[name, query.get(name) ?? ""]] : [])));

/** Replaces the position in a query. */
function queryAt(query: URLSearchParams, position: string): URLSearchParams {
  const others = [...query].filter(([name]) => !POSITION_PARAMETERS.some((it) => it === name));
  return new URLSearchParams([...others, ...only(new URLSearchParams(position), POSITION_PARAMETERS)]);
}

type Page = Pick<Window, "location" | "history">;

/**
 * Puts into the address what the file's sender saw, before the views read it: the position, and for a moment also the
 * view and the selection.
 */
export function showAsShared({ location, history }: Page, { of }: TraceFile): void {
  const { shown, opensAt = shown } = of.type === "tab" ? of : {};
  if (opensAt === undefined) return;
  const query = queryAt(shown === undefined ? new URLSearchParams(location.search) : sightIn(shown), opensAt);
  replaceAddress(history, `${location.pathname}?${query}${location.hash}`);
}

/** Removes the position, view, selection and filters of a file from the address, so that they do not apply to the next one. */
export const forgetShown = ({ location, history }: Page): void =>
  replaceAddress(history, `${location.pathname}${location.hash}`);
