/**
 * The event stream of a headless validator, over fetch; tabs share one in public/stream.js. It sends a keep-alive every
 * 15 s, drops a connection that fell silent, and reconnects with growing pauses. If a tunnel holds the stream back, it
 * polls (lib/network/signaling/polls.ts).
 */

import { toHex } from "@/lib/base/bytes";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { readEvents as readAny, type ServerSentEvent } from "@/lib/base/sse";
import type { StreamId } from "@/lib/network/signaling/fields";
import { GREETED_POLLS_APART_MS, HELD_BACK_MS, POLLS_APART_MS, type Poll } from "@/lib/network/signaling/polls";
import { createBackoff } from "@/lib/network/signaling/signalingBackoff";
import { createCalls } from "@/lib/network/signaling/signalingCalls";
import type { FromStream } from "@/lib/network/signaling/signalingPort";
import type { OpenStream } from "@/lib/network/signaling/signalingStream";

export interface StreamDeps {
  /** The server's origin, without a slash at the end. */
  readonly origin: string;
  readonly fetch: typeof globalThis.fetch;
  after(delayMs: number, run: () => void): () => void;
  /** 0 ≤ x < 1. */
  random(): number;
}

/** A third of the time after which the server drops a session. */
const KEEP_ALIVE_MS = 15_000;
/** The server sends something every 15 s; after three times that, the connection counts as dead. */
const SILENT_MS = 45_000;
/** A stream that was heard or requested within this time is not renewed. */
const HEARD_LATELY_MS = 3_000;

export const createFetchStream =
  (deps: StreamDeps): OpenStream =>
  ({ session, room }, onMessage) => {
    const stream = toHex(crypto.getRandomValues(new Uint8Array(16))) as StreamId;
    const calls = createCalls(deps.origin, deps.fetch);
    const backoff = createBackoff({ schedule: (run, delayMs) => deps.after(delayMs, run), random: deps.random });
    let connection = new AbortController();
    const cursor: Cursor = { stream, lastId: "" };
    let closed = false;
    let stopKeepAlive = (): void => {};
    const emit = (message: FromStream): void => {
      if (!closed) onMessage(message);
    };

    async function connect(): Promise<void> {
      connection = new AbortController();
      const { signal } = connection;
      try {
        await follow(deps, cursor, signal, (event) => {
          backoff.reset();
          emit({ type: "event", path: "server", event });
        });
      } catch {
        // Reconnects below, whatever the error.
      }
      connection.abort();
      emit({ type: "offline" });
      if (!closed) backoff.again(() => void connect());
    }

    async function keepAlive(): Promise<void> {
      const response = await calls.signal(room, { stream, messages: [{ type: "alive", sessions: [session] }] });
      const isUnknown = response.ok ? response.value.unknown.includes(session) : response.error.status === 404;
      if (isUnknown) emit({ type: "unknown" });
      else if (!response.ok && response.error.code === "unreachable") connection.abort();
      if (!closed) stopKeepAlive = deps.after(KEEP_ALIVE_MS, () => void keepAlive());
    }

    queueMicrotask(() => emit({ type: "stream", stream }));
    void connect();
    stopKeepAlive = deps.after(KEEP_ALIVE_MS, () => void keepAlive());
    return {
      // The other messages are for the tabs of one browser.
      post(message) {
        if (message.type === "renew") cursor.renew?.();
      },
      close() {
        closed = true;
        stopKeepAlive();
        backoff.reset();
        connection.abort();
      },
    };
  };

interface Cursor {
  readonly stream: StreamId;
  /** The ID of the last event; empty before the first. */
  lastId: string;
  /** Replaces the current request, unless it still waits for its `hello` or has just been heard. */
  renew?: () => void;
}

/** Reads the stream, or polls if the stream is held back, until a request fails or `signal` aborts. */
async function follow(
  deps: StreamDeps,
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
async function read(deps: StreamDeps, cursor: Cursor, { poll, signal, onEvent }: Reading): Promise<Outcome> {
  const request = new AbortController();
  const abort = (): void => request.abort();
  signal.addEventListener("abort", abort);
  let outcome: Outcome = "empty";
  const giveUp = (): void => {
    outcome = "held";
    abort();
  };
  let heardAtMs = performance.now();
  cursor.renew = () => {
    if (performance.now() - heardAtMs < HEARD_LATELY_MS) return;
    if (outcome === "empty" && poll !== "next") return;
    outcome = "renewed";
    abort();
  };
  let stopWaiting = poll === null ? deps.after(HELD_BACK_MS, giveUp) : deps.after(SILENT_MS, abort);
  const onBlock = (): void => {
    heardAtMs = performance.now();
    if (outcome === "empty") outcome = "quiet";
    stopWaiting();
    stopWaiting = deps.after(SILENT_MS, abort);
  };
  try {
    const url = `${deps.origin}/api/events?stream=${cursor.stream}${poll === null ? "" : `&poll=${poll}`}`;
    const headers = { accept: "text/event-stream", ...(cursor.lastId !== "" && { "last-event-id": cursor.lastId }) };
    const response = await deps.fetch(url, { headers, signal: request.signal });
    if (!response.ok || response.body === null) throw new Error(`got status ${response.status}`);
    // A proxy's own page would count as a ping.
    if (/html/i.test(response.headers.get("content-type") ?? "")) throw new Error("got a page, want events");
    for await (const { id, data } of readEvents(response.body, onBlock)) {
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

// The events of the signaling server's stream, for Node, which has no EventSource. stream.ts connects.

/** Forty times the snapshot of a full room; a longer event is an error. */
const EVENT_CHARS_MAX = 4 * 1024 * 1024;

/** @param onBlock called for every event and comment @throws RangeError on an event that is too long, and on a stream of junk */
export const readEvents = (
  chunks: AsyncIterable<Uint8Array>,
  onBlock: () => void = () => {},
): AsyncGenerator<ServerSentEvent> => readAny(chunks, new TextDecoder(), { charsMax: EVENT_CHARS_MAX, onBlock });
