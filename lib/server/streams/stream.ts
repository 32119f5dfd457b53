/**
 * One browser's event stream: a ring buffer of events and, while the browser is connected, a reader that follows it.
 * The format is server-sent events (https://html.spec.whatwg.org/multipage/server-sent-events.html).
 * Event IDs are `<boot>:<seq>`, so a reconnecting client identifies both the server process and its last event. Missed
 * events that are no longer in the buffer are replaced by snapshots. If several servers share the rooms, an ID also
 * ends with the time, from which another server can tell what the client has missed. A poll is a reader whose response
 * ends after its first events (lib/network/signaling/polls.ts).
 */

import type { StreamId } from "@/lib/network/signaling/fields";
import type { Poll } from "@/lib/network/signaling/polls";
import { STUCK_MS } from "@/lib/server/http/serverOptions";
import type { StreamKey } from "@/lib/server/rooms/entry";
import type { Ring } from "./ring";

/**
 * Silence after which a ping is sent, to keep proxies from closing the connection and to show the client that it works.
 */
const PING_MS = 15_000;
/** An event, because EventSource does not report comments; without an id, so that the last event id stays the same. */
const PING = "event: ping\ndata:\n\n";
/** Events buffered in the ReadableStream. */
const AHEAD_MAX = 8;

export interface Stream {
  readonly id: StreamId;
  readonly key: StreamKey;
  readonly address: string;
  readonly ring: Ring;
  reader: Reader | null;
  /** When the last reader was disconnected, or the stream was made. */
  idleSinceMs: number;
}

interface Reader {
  readonly controller: ReadableStreamDefaultController<Uint8Array>;
  readonly isPoll: boolean;
  /** The number of the next event to write. */
  cursor: number;
  /** The time in its event IDs. It advances only when the reader has caught up, so that another server resends what is unread. */
  stamp: string;
  /** Time of the last write. */
  wroteMs: number;
}

export interface StreamContext {
  readonly boot: string;
  now(): number;
  /** The suffix of the next event's ID. */
  stamp(): string;
  /** Whether a reconnecting browser is sent all missed events, and not only snapshots. */
  readonly resends: boolean;
  /** Data of the event every connection starts with. */
  hello(stream: Stream): string;
  /** Data of the snapshots that replace missed events: one per room. */
  snapshots(stream: Stream): readonly string[];
}

export const createStream = (about: Pick<Stream, "id" | "key" | "address" | "ring">, nowMs: number): Stream => ({
  ...about,
  reader: null,
  idleSinceMs: nowMs,
});

/** Connects a client and disconnects the previous one. @param after the last event id that the client has received */
export function attach(
  stream: Stream,
  after: string | null,
  context: StreamContext,
  poll: Poll | null = null,
): ReadableStream<Uint8Array> {
  closeReader(stream, context.now());
  let own: Reader | null = null;
  return new ReadableStream<Uint8Array>(
    {
      start(controller) {
        const cursor = cursorAfter(stream.ring, after, context);
        const stamp = context.resends ? `:${timeIn(after)}` : "";
        own = { controller, isPoll: poll !== null, cursor, stamp, wroteMs: context.now() };
        stream.reader = own;
        if (poll !== "next" || !continues(stream, after, context.boot))
          write(stream, own, frame(idOf(stream, own, context), context.hello(stream)), context);
        follow(stream, context);
      },
      pull: () => follow(stream, context),
      cancel() {
        if (stream.reader === own) detach(stream, context.now());
      },
    },
    new CountQueuingStrategy({ highWaterMark: AHEAD_MAX }),
  );
}

export function send(stream: Stream, data: string, context: StreamContext): void {
  stream.ring.push(data);
  follow(stream, context);
}

/** Pings an idle connection and closes a stuck one. @param nowMs passed in to save one clock reading per stream */
export function tend(stream: Stream, nowMs: number, context: StreamContext): void {
  const { reader } = stream;
  if (reader === null) return;
  const silentMs = nowMs - reader.wroteMs;
  if (silentMs < PING_MS) return;
  const ready = (reader.controller.desiredSize ?? 0) > 0;
  if (ready) write(stream, reader, PING, context);
  if (!ready && silentMs >= STUCK_MS) closeReader(stream, nowMs);
}

/** Whether the buffer still holds every event after `after`, so that the client can resume without a gap. */
export function continues({ ring }: Stream, after: string | null, boot: string): boolean {
  const next = nextAfter(after, boot);
  return next !== undefined && next >= ring.firstSeq && next <= ring.nextSeq;
}

/** Closes a connection. `close` would wait until the client has read all events, so one that lags behind is aborted. */
export function closeReader(stream: Stream, nowMs: number): void {
  const { reader } = stream;
  if (reader === null) return;
  detach(stream, nowMs);
  const isWaitedFor = (reader.controller.desiredSize ?? 0) < AHEAD_MAX;
  // An AbortError, because Next does not log it.
  if (isWaitedFor) reader.controller.error(new DOMException("the client is not reading its events", "AbortError"));
  else reader.controller.close();
}

function detach(stream: Stream, nowMs: number): void {
  stream.reader = null;
  stream.idleSinceMs = nowMs;
}

/** Writes events while the reader has room. `enqueue` may call this function again, so the cursor moves first. */
function follow(stream: Stream, context: StreamContext): void {
  const { reader, ring } = stream;
  if (reader === null) return;
  while ((reader.controller.desiredSize ?? 0) > 0 && reader.cursor < ring.nextSeq) {
    const missed = reader.cursor < ring.firstSeq;
    if (missed && context.resends) return closeReader(stream, context.now());
    const seq = missed ? ring.nextSeq - 1 : reader.cursor;
    reader.cursor = seq + 1;
    for (const data of missed ? context.snapshots(stream) : [ring.at(seq)])
      write(stream, reader, frame(idOf(stream, reader, context), data), context);
  }
}

/**
 * The number of the next event for a client: the one following `after` if this stream sent `after`, otherwise the
 * stream's first event. `follow` replaces events that are no longer in the buffer by snapshots. If the server
 * resends, `follow` would close the connection instead, so the client starts at the oldest event in the buffer.
 */
function cursorAfter(ring: Ring, after: string | null, { boot, resends }: StreamContext): number {
  const next = nextAfter(after, boot) ?? -1;
  const first = resends ? ring.firstSeq : ring.beganAtSeq;
  return next >= first && next <= ring.nextSeq ? next : first;
}

const ID = /^([0-9a-f]{8}):(\d{1,15})(?::(\d{1,15}))?$/;

/** The ID of the event before the reader's cursor. Advances the reader's stamp if that event is the newest. */
function idOf({ ring }: Stream, reader: Reader, context: StreamContext): string {
  if (reader.cursor === ring.nextSeq) reader.stamp = context.stamp();
  return `${context.boot}:${reader.cursor - 1}${reader.stamp}`;
}

/** The sequence number that follows the event with this ID; undefined if another process sent that event. */
function nextAfter(id: string | null, boot: string): number | undefined {
  const [, sender, seq] = ID.exec(id ?? "") ?? [];
  return sender === boot ? Number(seq) + 1 : undefined;
}

/** The time in an event's id; 0 if it has none. */
export const timeIn = (id: string | null): number => Number(ID.exec(id ?? "")?.[3] ?? 0);

function write(stream: Stream, reader: Reader, text: string, context: StreamContext): void {
  reader.controller.enqueue(encoder.encode(text));
  reader.wroteMs = context.now();
  // One change of a room may have several events, which then share a response.
  if (reader.isPoll) queueMicrotask(() => endPoll(stream, reader, context));
}

/** Ends the response, unless more events wait for room in it. */
function endPoll(stream: Stream, reader: Reader, context: StreamContext): void {
  if (stream.reader !== reader || reader.cursor < stream.ring.nextSeq) return;
  detach(stream, context.now());
  reader.controller.close();
}

/** `data` is JSON and so has no line breaks. */
const frame = (id: string, data: string): string => `id: ${id}\ndata: ${data}\n\n`;

const encoder = new TextEncoder();
