/**
 * The excerpt of a trace around one moment: enough to see how it came about. It has the format of a trace file without
 * recorded inputs, so that a replay opens it.
 */
import type { History, Piece } from "./history";
import { reduceAll } from "./reduce";
import type { TraceEvent } from "./trace";
import { baseLine, endLine, eventLine, headLine, type TraceHeader } from "./traceFile";

/** Before the moment. Of slow rounds it is more: the current one and the one before it are always whole. */
export const MOMENT_MS = 20_000;
/** After a moment that lies in the past. */
const AFTERWARDS_MS = 10_000;

type Source = Pick<History, "eventAt" | "load" | "pieceBefore" | "marks">;

interface Span {
  /** The first and the last event of the moment. They differ for a held round. */
  readonly from: number;
  readonly to: number;
  /** No later event is included. */
  readonly last: number;
}

/**
 * @param spanMs time before the moment; a short one leaves out whole rounds too
 * @returns null if this browser no longer has the moment
 */
export async function excerptOf(history: Source, span: Span, spanMs = MOMENT_MS): Promise<Piece | null> {
  const { from: seq, to } = span;
  const [moment, end] = [await history.load(seq), await history.load(to)];
  if (moment === null || end === null) return null;
  const before = history.marks().filter((mark) => mark.seq <= seq);
  const roundSeq = spanMs < MOMENT_MS ? seq : (before.at(-2) ?? before.at(-1))?.seq;
  const isWanted = (event: TraceEvent) => event.at >= moment.at - spanMs || event.seq >= (roundSeq ?? seq);
  const last = await lastUntil(history, span, end.at + AFTERWARDS_MS);
  const pieces: Piece[] = [];
  for (let next = last + 1; ; ) {
    const piece = await history.pieceBefore(next);
    if (piece === null) break;
    pieces.unshift(piece);
    next = piece.base.seq + 1;
    const [first] = piece.events;
    if (first !== undefined && !isWanted(first)) break;
  }
  const [oldest] = pieces;
  if (oldest === undefined) return { base: moment, events: [] };
  const events = pieces.flatMap((piece) => piece.events);
  const from = Math.max(0, events.findIndex(isWanted));
  return { base: reduceAll(oldest.base, events.slice(0, from)), events: events.slice(from) };
}

async function lastUntil(history: Source, { to, last }: Span, untilMs: number): Promise<number> {
  let at = to;
  while (at < last) {
    if (history.eventAt(at + 1) === undefined && (await history.load(at + 1)) === null) return at;
    if ((history.eventAt(at + 1)?.at ?? untilMs) > untilMs) return at;
    at++;
  }
  return at;
}

export const momentText = (header: TraceHeader, { base, events }: Piece): string =>
  [headLine(header), baseLine(base), ...events.map(eventLine), endLine(events.length, 0), ""].join("\n");
