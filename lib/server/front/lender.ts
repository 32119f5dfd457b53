/**
 * Lends busy API connections to the gateway, so that their requests cost the web server nothing (lib/server/http/lending.ts).
 * The web server keeps its own handle of a lent connection open and unread. The connection therefore still counts
 * towards the limits in sockets.ts, and the gateway returns it with a message.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { GatewayLink } from "@/lib/server/http/gatewayLink";
import { afterExchange, isProgramCall, isTurnedAway } from "@/lib/server/http/lending";

/** API calls in a row. A loan gains nothing for a client, such as curl, that makes one call and disconnects. */
export const CALLS_BEFORE_LOAN = 2;

const callsInRow = new WeakMap<Socket, number>();

/** Call this function for every request, before its URL or headers are changed. */
export function lendWhenBusy(
  gateway: GatewayLink | null,
  request: IncomingMessage,
  response: ServerResponse,
  rpcTable?: string,
): void {
  const lend = gateway?.lend;
  if (lend === undefined) return;
  const { socket } = request;
  const isCall = isProgramCall(request, rpcTable);
  afterExchange(request, response, (isIdle) => {
    const calls = isCall && isIdle && !isTurnedAway(response) ? (callsInRow.get(socket) ?? 0) + 1 : 0;
    callsInRow.set(socket, calls % CALLS_BEFORE_LOAN);
    if (calls === CALLS_BEFORE_LOAN) startLoan(lend, socket, rpcTable);
  });
}

function startLoan(lend: NonNullable<GatewayLink["lend"]>, socket: Socket, rpcTable: string | undefined): void {
  const { timeout = 0 } = socket;
  socket.pause();
  lend(
    socket,
    (event) => {
      // Until then, the keep-alive timeout closes a connection that the gateway has failed to receive.
      if (event === "taken") socket.setTimeout(0);
      else if (event === "returned") socket.setTimeout(timeout).resume();
      else socket.destroy();
    },
    rpcTable,
  );
}
