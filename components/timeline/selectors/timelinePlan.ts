/** The geometry of the timeline: which part of it is visible, and where a moment stands in it. */
import type { Timeline } from "./timeline";

/**
 * "true": every millisecond has the same width. "aligned": every round has the same width. "order": so has every step
 * within a round, from one moment with marks to the next, because a round's votes take only a sliver of its time.
 */
export type Scale = "true" | "aligned" | "order";

export interface Span {
  /** Milliseconds since the Unix epoch, or columns from 0 in the other scales. */
  readonly from: number;
  readonly length: number;
}

/** The part that is visible at first: a few rounds. */
const SPAN_START: Readonly<Record<Scale, number>> = { true: 12_000, aligned: 6, order: 5 };
export const SPAN_MIN: Readonly<Record<Scale, number>> = { true: 200, aligned: 1, order: 0.25 };
/** The marks of a round would overlap in a narrower second. */
const SECOND_MIN_PX = 70;
/** A round of four validators has about ten steps. */
const ORDERED_ROUND_MIN_PX = 140;

/** The part that is visible at first, limited by the width in pixels. */
export function spanStart(scale: Scale, widthPx: number): number {
  if (scale === "true") return Math.min(SPAN_START.true, Math.round((1_000 * widthPx) / SECOND_MIN_PX));
  const columnPx = scale === "order" ? ORDERED_ROUND_MIN_PX : SECOND_MIN_PX;
  return Math.min(SPAN_START[scale], Math.max(1, Math.floor(widthPx / columnPx)));
}

/** The scale that places the borders of rounds. In order, a mark at a round's first moment stands a step inside. */
export const bordersIn = (scale: Scale): Scale => (scale === "order" ? "aligned" : scale);

/** Outside true time, later moments stand at the edge of their round, so that rounds stay apart. */
const FULL = 0.98;

export const extentOf = ({ columns, fromMs, untilMs }: Timeline, scale: Scale): Span =>
  scale === "true" ? { from: fromMs, length: untilMs - fromMs } : { from: 0, length: columns.length };

/** The span that shows the newest at its right edge. */
export function latest(timeline: Timeline, scale: Scale, length: number): Span {
  const { from, length: whole } = extentOf(timeline, scale);
  // Leaves room at the right for the newest marks.
  return { from: from + whole - length * (scale === "true" ? 0.95 : 1), length };
}

/** The span that shows an earlier moment, with more of what came before it than after it. */
export function around(atMs: number, timeline: Timeline, scale: Scale, length: number): Span {
  const newest = latest(timeline, scale, length);
  const from = whereIs(atMs, timeline, scale) - HELD_AT * length;
  return { from: Math.max(Math.min(from, newest.from), extentOf(timeline, scale).from), length };
}
const HELD_AT = 0.75;

/** A left edge that stays in place while events are added at the end and dropped at the beginning. */
export type Anchor =
  | { readonly scale: "true"; readonly fromMs: number }
  /** So many columns after the start of the column whose first event is `seq`. */
  | { readonly scale: "aligned" | "order"; readonly seq: number; readonly columns: number };

export function anchorAt(from: number, { columns }: Timeline, scale: Scale): Anchor {
  if (scale === "true") return { scale, fromMs: from };
  const index = Math.min(Math.max(0, Math.floor(from)), Math.max(0, columns.length - 1));
  return { scale, seq: columns[index]?.seq ?? 0, columns: from - index };
}

export function edgeOf(anchor: Anchor, { columns }: Timeline): number {
  if (anchor.scale === "true") return anchor.fromMs;
  return (
    Math.max(
      0,
      columns.findLastIndex(({ seq }) => seq <= anchor.seq),
    ) + anchor.columns
  );
}

/** The time at that position of the scale. */
export function momentAt(at: number, timeline: Timeline, scale: Scale): number {
  if (scale === "true") return at;
  const index = Math.min(Math.max(0, Math.floor(at)), timeline.columns.length - 1);
  const stops = stopsOf(index, timeline, scale);
  const steps = withinOne((at - index) / FULL) * (stops.length - 1);
  const [fromMs = timeline.untilMs, toMs = fromMs] = stops.slice(Math.floor(steps));
  return fromMs + (steps % 1) * (toMs - fromMs);
}

/** Limits the span, so that a part of the trace stays visible and the zoom stays in range. */
export function bounded(span: Span, timeline: Timeline, scale: Scale): Span {
  const whole = extentOf(timeline, scale);
  const length = Math.min(Math.max(span.length, SPAN_MIN[scale]), Math.max(whole.length, SPAN_START[scale]));
  const from = Math.min(
    Math.max(span.from, whole.from - length / 2),
    whole.from + Math.max(0, whole.length - length / 2),
  );
  return { from, length };
}

/** The position as a fraction of the visible width: 0 at the left edge, 1 at the right. @param column of the moment */
export function placeOf(atMs: number, column: number, timeline: Timeline, scale: Scale, span: Span): number {
  if (scale === "true") return (atMs - span.from) / span.length;
  return (column + withinColumn(atMs, stopsOf(column, timeline, scale)) - span.from) / span.length;
}

function withinColumn(atMs: number, stops: readonly number[]): number {
  if (stops.length === 0) return 0;
  const found = stops.findIndex((stopMs, at) => at > 0 && stopMs >= atMs);
  const next = found < 0 ? stops.length - 1 : found;
  const [fromMs = 0, toMs = 0] = stops.slice(next - 1, next + 1);
  const part = toMs > fromMs ? withinOne((atMs - fromMs) / (toMs - fromMs)) : Number(atMs >= toMs && stops.length > 2);
  return ((next - 1 + part) / (stops.length - 1)) * FULL;
}

const withinOne = (part: number): number => Math.min(Math.max(part, 0), 1);

/** The moments that divide a column into equal steps, its start and its end included. Votes may lie outside their round. */
function stopsOf(index: number, timeline: Timeline, scale: Scale): readonly number[] {
  const column = timeline.columns[index];
  if (column === undefined) return [];
  const marked = scale === "order" ? (markedMoments(timeline)[index] ?? []) : [];
  const endMs = column.endMs ?? timeline.untilMs;
  return [Math.min(column.startMs, marked[0] ?? endMs), ...marked, Math.max(endMs, marked.at(-1) ?? endMs)];
}

const MARKED = new WeakMap<Timeline, readonly (readonly number[])[]>();

/** For each column, the distinct times of its marks, ascending. Computed once, because every mark asks. */
function markedMoments(timeline: Timeline): readonly (readonly number[])[] {
  const known = MARKED.get(timeline);
  if (known !== undefined) return known;
  const sets = timeline.columns.map(() => new Set<number>());
  for (const { at, column } of timeline.marks) sets[column]?.add(at);
  const moments = sets.map((set) => [...set].toSorted((a, b) => a - b));
  MARKED.set(timeline, moments);
  return moments;
}

/** The position of a moment on the whole scale. */
export const whereIs = (atMs: number, timeline: Timeline, scale: Scale): number =>
  placeOf(atMs, Math.max(0, columnAt(timeline, atMs)), timeline, scale, { from: 0, length: 1 });

/** The column of that moment; −1 before the first. */
export const columnAt = ({ columns }: Timeline, atMs: number): number =>
  columns.findLastIndex(({ startMs }) => startMs <= atMs);
