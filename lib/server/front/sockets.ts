/**
 * Limits connections before they send any data: in total, per address, and in how many new connections of one address
 * are read at once. Further new connections wait unread, so that a thousand simultaneous connections from one address
 * do not delay other addresses.
 */

import type { Server } from "node:http";
import type { Socket } from "node:net";
import { addressKey } from "@/lib/server/http/exchange";
import { forStrangers } from "@/lib/server/http/strangers";
import { createLanes } from "./lanes";
import { createResponseDelay } from "./responseDelay";

/** Each takes about 20 KiB. Event streams have their own limit in lib/server/streams/streams.ts. */
const SOCKETS_MAX = 8_192;
/** Enough for a lecture hall behind one address, at six per browser. */
const SOCKETS_PER_ADDRESS_MAX = forStrangers(2_048);
/** How many new connections of one address are read at once: enough for ten browsers. */
export const NEW_AT_ONCE = 64;
/** How long a connection counts as new. With NEW_AT_ONCE, this admits about 200 connections a second per address. */
const NEW_MS = 300;

/**
 * @param perAddressMax connections that one address may have
 * @param newMs how long a connection counts as new
 */
export function boundSockets(server: Server, perAddressMax: number = SOCKETS_PER_ADDRESS_MAX, newMs = NEW_MS): void {
  server.maxConnections = SOCKETS_MAX;
  const counts = new Map<string, number>();
  const newcomers = createLanes({
    atOnce: SOCKETS_MAX,
    perLaneAtOnce: NEW_AT_ONCE,
    perLaneMax: perAddressMax,
    waitingMax: SOCKETS_MAX,
  });
  // New connections give up their places at even intervals, even if they arrived together. Otherwise the waiting ones
  // would be read in waves of NEW_AT_ONCE, and each wave would hold up other addresses.
  const aging = createResponseDelay({ leastMs: newMs, apartMs: newMs / NEW_AT_ONCE });
  const listen = (address: string, socket: Socket, done: () => void): void => {
    if (socket.destroyed) return done();
    process.nextTick(() => socket.resume());
    aging.hold(address, done);
  };
  server.on("connection", (socket) => {
    const address = addressKey(socket.remoteAddress ?? "");
    const count = (counts.get(address) ?? 0) + 1;
    if (count > perAddressMax) return void socket.destroy();
    counts.set(address, count);
    socket.once("close", () => {
      const left = (counts.get(address) ?? 1) - 1;
      if (left === 0) counts.delete(address);
      else counts.set(address, left);
    });
    // While the socket waits, its data stays in the sender's buffers. It is paused in the next tick, because Node's own
    // listener starts reading in this tick.
    process.nextTick(() => socket.pause());
    if (!newcomers.enter(address, (done) => listen(address, socket, done))) socket.destroy();
  });
}
