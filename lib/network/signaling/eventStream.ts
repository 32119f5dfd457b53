/**
 * The client of the server's event stream, for a browser's tabs (streamWorker.ts) and for a headless validator. It sends a
 * keep-alive every 15 s, drops a connection that fell silent, and reconnects with growing pauses. If a tunnel holds the stream
 * back, it polls (polls.ts).
 */

import { boundedText } from "@/lib/base/boundedBody";
import { toHex } from "@/lib/base/bytes";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { readEvents as readAny, type ServerSentEvent } from "@/lib/base/sse";
import type { RoomCode, SessionId, StreamId } from "./fields";
import { GREETED_POLLS_APART_MS, HELD_BACK_MS, POLLS_APART_MS, type Poll } from "./polls";
import { createBackoff } from "./signalingBackoff";
import type { FromStream } from "./signalingPort";
import type { OpenStream } from "./signalingStream";

export interface StreamDeps {
  /** The server's origin, without a slash at the end. */
  readonly origin: string;
  readonly fetch: typeof globalThis.fetch;
  after(delayMs: number, run: () => void): () => void;
  /** 0 ≤ x < 1. */
  random(): number;
  /** A clock that goes on while the machine sleeps. Default: `Date.now`. */
  readonly dateMs?: () => number;
}

export interface StreamOwner {
  /** The sessions to keep alive. */
  sessions(): readonly { readonly session: SessionId; readonly room: RoomCode }[];
  onEvent(event: unknown): void;
  onOffline(): void;
  /** The server does not know this session. */
  onUnknown(session: string): void;
}

export interface EventStream {
  readonly id: StreamId;
  /** Connects at once, unless it is connected. */
  connect(): void;
  /** Replaces a connection that may be dead. The sessions stay online unless the new one fails. */
  renew(isCertain: boolean): void;
  disconnect(): void;
}

/** A third of the time after which the server drops a session. */
export const KEEP_ALIVE_MS = 15_000;
/** The server sends something every 15 s; after three times that, the connection counts as dead. */
const SILENT_MS = 45_000;
/** A link is suspect at least four seconds after a change of network, so a stream that was heard within three has survived. */
const HEARD_LATELY_MS = 3_000;
/** All tabs report one change of network within this time. */
const SAME_CHANGE_MS = 500;
const REQUEST_MS = 10_000;
/** Rooms in one keep-alive. A server takes no more sessions of one browser either. */
const ROOMS_MAX = 64;
const RESPONSE_BYTES_MAX = 64 * 1024;

type Deps = Required<StreamDeps>;

export function createEventStream(given: StreamDeps, owner: StreamOwner): EventStream {
  const deps: Deps = { dateMs: () => Date.now(), ...given };
  const stream = toHex(crypto.getRandomValues(new Uint8Array(16))) as StreamId;
  const backoff = createBackoff({ schedule: (run, delayMs) => deps.after(delayMs, run), random: deps.random });
  const cursor: Cursor = { stream, lastId: "" };
  let connection: AbortController | null = null;
  let stopKeepAlive: (() => void) | null = null;
  let renewedMs = Number.NEGATIVE_INFINITY;

  function connect(): void {
    stopKeepAlive ??= deps.after(KEEP_ALIVE_MS, () => void keepAlive());
    if (connection !== null) return;
    const own = new AbortController();
    connection = own;
    const onEvent = (event: unknown): void => {
      backoff.reset();
      owner.onEvent(event);
    };
    const onEnd = (): void => (connection === own ? reconnect() : undefined);
    follow(deps, cursor, own.signal, onEvent).then(onEnd, onEnd);
  }

  function reconnect(): void {
    connection?.abort();
    connection = null;
    backoff.again(connect);
    owner.onOffline();
  }

  async function keepAlive(): Promise<void> {
    stopKeepAlive = deps.after(KEEP_ALIVE_MS, () => void keepAlive());
    const sessions = owner.sessions();
    const rooms = [...new Set(sessions.map(({ room }) => room))].slice(0, ROOMS_MAX).map((room) => ({
      room,
      sessions: sessions.flatMap((each) => (each.room === room ? [each.session] : [])),
    }));
    if (rooms.length === 0) return;
    const unknown = await post(deps, "/api/alive", { stream, rooms });
    // The stream's connection is probably dead too.
    if (unknown === null && connection !== null) reconnect();
    for (const session of unknown ?? []) owner.onUnknown(session);
  }

  return {
    id: stream,
    connect,
    renew(isCertain) {
      // A mere suspicion does not shorten the backoff.
      if (!isCertain) return connection === null ? undefined : cursor.renew?.(false);
      if (Math.abs(deps.dateMs() - renewedMs) < SAME_CHANGE_MS) return;
      renewedMs = deps.dateMs();
      backoff.reset();
      if (connection === null) connect();
      else cursor.renew?.(true);
    },
    disconnect() {
      connection?.abort();
      stopKeepAlive?.();
      backoff.reset();
      [connection, stopKeepAlive] = [null, null];
    },
  };
}

/** Resolves to the sessions that the server does not know, or to null if it cannot be reached. */
export async function post({ origin, fetch }: StreamDeps, path: string, body: object): Promise<string[] | null> {
  try {
    const response = await fetch(`${origin}${path}`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(REQUEST_MS),
    });
    const { unknown } = Object(boundedJson(await boundedText(response.body, RESPONSE_BYTES_MAX), JSON_LIMITS.request));
    return Array.isArray(unknown) ? unknown : [];
  } catch {
    return null;
  }
}

/** A stream of its own for each session, as a headless validator has. */
export const createFetchStream =
  (deps: StreamDeps): OpenStream =>
  (about, onMessage) => {
    let isClosed = false;
    const emit = (message: FromStream): void => (isClosed ? undefined : onMessage(message));
    const stream = createEventStream(deps, {
      sessions: () => [about],
      onEvent: (event) => emit({ type: "event", path: "server", event }),
      onOffline: () => emit({ type: "offline" }),
      onUnknown: (session) => (session === about.session ? emit({ type: "unknown" }) : undefined),
    });
    queueMicrotask(() => emit({ type: "stream", stream: stream.id }));
    stream.connect();
    return {
      // The other messages are for the tabs of one browser.
      post: (message) => (message.type === "renew" && !isClosed ? stream.renew(message.isCertain) : undefined),
      close() {
        isClosed = true;
        stream.disconnect();
      },
    };
  };

interface Cursor {
  readonly stream: StreamId;
  /** The ID of the last event; empty before the first. */
  lastId: string;
  /** Replaces the current request. Without `isCertain`, it keeps one that still waits for its `hello` or has just been heard. */
  renew?: (isCertain: boolean) => void;
}

/** Reads the stream, or polls if the stream is held back, until a request fails or `signal` aborts. */
async function follow(
  deps: Deps,
  cursor: Cursor,
  signal: AbortSignal,
  onEvent: (event: unknown) => void,
): Promise<void> {
  const pause = (ms: number) => new Promise<void>((done) => deps.after(ms, done));
  let poll: Poll | null = null;
  let isStreamRetried = false;
  while (!signal.aborted) {
    const apart = poll === null ? undefined : pause(POLLS_APART_MS);
    const outcome: Outcome = await read(deps, cursor, { poll, signal, onEvent });
    if (outcome === "renewed") poll = poll === null ? null : "first";
    else if (outcome === "held") poll = "first";
    else if (poll === null || outcome === "empty") return;
    else if (outcome === "quiet" && !isStreamRetried) [poll, isStreamRetried] = [null, true];
    else {
      await (outcome === "greeted" && poll === "next" ? pause(GREETED_POLLS_APART_MS) : apart);
      poll = "next";
    }
  }
}

interface Reading {
  readonly poll: Poll | null;
  readonly signal: AbortSignal;
  onEvent(event: unknown): void;
}

/**
 * `held`: a stream's first event did not come in time. `renewed`: the session has asked for a new connection. Otherwise the
 * response had nothing, a ping, events, or a `hello`.
 */
type Outcome = "held" | "renewed" | "empty" | "quiet" | "events" | "greeted";

/** Reads one response to its end. @throws if the request fails, or is silent for {@link SILENT_MS} */
async function read(deps: Deps, cursor: Cursor, { poll, signal, onEvent }: Reading): Promise<Outcome> {
  const request = new AbortController();
  const abort = (): void => request.abort();
  signal.addEventListener("abort", abort);
  let outcome: Outcome = "empty";
  const giveUp = (): void => {
    outcome = "held";
    abort();
  };
  let heardAtMs = deps.dateMs();
  cursor.renew = (isCertain) => {
    const isAlive = Math.abs(deps.dateMs() - heardAtMs) < HEARD_LATELY_MS || (outcome === "empty" && poll !== "next");
    if (isAlive && !isCertain) return;
    outcome = "renewed";
    abort();
  };
  /** If the machine has slept, what arrived meanwhile may still be unread, so the time starts again. */
  function onSilence(): void {
    if (deps.dateMs() - heardAtMs < SILENT_MS + KEEP_ALIVE_MS) return abort();
    stopWaiting = deps.after(2 * KEEP_ALIVE_MS, abort);
  }
  let stopWaiting = poll === null ? deps.after(HELD_BACK_MS, giveUp) : deps.after(SILENT_MS, onSilence);
  const onBlock = (): void => {
    heardAtMs = deps.dateMs();
    if (outcome === "empty") outcome = "quiet";
    stopWaiting();
    stopWaiting = deps.after(SILENT_MS, onSilence);
  };
  try {
    // As a header, the last ID would need a CORS preflight.
    const after = cursor.lastId === "" ? "" : `&after=${encodeURIComponent(cursor.lastId)}`;
    const url = `${deps.origin}/api/events?stream=${cursor.stream}${after}${poll === null ? "" : `&poll=${poll}`}`;
    const response = await deps.fetch(url, { headers: { accept: "text/event-stream" }, signal: request.signal });
    if (!response.ok || response.body === null) throw new Error(`got status ${response.status}`);
    // A proxy's own page would count as a ping.
    if (/html/i.test(response.headers.get("content-type") ?? "")) throw new Error("got a page, want events");
    const chunks = chunksOf(response.body);
    for await (const { id, data } of readEvents(chunks, onBlock)) {
      request.signal.throwIfAborted();
      const event = boundedJson(data, JSON_LIMITS.message);
      outcome = Object(event).type === "hello" || (outcome as Outcome) === "greeted" ? "greeted" : "events";
      cursor.lastId = id;
      onEvent(event);
    }
  } catch (error) {
    abort();
    if (!["held", "renewed"].includes(outcome)) throw error;
  } finally {
    stopWaiting();
    signal.removeEventListener("abort", abort);
  }
  return outcome;
}

/** Safari cannot iterate over a stream. */
async function* chunksOf(body: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = body.getReader();
  for (let part = await reader.read(); !part.done; part = await reader.read()) yield part.value;
}

/** Forty times the snapshot of a full room; a longer event is an error. */
const EVENT_CHARS_MAX = 4 * 1024 * 1024;

/** @param onBlock called for every event and comment @throws RangeError on an event that is too long, and on a stream of junk */
export const readEvents = (
  chunks: AsyncIterable<Uint8Array>,
  onBlock: () => void = () => {},
): AsyncGenerator<ServerSentEvent> => readAny(chunks, new TextDecoder(), { charsMax: EVENT_CHARS_MAX, onBlock });
