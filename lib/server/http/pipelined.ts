/**
 * Serves the pipelined requests of a connection one at a time (RFC 9112 §9.3.2). Node would start all of them at once,
 * so submissions could overtake each other, and a client that does not read could pile up unlimited responses.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";

/** Maximum number of waiting requests on one connection. A connection that exceeds it is closed. */
const WAITING_MAX = 256;

const waiting = new WeakMap<Socket, number>();

/**
 * Calls `run` once the connection's earlier responses are sent. If the connection closes first, `run` is not called.
 */
export function afterEarlierResponses({ socket }: IncomingMessage, response: ServerResponse, run: () => void): void {
  if (response.socket !== null) return run();
  const count = (change: number): void => void waiting.set(socket, (waiting.get(socket) ?? 0) + change);
  if (waiting.get(socket) === WAITING_MAX) return void socket.destroy();
  count(1);
  response.once("socket", () => {
    count(-1);
    // Node is still attaching the response when it emits the event.
    process.nextTick(run);
  });
}
