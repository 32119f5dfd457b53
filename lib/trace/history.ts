import { assert } from "@/lib/base/assert";
import { BEFORE_ALL, reduce, reduceAll } from "./reduce";
import { marksAt, pushMark, type RoundMark } from "./roundMarks";
import { tableAfter } from "./seating";
import type { TraceEvent } from "./trace";
import type { View } from "./view";

/** Events in one segment: read from the archive at once, and few enough to reduce within a frame. */
export const SEGMENT_EVENTS_MAX = 1_000;
/** Full segments in memory: 20 000 events, about 10 MB. */
export const SEGMENTS_IN_MEMORY_MAX = 20;
/** Segments in the archive: 200 000 events, about 100 MB on disk. */
export const SEGMENTS_ARCHIVED_MAX = 200;

/** The view before the first of some events, and the events. */
export type Piece = Pick<TraceSegment, "base" | "events">;

/** Takes the segments that memory drops. */
export interface Archive {
  put(first: number, piece: Piece): void;
  /** Null if it is gone. */
  get(first: number): Promise<Piece | null>;
  /** Deletes all segments of this session. */
  clear(): void;
}

export interface History {
  /** The events that can be drawn. The state before the first one has the number `first - 1`. */
  range(): { readonly first: number; readonly last: number };
  /** The first event at which there is a table; before it the tab was in the lobby. */
  opening(): number;
  /** @param events numbered on from the last one */
  take(events: readonly TraceEvent[]): void;
  /** The view after the last event, from somebody who has it anyway: it need not be computed here again. */
  offer(view: View): void;
  /** The view after that event; undefined if it is not in memory. */
  stateAt(seq: number): View | undefined;
  eventAt(seq: number): TraceEvent | undefined;
  /** The table to which the seats in that event refer (P28). */
  tableAt(seq: number): View["table"];
  /** As stateAt, but reads the archive too; null if it does not have the event either. */
  load(seq: number): Promise<View | null>;
  /**
   * The events before that one that are in the same segment as the last of them, oldest first; null if they are gone.
   */
  pieceBefore(seq: number): Promise<Piece | null>;
  /** The starts of rounds, oldest first; the same array until another round is entered. */
  marks(): readonly RoundMark[];
  /** Begins another session. @param base the view before its first event */
  restart(base: View): void;
}

/** @param archive null: everything stays in memory, for an opened file, whose size is bounded */
export function createHistory(archive: Archive | null): History {
  let segments: TraceSegment[] = [createTraceSegment(BEFORE_ALL)];
  let marks: readonly RoundMark[] = [];
  let opening: number | null = null;
  /** First event of every archived segment, oldest first. */
  let archived: number[] = [];
  /** The segment that was read last from the archive: scrubbing reads it many times. */
  let opened: TraceSegment | null = null;
  /** The latest view that is known: the base of the newest segment, or one within that. */
  let latest = BEFORE_ALL;
  let tables: Tables = [];

  const newest = (): TraceSegment => segments.at(-1) as TraceSegment;
  const firstKept = (): number => (archived[0] ?? (segments[0] as TraceSegment).base.seq + 1) as number;
  // The base of a segment is also the last moment of the one before, which is found first.
  const segmentOf = (seq: number): TraceSegment | undefined =>
    [...(opened === null ? [] : [opened]), ...segments].find((segment) => holds(segment, seq));

  function startSegment(): void {
    const full = newest();
    latest = reduceAll(latest, full.events.slice(latest.seq - full.base.seq));
    segments.push(createTraceSegment(latest));
    // The newest segment is not full, so it does not count.
    if (archive === null || segments.length <= SEGMENTS_IN_MEMORY_MAX + 1) return;
    const [old] = segments.splice(0, 1) as [TraceSegment];
    archive.put(old.base.seq + 1, old);
    archived = [...archived, old.base.seq + 1].slice(-SEGMENTS_ARCHIVED_MAX);
    marks = marks.filter(({ seq }) => seq >= firstKept());
  }

  async function open(seq: number): Promise<TraceSegment | null> {
    const first = archived.findLast((start) => start <= Math.max(seq, firstKept()));
    const piece = await pieceOf(archive, first);
    if (piece === null) return null;
    opened = { ...createTraceSegment(piece.base), events: [...piece.events] };
    return opened;
  }

  return {
    range: () => ({ first: firstKept(), last: lastSeq(newest()) }),
    take(events) {
      for (const event of events) {
        if (newest().events.length >= SEGMENT_EVENTS_MAX) startSegment();
        append(newest(), event);
        marks = pushMark(marks, event);
        tables = pushTable(tables, event, firstKept());
        if (event.type === "began") opening ??= event.seq;
      }
    },
    offer(view) {
      if (view.seq > latest.seq && view.seq === lastSeq(newest())) latest = view;
    },
    opening: () => Math.max(firstKept() - 1, opening ?? 0),
    stateAt: (seq) => read(segmentOf(seq), seq, stateAt),
    eventAt: (seq) => read(segmentOf(seq), seq, eventAt),
    tableAt: (seq) => tables.findLast((it) => it.seq <= seq)?.table ?? null,
    async load(seq) {
      const segment = segmentOf(seq) ?? (await open(seq));
      return (segment === null ? undefined : stateAt(segment, seq)) ?? null;
    },
    async pieceBefore(seq) {
      const kept = segments.find((segment) => seq - 1 > segment.base.seq && seq - 1 <= lastSeq(segment));
      const first = archived.findLast((start) => start < seq);
      return cutBefore(kept ?? (await pieceOf(archive, first)), seq);
    },
    marks: () => marks,
    restart(base) {
      archive?.clear();
      segments = [createTraceSegment(base)];
      [latest, tables] = [base, [base]];
      [marks, archived, opened, opening] = [marksAt(base), [], null, base.table === null ? null : base.seq];
    },
  };
}

/** Each table with the event from which it applies, oldest first, as far back as events are kept. */
type Tables = readonly Pick<View, "seq" | "table">[];

function pushTable(tables: Tables, event: TraceEvent, firstKept: number): Tables {
  const before = tables.at(-1)?.table ?? null;
  const table = tableAfter(before, event);
  if (table === before) return tables;
  const oldest = tables.findLastIndex(({ seq }) => seq <= firstKept);
  return [...tables.slice(Math.max(0, oldest)), { seq: event.seq, table }];
}

const holds = (segment: TraceSegment, seq: number): boolean => seq >= segment.base.seq && seq <= lastSeq(segment);

const read = <T>(segment: TraceSegment | undefined, seq: number, from: (segment: TraceSegment, seq: number) => T) =>
  segment === undefined ? undefined : from(segment, seq);

function cutBefore(piece: Piece | null, seq: number): Piece | null {
  const events = piece?.events.slice(0, Math.max(0, seq - 1 - piece.base.seq)) ?? [];
  return piece === null || events.length === 0 ? null : { base: piece.base, events };
}

const pieceOf = async (archive: Archive | null, first: number | undefined): Promise<Piece | null> =>
  archive === null || first === undefined ? null : archive.get(first);

interface TraceSegment {
  /** The view before the first event. */
  readonly base: View;
  /** Numbered from `base.seq + 1` on, without gaps. */
  readonly events: TraceEvent[];
  /** Views at round starts, ascending by `seq`, as far as moments were looked at. */
  readonly checkpoints: View[];
}

/** Events between two checkpoints at most, so that a round with many messages is drawn as fast as any. */
export const CHECKPOINT_EVENTS_MAX = 200;

/**
 * A contiguous part of the trace from which every moment can be drawn again: the view before it, its events, and
 * checkpoints, which are created on the first look. history.ts fills segments and drops old ones.
 */
export const createTraceSegment = (base: View): TraceSegment => ({ base, events: [], checkpoints: [] });

/** The number of the last event; that of the base if there is none. */
export const lastSeq = ({ base, events }: TraceSegment): number => base.seq + events.length;

export function append({ base, events }: TraceSegment, event: TraceEvent): void {
  assert(event.seq === base.seq + events.length + 1, "a segment has no gaps");
  events.push(event);
}

export const eventAt = ({ base, events }: TraceSegment, seq: number): TraceEvent | undefined =>
  events[seq - base.seq - 1];

/** The view after the event of that number; undefined where the segment does not reach. */
export function stateAt(segment: TraceSegment, seq: number): View | undefined {
  if (seq < segment.base.seq || seq > lastSeq(segment)) return undefined;
  let view = checkpointBefore(segment, seq);
  for (let at = view.seq + 1; at <= seq; at++) {
    const event = eventAt(segment, at);
    if (event === undefined) return undefined;
    view = reduce(view, event);
    keep(segment, view, event);
  }
  return view;
}

/** Keeps a view at the start of each round, where people jump to, and at regular distances between. */
function keep({ base, checkpoints }: TraceSegment, view: View, { type }: TraceEvent): void {
  const before = checkpoints.at(-1) ?? base;
  if (view.seq > before.seq && (type === "entered" || view.seq - before.seq >= CHECKPOINT_EVENTS_MAX))
    checkpoints.push(view);
}

function checkpointBefore({ base, checkpoints }: TraceSegment, seq: number): View {
  let low = 0;
  let high = checkpoints.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((checkpoints[middle]?.seq ?? 0) <= seq) low = middle + 1;
    else high = middle;
  }
  return checkpoints[low - 1] ?? base;
}
