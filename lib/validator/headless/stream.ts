/**
 * The event stream of a headless validator, over fetch; tabs share one in public/stream.js. It sends a keep-alive every
 * 15 s, drops a connection that fell silent, and reconnects with growing pauses.
 */
import { toHex } from "@/lib/base/bytes";
import type { StreamId } from "@/lib/network/signaling/fields";
import { createBackoff } from "@/lib/network/signaling/signalingBackoff";
import { createCalls } from "@/lib/network/signaling/signalingCalls";
import type { FromStream } from "@/lib/network/signaling/signalingPort";
import type { OpenStream } from "@/lib/network/signaling/signalingStream";
import { readEvents } from "./sse";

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

export const createFetchStream =
  (deps: StreamDeps): OpenStream =>
  ({ session, room }, onMessage) => {
    const stream = toHex(crypto.getRandomValues(new Uint8Array(16))) as StreamId;
    const calls = createCalls(deps.origin, deps.fetch);
    const backoff = createBackoff({ schedule: (run, delayMs) => deps.after(delayMs, run), random: deps.random });
    let connection = new AbortController();
    let lastId = "";
    let closed = false;
    let stopKeepAlive = (): void => {};
    const tell = (message: FromStream): void => {
      if (!closed) onMessage(message);
    };

    async function connect(): Promise<void> {
      connection = new AbortController();
      const { signal } = connection;
      try {
        for await (const { id, data } of listen(deps, stream, lastId, connection)) {
          if (signal.aborted) break;
          backoff.reset();
          lastId = id;
          tell({ type: "event", path: "server", event: JSON.parse(data) });
        }
      } catch {
        // Reconnects below, whatever the error.
      }
      connection.abort();
      tell({ type: "offline" });
      if (!closed) backoff.again(() => void connect());
    }

    async function keepAlive(): Promise<void> {
      const response = await calls.signal(room, { stream, messages: [{ type: "alive", sessions: [session] }] });
      const isUnknown = response.ok ? response.value.unknown.includes(session) : response.error.status === 404;
      if (isUnknown) tell({ type: "unknown" });
      else if (!response.ok && response.error.code === "unreachable") connection.abort();
      if (!closed) stopKeepAlive = deps.after(KEEP_ALIVE_MS, () => void keepAlive());
    }

    queueMicrotask(() => tell({ type: "stream", stream }));
    void connect();
    stopKeepAlive = deps.after(KEEP_ALIVE_MS, () => void keepAlive());
    return {
      // Would pass presences and dial messages to other tabs of this browser; there are none.
      post: () => {},
      close() {
        closed = true;
        stopKeepAlive();
        backoff.reset();
        connection.abort();
      },
    };
  };

/** The events of one connection, which is aborted after {@link SILENT_MS} of silence. */
async function* listen(deps: StreamDeps, stream: StreamId, lastId: string, connection: AbortController) {
  let stopWaiting = (): void => {};
  const wait = (): void => {
    stopWaiting();
    stopWaiting = deps.after(SILENT_MS, () => connection.abort());
  };
  wait();
  try {
    const { signal } = connection;
    const after = lastId === "" ? {} : { "last-event-id": lastId };
    const headers = { accept: "text/event-stream", ...after };
    const response = await deps.fetch(`${deps.origin}/api/events?stream=${stream}`, { headers, signal });
    if (!response.ok || response.body === null) throw new Error(`got status ${response.status}`);
    yield* readEvents(response.body, wait);
  } finally {
    stopWaiting();
  }
}
