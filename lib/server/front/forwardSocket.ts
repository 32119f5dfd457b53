/** Proxies a WebSocket handshake to the gateway, and then copies bytes in both directions with backpressure. */

import { type IncomingMessage, request as send } from "node:http";
import { type Duplex, pipeline } from "node:stream";
import { headersOf, problemOf, type Refusal } from "@/lib/network/signaling/problem";
import { CLIENT_HEADER, GATEWAY_DOWN, type GatewayPlace } from "@/lib/server/http/gatewayLink";
import { headOf, refuseSocket } from "@/lib/server/http/rawSocket";
import { withoutHops } from "./forward";

/** The gateway may first have to start the table's observer. */
const HANDSHAKE_MS = 30_000;

export interface Handshake {
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  /** What has been read of the socket after the request. */
  readonly head: Buffer;
}

/** @param address the rate-limit key of the client's address */
export function forwardSocket(place: GatewayPlace | null, address: string, { request, socket, head }: Handshake): void {
  if (socket.destroyed) return;
  if (place === null) return refuseHandshake(socket, GATEWAY_DOWN);
  const { "content-length": _length, ...given } = withoutHops(request.headers);
  const headers = {
    ...given,
    connection: "upgrade",
    upgrade: "websocket",
    [CLIENT_HEADER]: `${place.pass} ${address}`,
  };
  const { host, port } = place;
  const upstream = send({ agent: false, host, port, path: request.url ?? "/", headers, timeout: HANDSHAKE_MS });
  socket.once("close", () => upstream.destroy());
  upstream.on("timeout", () => socket.destroy()).on("error", () => socket.destroy());
  upstream.on("response", (refusal) => {
    socket.write(headOf(refusal.statusCode ?? 502, { ...refusal.headers, connection: "close" }));
    pipeline(refusal, socket, () => socket.destroy());
  });
  upstream.on("upgrade", (accepted, gateway, rest) => {
    gateway.setTimeout(0).setNoDelay().write(head);
    socket.write(headOf(101, accepted.headers));
    socket.write(rest);
    // Each pipeline adds several listeners. With those of a lent connection, Node 26 would warn of a leak above ten.
    for (const each of [socket, gateway]) each.setMaxListeners(20);
    function end(): void {
      socket.destroy();
      gateway.destroy();
    }
    pipeline(socket, gateway, (error) => error && end());
    pipeline(gateway, socket, end);
  });
  upstream.end();
}

export function refuseHandshake(socket: Duplex, refusal: Refusal): void {
  const problem = problemOf(refusal);
  const headers = { "content-type": "application/problem+json", ...headersOf(problem) };
  refuseSocket(socket, { status: problem.status, headers, text: JSON.stringify(problem) });
}
