/**
 * A minimal HTTP client for simulating many browsers in one process. Requests share a few keep-alive connections, as
 * behind a load balancer, and each event stream has its own connection. Node's HTTP client would use more CPU time than
 * the servers under test.
 */
import { connect, type Socket } from "node:net";
import { GENESIS_HEADER } from "@/lib/network/signaling/presence";

export interface Reply {
  readonly status: number;
  readonly text: string;
}

export interface Ask {
  readonly port: number;
  readonly path: string;
  /** The client's IP address, as a load balancer would report it. */
  readonly address: string;
}

/** The maximum number of connections to each server. Further requests wait for a free connection. */
const CONNECTIONS_MAX = 64;

interface Waiting {
  readonly text: string;
  resolve(response: Reply): void;
  reject(error: Error): void;
}

interface Line {
  readonly socket: Socket;
  asked: Waiting | null;
  /** The part of the response that has arrived. */
  got: string;
}

interface Server {
  readonly lines: Set<Line>;
  readonly free: Line[];
  readonly waiting: Waiting[];
}

const servers = new Map<number, Server>();

/** Sends a POST request with the headers that the server's own page would send. */
export function post({ port, path, address }: Ask, body: string): Promise<Reply> {
  const text = `POST ${path} HTTP/1.1\r\n${headersOf(port, address)}${GENESIS_HEADER}: 3\r\ncontent-type: application/json\r\ncontent-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;
  return new Promise((resolve, reject) => {
    const server = servers.get(port) ?? { lines: new Set(), free: [], waiting: [] };
    servers.set(port, server);
    server.waiting.push({ text, resolve, reject });
    if (server.free.length === 0 && server.lines.size < CONNECTIONS_MAX) open(port, server);
    else next(server);
  });
}

const headersOf = (port: number, address: string): string =>
  `host: 127.0.0.1:${port}\r\norigin: http://127.0.0.1:${port}\r\nsec-fetch-site: same-origin\r\nx-forwarded-for: ${address}\r\n`;

function next(server: Server): void {
  while (server.free.length > 0 && server.waiting.length > 0) {
    const [line, asked] = [server.free.pop(), server.waiting.shift()];
    if (line === undefined || asked === undefined) return;
    line.asked = asked;
    line.socket.write(asked.text);
  }
}

function open(port: number, server: Server): void {
  const socket = connectTo(port, (text) => {
    line.got += text;
    const response = responseIn(line.got);
    if (response === undefined || line.asked === null) return;
    const { resolve } = line.asked;
    [line.asked, line.got] = [null, ""];
    server.free.push(line);
    next(server);
    resolve(response);
  });
  const line: Line = { socket, asked: null, got: "" };
  server.lines.add(line);
  socket.once("connect", () => {
    server.free.push(line);
    next(server);
  });
  socket.once("close", () => {
    server.lines.delete(line);
    const at = server.free.indexOf(line);
    if (at >= 0) server.free.splice(at, 1);
    line.asked?.reject(new Error("the server has closed the connection"));
    if (server.waiting.length > 0) open(port, server);
  });
}

/**
 * Parses a response if it is complete. Responses to POST requests are small, and have either a Content-Length or a
 * single chunk.
 */
function responseIn(text: string): Reply | undefined {
  const end = text.indexOf("\r\n\r\n");
  if (end < 0) return undefined;
  const [head, body] = [text.slice(0, end), text.slice(end + 4)];
  const status = Number(head.slice(9, 12));
  const length = /\r\ncontent-length: (\d+)/i.exec(head)?.[1];
  if (length !== undefined) return body.length < Number(length) ? undefined : { status, text: body };
  if (!body.endsWith("\r\n0\r\n\r\n")) return undefined;
  return { status, text: body.replace(/^[\da-f]+\r\n/i, "").slice(0, -7) };
}

/**
 * Opens an event stream.
 * @param hear receives the raw data, including headers and chunk framing
 * @param over is called when the stream closes
 */
export function listen({ port, path, address }: Ask, hear: (text: string) => void, over: () => void): void {
  const socket = connectTo(port, hear);
  socket.write(`GET ${path} HTTP/1.1\r\n${headersOf(port, address)}\r\n`);
  socket.once("close", over);
}

/** One read buffer for all connections. This is safe because each callback consumes the data at once. */
const buffer = Buffer.allocUnsafe(64 * 1_024);

function connectTo(port: number, hear: (text: string) => void): Socket {
  const callback = (size: number): boolean => {
    // Latin-1 maps each byte to one character, and the parts of a response that are inspected are ASCII.
    hear(buffer.toString("latin1", 0, size));
    return true;
  };
  // Errors need no handling, because a broken connection also emits `close`.
  return connect({ port, host: "127.0.0.1", noDelay: true, onread: { buffer, callback } }).on("error", () => undefined);
}
