/**
 * Server-sent events as the body of a response, at the reader's pace: the next events are computed when those before
 * have been read. While there are none, the reader gets a ping every 15 seconds, so that proxies keep the connection.
 */
import type { ServerResponse } from "node:http";
import type { Context } from "hono";
import { FREE } from "@/lib/server/http/budget";
import { eventResponse } from "@/lib/server/http/exchange";
import { problem } from "./endpoint";
import { headOf, type Limits } from "./limits";
import { connectionOf, type Held, PIECE_BYTES, pacedBody, type Reader } from "./memory";

/**
 * Opens a source of events. Each call of the result waits for the next events, and resolves to null at the end.
 * The reader's signal aborts when the stream ends, for whatever reason.
 */
export type Events = (reader: Reader, sendNow: SendNow) => () => Promise<Held | null>;

/**
 * Writes whole events straight to the socket, which costs a fraction of the way through the response's body. A source may
 * call it only while it waits for events. False if nothing was written: the bytes are too many, or the reader is not ready.
 */
export type SendNow = (bytes: Uint8Array) => boolean;

const PING_MS = 15_000;
/** An event, because EventSource does not report comments; without an id, so that the last one stays. */
const PING: Held = { bytes: Buffer.from("event: ping\ndata: \n\n"), lease: FREE };

/** Streams to the client, if there is a place left for one more stream. */
export function streamTo(context: Context, limits: Limits, events: Events): Response {
  // No client would read, or end, the stream of a request for its headers.
  if (context.req.method === "HEAD") return eventResponse(new ReadableStream());
  const place = limits.take(headOf(context));
  if (!place.ok) return problem(place.error);
  const access = context.get("access");
  const allowed = access === undefined ? events : whileAllowed(events, () => access.toRead() === undefined);
  return eventStream(limits.readerOf(context), connectionOf(context)?.outgoing, allowed, place.value);
}

/** Ends a stream in place of the first event that its reader may not get. The reader learns why when it connects again. */
const whileAllowed =
  (events: Events, isAllowed: () => boolean): Events =>
  (reader, sendNow) => {
    const source = events(reader, (bytes) => isAllowed() && sendNow(bytes));
    return async () => {
      const part = await source();
      if (isAllowed()) return part;
      part?.lease.release();
      return null;
    };
  };

/** @param leave called once, however the stream ends */
function eventStream(
  reader: Reader,
  response: ServerResponse | undefined,
  events: Events,
  leave: () => void,
): Response {
  const ended = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const source = events({ ...reader, signal: ended.signal }, (bytes) => {
    const isSent = response !== undefined && writeIfIdle(response, bytes);
    if (isSent) timer?.refresh();
    return isSent;
  });
  /** Outlives the pings that are sent meanwhile. */
  let coming: Promise<Held | null> | null = null;
  let hasCome = false;
  let wake = (): void => {};

  function onCome(): void {
    hasCome = true;
    wake();
  }

  /** A source that uses `sendNow` can wait for months, and `Promise.race` would add a handler to it for every ping. */
  async function next(): Promise<Held | null> {
    if (coming === null) {
      coming = source();
      coming.then(onCome, onCome);
    }
    if (!hasCome)
      await new Promise<void>((resolve) => {
        wake = resolve;
        timer = setTimeout(resolve, PING_MS);
      });
    clearTimeout(timer);
    if (!hasCome) return PING;
    const part = coming;
    coming = null;
    hasCome = false;
    return part;
  }

  function onEnd(): void {
    ended.abort();
    coming?.then((part) => part?.lease.release()).catch(() => undefined);
    leave();
  }

  return eventResponse(pacedBody(reader, { budget: reader.memory.responses, next, onEnd }));
}

/** Many readers get the same bytes, so those are framed once. */
const chunks = new WeakMap<Uint8Array, Uint8Array>();
const CRLF = Buffer.from("\r\n");

/** The socket's queue then holds at most one piece, as it does for a paced body. */
function writeIfIdle({ socket, headersSent, chunkedEncoding }: ServerResponse, bytes: Uint8Array): boolean {
  if (!headersSent || !socket?.writable || socket.writableLength > 0 || bytes.length > PIECE_BYTES) return false;
  // A response in HTTP/1.0 has no chunks.
  socket.write(chunkedEncoding ? (chunks.get(bytes) ?? chunkOf(bytes)) : bytes);
  return true;
}

/** RFC 9112 §7.1. */
function chunkOf(bytes: Uint8Array): Uint8Array {
  const chunk = Buffer.concat([Buffer.from(bytes.length.toString(16)), CRLF, bytes, CRLF]);
  chunks.set(bytes, chunk);
  return chunk;
}

interface Told {
  add(listener: () => void): () => void;
}

/** Resolves when something is told, or when the stream ends. */
export function nextTold(listeners: Told, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const settle = (): void => {
      stop();
      signal.removeEventListener("abort", settle);
      resolve();
    };
    const stop = listeners.add(settle);
    signal.addEventListener("abort", settle);
  });
}
