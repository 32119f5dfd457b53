/** Requests to the routes of one table, each with a time limit. Nothing here trusts or checks a response. */
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { readEvents } from "@/lib/base/sse";
import { onAbort, throwIfAborted } from "@/lib/client/abort";
import { RoundtableError } from "@/lib/client/error";
import type { Readiness } from "@/lib/client/values";
import {
  chunksOf,
  exchange,
  foreign,
  type HttpRequest,
  jsonOf,
  problems,
  RESPONSE_BYTES_MAX,
  unreachable,
} from "./http";
import { hasCode, pauseOrAbort, pause as pauseUntil, persist } from "./retry";
import type { Server } from "./server";
import { type Carrier, isBrowser, SILENT_MS, socketAt } from "./socket";

export interface Transport {
  /**
   * Retries while that may help.
   * @param query a function is called for each attempt
   * @param timeoutMs how long it is tried, if not as long as every call
   */
  get(path: string, query?: Query | (() => Query), timeoutMs?: number): Promise<unknown>;
  /** One attempt, which ends at `untilMs` at the latest. */
  post(path: string, body: object, untilMs: number): Promise<unknown>;
  /** The data of each event of one connection, until it ends. @param onBytes called for pings too */
  events(path: string, query: Query, signal: AbortSignal, onBytes?: () => void): AsyncGenerator<unknown>;
  /**
   * The transport for streams and held requests, which in a browser is the table's socket. Null if that has not opened in time,
   * and the caller must then poll.
   */
  lasting(withinMs: number): Promise<Transport | null>;
  readiness(): Promise<Readiness>;
  /** Waits between two requests. */
  pause(ms: number): Promise<void>;
  /** The same transport, whose requests and pauses throw `aborted` when this signal aborts. */
  until(signal: AbortSignal | undefined): Transport;
  /** The same transport, whose `get` makes one attempt and ends with the signal, or at `untilMs` at the latest. */
  once(signal: AbortSignal, untilMs?: number): Transport;
}

export type Query = Readonly<Record<string, string | number | undefined>>;

export interface TransportOptions {
  readonly server: Server;
  readonly table: string;
  /** How long a request is tried. */
  readonly timeoutMs: number;
  /** Called before a request is sent again. */
  readonly onRetry: ((error: Error) => void) | undefined;
  /** Returns the signal that ends a request or a pause that starts now. */
  readonly signal?: () => AbortSignal | undefined;
  readonly carrier?: Carrier;
}

/** A response that takes longer counts as lost. A batch over a slow line takes half a minute. */
const RESPONSE_MS = 60_000;

export function createTransport(options: TransportOptions): Transport {
  const { server, table, timeoutMs, onRetry, signal: current, carrier } = options;
  const { url, credentials } = server;
  const tablePath = `/api/v1/tables/${encodeURIComponent(table)}`;
  const addressOf = (path: string, query: Query | (() => Query)): string => {
    const entries = Object.entries(typeof query === "function" ? query() : query);
    const given = entries.flatMap(([name, value]) => (value === undefined ? [] : [[name, `${value}`]]));
    const search = new URLSearchParams(given).toString();
    return `${url}${tablePath}${path && `/${path}`}${search && `?${search}`}`;
  };

  async function send(address: string, untilMs: number, body?: string, stopped = current?.()): Promise<unknown> {
    throwIfAborted(stopped);
    const connection = openConnection(address, stopped);
    connection.expectWithin(Math.min(RESPONSE_MS, Math.max(1, untilMs - Date.now())));
    const request = { address, credentials, accept: "application/json", body, signal: connection.signal, carrier };
    try {
      const read = exchange(request).then((response) => jsonOf(response, address));
      const reply = await Promise.race([read, connection.lost]);
      connection.release();
      return reply;
    } catch (error) {
      connection.close();
      throwIfAborted(stopped);
      throw error;
    }
  }

  const askReady = (untilMs: number): Promise<Readiness> =>
    send(`${url}/api/v1/ready?table=${encodeURIComponent(table)}`, untilMs).then(
      () => ({ ready: true }),
      (error: unknown): Readiness => {
        if (!hasCode(error, "not-ready") && !hasCode(error, "table-down")) throw error;
        const { deserted, archived, height } = problems.get(error) ?? {};
        // `/ready` also fails for jobs that a reader does not need, such as the Ethereum chain.
        if (archived === true) return { ready: true };
        const known = typeof height === "number" && Number.isSafeInteger(height) && { height };
        return { ready: false, detail: error.detail, deserted: deserted === true, ...known };
      },
    );

  async function lasting(withinMs: number): Promise<Transport | null> {
    if (!isBrowser()) return transport;
    const socket = socketAt(`${server.socketUrl}${tablePath}/socket`);
    const over = new AbortController();
    const isOpen = await Promise.race([socket.connect(), pauseUntil(withinMs, over.signal)]);
    over.abort();
    if (!isOpen) return null;
    const key = server.key === undefined ? {} : { key: server.key };
    const pathOf = (address: string) => address.slice(`${url}${tablePath}/`.length);
    return createTransport({
      ...options,
      carrier: (address, signal) => socket.read({ path: pathOf(address), ...key }, signal),
    });
  }

  const pause = (ms: number) => pauseOrAbort(ms, current?.());
  const transport: Transport = {
    get: (path, query = {}, triedMs = timeoutMs) =>
      persist(triedMs, (untilMs) => send(addressOf(path, query), untilMs), onRetry, pause),
    post: (path, body, untilMs) => send(addressOf(path, {}), untilMs, JSON.stringify(body)),
    events: (path, query, signal, onBytes) =>
      events({ address: addressOf(path, query), credentials, carrier }, signal, onBytes),
    lasting,
    readiness: () => persist(timeoutMs, askReady, onRetry, pause),
    pause,
    until: (signal) => createTransport({ ...options, signal: () => signal }),
    once: (signal, untilMs = Number.POSITIVE_INFINITY) => ({
      ...transport,
      get: (path, query = {}) => send(addressOf(path, query), untilMs, undefined, signal),
    }),
  };
  return transport;
}

async function* events(
  target: Pick<HttpRequest, "address" | "credentials" | "carrier">,
  stopped: AbortSignal,
  onBytes?: () => void,
): AsyncGenerator<unknown> {
  const { address } = target;
  let response: Response | undefined;
  const connection = openConnection(address, stopped);
  // Only the time in which the reader waits for bytes counts as silence.
  async function* heard(opened: Response): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunksOf(opened, address)) {
      connection.expectWithin(null);
      onBytes?.();
      yield chunk;
      connection.expectWithin(SILENT_MS);
    }
  }
  try {
    connection.expectWithin(SILENT_MS);
    const request = { ...target, accept: "text/event-stream", signal: connection.signal };
    response = await Promise.race([exchange(request), connection.lost]);
    if (/html/i.test(response.headers.get("content-type") ?? "")) throw foreign("events", response, address);
    for await (const { data } of readEvents(heard(response), new TextDecoder(), { charsMax: RESPONSE_BYTES_MAX }))
      yield boundedJson(data, JSON_LIMITS.document);
  } catch (error) {
    if (!(error instanceof RoundtableError)) throw response === undefined ? error : unreachable(address, error);
    // A proxy may bar streams alone. If it bars ordinary requests too, the next of those ends the watch.
    const isBarred = error.code === "unauthorized" || error.code === "unknown-endpoint";
    throw isBarred ? new RoundtableError("unreachable", error.detail, true) : error;
  } finally {
    connection.close();
  }
}

/** The lifetime of one request: it ends when the caller stops it, or when expected bytes do not come. */
function openConnection(address: string, stopped: AbortSignal | undefined) {
  const controller = new AbortController();
  const { signal } = controller;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let unlisten: (() => void) | undefined;
  // An aborted request need not settle by itself (lib/network/signaling/signalingCalls.ts).
  const lost = new Promise<never>((_, fail) => {
    signal.addEventListener("abort", () => fail(unreachable(address, signal.reason)));
  });
  lost.catch(() => undefined);
  /** For a response that has been read to its end. Aborting it would only build two errors with their stack traces. */
  const release = (): void => {
    clearTimeout(timer);
    unlisten?.();
  };
  const close = (): void => {
    release();
    controller.abort();
  };
  unlisten = onAbort(stopped, close);
  /** @param ms null while nothing is expected */
  const expectWithin = (ms: number | null): void => {
    clearTimeout(timer);
    if (ms !== null) timer = setTimeout(() => controller.abort(new Error(`timed out after ${ms} ms`)), ms);
  };
  return { signal, lost, release, close, expectWithin };
}
