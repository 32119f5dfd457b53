/**
 * A browser's long-lived requests, over one WebSocket for each table. A browser opens six HTTP/1.1 connections to a host, for
 * all of its tabs and for the pages that it keeps for Back. Streams would use them up, but WebSockets do not count.
 */
import { decodePiece, END, type Piece, type SocketRead } from "@/lib/base/socketReads";
import { onAbort } from "@/lib/client/abort";

/** Pages and their workers have a `location`. Servers have none, and no limit of connections. */
export const isBrowser = (): boolean => globalThis.location?.origin !== undefined;

/** What carries a GET request in place of `fetch`. Like `fetch`, it reports a lost connection with a TypeError. */
export type Carrier = (address: string, signal: AbortSignal) => Promise<Response>;

export interface TableSocket {
  /** Connects if necessary. Resolves to false if the gateway is down or too old, or if something refuses WebSockets. */
  connect(): Promise<boolean>;
  /** Resolves to the response, whose body follows in pieces. */
  read(request: Omit<SocketRead, "id">, signal: AbortSignal): Promise<Response>;
}

/** The gateway sends a ping every 15 s. A stream or a socket that has missed two is stalled. */
export const SILENT_MS = 35_000;
const HANDSHAKE_MS = 5_000;
/** A browser logs each failed handshake, and delays later ones. */
const REFUSED_MS = 3_000;
/** A WebSocket cannot be paused. So the body of a stream ends if its reader is this far behind, and the watch asks again. */
const UNREAD_BYTES_MAX = 4 * 2 ** 20;

const sockets = new Map<string, TableSocket>();

/** The clients of a page share a table's socket. The gateway closes it when it has been idle for a while. */
export function socketAt(url: string): TableSocket {
  const socket = sockets.get(url) ?? createSocket(url);
  sockets.set(url, socket);
  return socket;
}

interface Reading {
  take(piece: Piece): void;
  fail(error: unknown): void;
}

interface Connection {
  readonly socket: WebSocket;
  readonly readings: Map<number, Reading>;
  /** Closes the socket unless a piece arrives in time. After a change of network, a browser may not notice the loss for minutes. */
  expectPiece(): void;
}

function createSocket(url: string): TableSocket {
  let opening: Promise<Connection | null> | null = null;
  let refusedAtMs = Number.NEGATIVE_INFINITY;
  let lastId = 0;

  function connection(): Promise<Connection | null> {
    if (performance.now() - refusedAtMs < REFUSED_MS) return Promise.resolve(null);
    opening ??= open(url, () => {
      opening = null;
    }).catch(() => {
      [opening, refusedAtMs] = [null, performance.now()];
      return null;
    });
    return opening;
  }

  return {
    connect: async () => (await connection()) !== null,
    async read(request, signal) {
      const connected = await connection();
      if (connected?.socket.readyState !== WebSocket.OPEN) throw new TypeError("the WebSocket is closed");
      signal.throwIfAborted();
      return read(connected, { ...request, id: ++lastId }, signal);
    },
  };
}

/** @param onClose called once, if the socket has opened */
function open(url: string, onClose: () => void): Promise<Connection> {
  return new Promise((resolve, reject) => {
    const socket = new WebSocket(url);
    const readings = new Map<number, Reading>();
    let timer: ReturnType<typeof setTimeout> | undefined = setTimeout(close, HANDSHAKE_MS);
    let onEnd: () => void = reject;
    function expectPiece(): void {
      timer ??= setTimeout(close, SILENT_MS);
    }
    function stopTimer(): void {
      clearTimeout(timer);
      timer = undefined;
    }
    function close(): void {
      stopTimer();
      removeEventListener("pagehide", close);
      [socket.onclose, socket.onmessage] = [null, null];
      socket.close();
      onEnd();
      for (const reading of readings.values()) reading.fail(new TypeError("the WebSocket has closed"));
    }
    // An open WebSocket would keep the browser from keeping the page for Back.
    addEventListener("pagehide", close);
    socket.binaryType = "arraybuffer";
    socket.onclose = close;
    socket.onopen = () => {
      stopTimer();
      onEnd = onClose;
      resolve({ socket, readings, expectPiece });
    };
    socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => {
      try {
        const piece = decodePiece(data);
        readings.get(piece.id)?.take(piece);
        stopTimer();
        if (readings.size > 0) expectPiece();
      } catch {
        close();
      }
    };
  });
}

function read(
  { socket, readings, expectPiece }: Connection,
  request: SocketRead,
  signal: AbortSignal,
): Promise<Response> {
  const { id } = request;
  return new Promise((resolve, reject) => {
    let writer: ReadableStreamDefaultController<Uint8Array>;
    let response: Response | undefined;
    const body = new ReadableStream<Uint8Array>(
      {
        start(controller) {
          writer = controller;
        },
        cancel,
      },
      new ByteLengthQueuingStrategy({ highWaterMark: UNREAD_BYTES_MAX }),
    );
    function cancel(): void {
      unlisten();
      if (readings.delete(id) && socket.readyState === WebSocket.OPEN) socket.send(JSON.stringify({ id }));
    }
    function take({ status, bytes }: Piece): void {
      if (status === END && response === undefined) return fail(new TypeError("the gateway has dropped the request"));
      response ??= new Response(body, { status });
      resolve(response);
      if (bytes.length > 0) writer.enqueue(bytes);
      if (status === END) readings.delete(id);
      else if ((writer.desiredSize ?? 0) > 0) return;
      cancel();
      writer.close();
    }
    function fail(error: unknown): void {
      cancel();
      writer.error(error);
      reject(error);
    }
    const unlisten = onAbort(signal, () => fail(signal.reason));
    readings.set(id, { take, fail });
    socket.send(JSON.stringify(request));
    expectPiece();
  });
}
