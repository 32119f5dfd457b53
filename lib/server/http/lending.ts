/**
 * The web server lends a program's connection to the gateway's process, which then reads the requests itself
 * (front/lender.ts, extras/gateway/server/borrower.ts). This file has the rules that both processes apply. A connection
 * changes hands only while it is idle, so neither process has bytes to pass on. Even a plain TCP relay would cost CPU
 * time for each request. In return, a crash of the gateway closes lent connections without a 503.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { CLIENT_HEADER, withoutRpcAlias } from "./gatewayLink";

/** Headers in which proxies describe the client. */
export const FORWARDED = [
  "x-forwarded-for",
  "x-forwarded-host",
  "x-forwarded-proto",
  "x-forwarded-port",
  "forwarded",
] as const;

/** A request with one of these headers goes through the web server. */
const FOR_FRONT = [...FORWARDED, CLIENT_HEADER, "origin", "expect"];
/** Excludes dot segments, with which a client would reach the gateway's `/metrics`. */
const API_PATH = /^\/api\/v1(?:\/[\w-]+)+(?:\?|$)/;

/**
 * Whether a program has sent this API request directly. Browsers and proxies use one connection for pages, signaling and
 * the API, and a crash of the gateway must not close such a connection.
 * @param rpcTable the table behind `/rpc`, if there is one
 */
export const isProgramCall = (
  { method, url = "", headers }: Pick<IncomingMessage, "method" | "url" | "headers">,
  rpcTable?: string,
): boolean =>
  API_PATH.test(withoutRpcAlias({ method, headers }, url, rpcTable)) &&
  FOR_FRONT.every((name) => headers[name] === undefined) &&
  !headers["user-agent"]?.startsWith("Mozilla/");

/** Whether the client was refused for its key or its rate. Only the web server slows down a flood of such requests. */
export const isTurnedAway = ({ statusCode }: ServerResponse): boolean => statusCode === 401 || statusCode === 429;

/** For each connection, the total size in bytes of the requests that this process has answered. */
const responded = new WeakMap<Socket, number>();

/**
 * Calls `run` after the response is sent. The connection is idle if it is open and every byte that was read belongs to
 * an answered request. Call this function for every request of a connection, before the request's URL is changed.
 */
export function afterExchange(
  request: IncomingMessage,
  response: ServerResponse,
  run: (isIdle: boolean) => void,
): void {
  const { socket } = request;
  const bytes = sizeOf(request);
  response.once("finish", () => {
    const sum = (responded.get(socket) ?? 0) + bytes;
    // A sum that is too high would later match when a part of the next request has been read.
    const total = sum > socket.bytesRead ? Number.POSITIVE_INFINITY : sum;
    responded.set(socket, total);
    // Until the end of this turn, Node may still resume the socket.
    setImmediate(() => run(socket.writable && socket.bytesRead === total));
  });
}

/** Assumes one space after each colon and no chunked body. After any other request, a connection never counts as idle. */
function sizeOf({ method, url, rawHeaders, headers }: IncomingMessage): number {
  let bytes = `${method} ${url} HTTP/1.1\r\n\r\n`.length + Number(headers["content-length"] ?? 0);
  // A colon and a space follow each name, and CRLF follows each value.
  for (const text of rawHeaders) bytes += text.length + 2;
  return bytes;
}
