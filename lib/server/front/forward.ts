/**
 * Proxies a request to the gateway, adding the client's address, and streams the response back with backpressure. The
 * gateway uses the same code in the other direction, for requests on a lent connection (lender.ts).
 */
import {
  Agent,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingMessage,
  type ServerResponse,
  request as send,
} from "node:http";
import { allowBody, discardBody, isUnread } from "@/lib/server/http/body";
import { CLIENT_HEADER, downRefusal, GATEWAY_DOWN, type GatewayLink } from "@/lib/server/http/gatewayLink";
import { afterEarlierResponses } from "@/lib/server/http/pipelined";
import { respondWithRefusal } from "@/lib/server/http/refusals";

/**
 * Closes idle connections long before the gateway does, so that no request is sent on a closing connection. Node disables
 * Nagle's algorithm on both the client's connection and these.
 */
const agent = new Agent({ keepAlive: true, timeout: 5_000 });

type Upstream = Pick<GatewayLink, "place" | "disk"> | null;

/** @param address the rate-limit key of the client's address */
export const handOn = (gateway: Upstream, address: string, request: IncomingMessage, response: ServerResponse): void =>
  afterEarlierResponses(request, response, () => forward(gateway, address, request, response));

function forward(gateway: Upstream, address: string, request: IncomingMessage, response: ServerResponse): void {
  // The client may have disconnected while the request waited.
  if (response.destroyed) return;
  const place = gateway?.place ?? null;
  if (place === null) return respondWithRefusal(request, response, downRefusal(gateway?.disk?.()));
  const headers = Object.assign(withoutHops(request.headers), framingOf(request.headers));
  headers[CLIENT_HEADER] = `${place.pass} ${address}`;
  const { host, port } = place;
  const upstream = send({ agent, host, port, method: request.method ?? "GET", path: request.url ?? "/", headers });
  const stopSending = copyBody(request, upstream, (last) => upstream.end(last));
  upstream.on("continue", () => allowBody(request, response));
  upstream.on("response", (reply) => {
    stopSending();
    passOn(reply, request, response);
  });
  upstream.on("error", () => {
    stopSending();
    // Does nothing if the gateway has already responded. The error then concerns the rest of a refused request.
    respondWithRefusal(request, response, GATEWAY_DOWN);
  });
  response.on("close", () => {
    // A client that disconnects cancels its request to the gateway. After a complete exchange the connection is reused.
    if (!response.writableEnded || !upstream.writableEnded) upstream.destroy();
  });
}

function passOn(reply: IncomingMessage, request: IncomingMessage, response: ServerResponse): void {
  const headers = withoutHops(reply.headers);
  const discarded = isUnread(request) ? discardBody(request) : null;
  if (discarded === null) request.resume();
  else headers.connection = "close";
  response.writeHead(reply.statusCode ?? 502, headers);
  // A stream may have nothing to send for a while. Other responses send their head with the body, in one system call.
  if (discarded !== null || headers["content-length"] === undefined) response.flushHeaders();
  copyBody(reply, response, (last) => {
    if (discarded === null) return void response.end(last);
    if (last !== undefined) response.write(last);
    void discarded.then(() => response.end());
  });
  reply.on("error", () => response.destroy());
}

/**
 * Copies a body with backpressure, with fewer listeners and writes than `pipe`. Returns a function that stops copying.
 * @param end called once. If the body's length is known, `end` is given the last chunk to write.
 */
function copyBody(from: IncomingMessage, to: OutgoingMessage, end: (last?: Buffer) => void): () => void {
  let left = Number(from.headers["content-length"] ?? Number.POSITIVE_INFINITY);
  let isOver = false;
  function finish(last?: Buffer): void {
    if (!isOver) end(last);
    isOver = true;
  }
  from.on("end", finish).on("data", (chunk: Buffer) => {
    if (isOver) return;
    left -= chunk.length;
    if (left === 0) finish(chunk);
    else if (!to.write(chunk)) {
      from.pause();
      to.once("drain", () => from.resume());
    }
  });
  return () => {
    isOver = true;
  };
}

/** Hop-by-hop headers, in addition to those listed in `Connection` (RFC 9110 §7.6.1, §11.7.2). */
const HOP_BY_HOP = new Set([
  "connection",
  "keep-alive",
  "proxy-authorization",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
]);

export function withoutHops(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const kept: IncomingHttpHeaders = {};
  for (const name in headers) if (!HOP_BY_HOP.has(name)) kept[name] = headers[name];
  const { connection = "keep-alive" } = headers;
  if (connection !== "keep-alive") for (const name of connection.split(",")) delete kept[name.trim().toLowerCase()];
  return kept;
}

/** Without these headers Node sends the body of a GET unframed, and the gateway reads it as the next request. */
function framingOf(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  if (headers["transfer-encoding"] !== undefined) return { "transfer-encoding": headers["transfer-encoding"] };
  return headers["content-length"] === undefined ? {} : { "content-length": headers["content-length"] };
}
