/**
 * Serves the connections that the web server lends to its gateway (lib/server/http/lending.ts). After a request that is
 * not a program's API call, or after a refusal, the gateway forwards all further requests of the connection to the web
 * server, and returns the connection as soon as it is idle.
 */

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { type LoanEvent, withoutRpcAlias } from "@/lib/server/http/gatewayLink";
import { afterExchange, isProgramCall, isTurnedAway } from "@/lib/server/http/lending";
import { respondToExpectation } from "@/lib/server/http/refusals";

export interface Lender {
  /** The table behind `/rpc`, if the web server has one. */
  readonly rpcTable?: string | undefined;
  report(event: LoanEvent): void;
  /** Has the web server answer the request. */
  forward(request: IncomingMessage, response: ServerResponse): void;
  /** Has the web server answer the WebSocket handshake. */
  forwardHandshake(request: IncomingMessage, socket: Duplex, head: Buffer): void;
}

export interface Borrower {
  borrow(socket: Socket, lender: Lender): void;
  /** Call this function for every request, in order. Returns true if the web server answers the request. */
  passesBack(request: IncomingMessage, response: ServerResponse): boolean;
  /** The same for a WebSocket handshake. The connection then never returns. */
  passesHandshakeBack(request: IncomingMessage, socket: Duplex, head: Buffer): boolean;
}

interface Loan {
  readonly lender: Lender;
  state: "serving" | "returning" | "returned";
}

export function createBorrower(server: Server): Borrower {
  const loans = new WeakMap<Socket, Loan>();

  function borrow(socket: Socket, lender: Lender): void {
    const loan: Loan = { lender, state: "serving" };
    loans.set(socket, loan);
    lender.report("taken");
    const close = (): void => void socket.destroy();
    socket.once("close", () => lender.report(loan.state === "returned" ? "returned" : "closed"));
    socket.on("error", close).setTimeout(server.keepAliveTimeout, close);
    // The server gets the connection with its next request, because it would close a new, silent connection as stuck.
    socket.once("data", (chunk) => {
      // A stopping server has closed only the connections that it knew.
      if (!server.listening) return close();
      socket.off("timeout", close).pause().unshift(chunk);
      server.emit("connection", socket);
      socket.resume();
    });
  }

  function passesBack(request: IncomingMessage, response: ServerResponse): boolean {
    const { socket } = request;
    const loan = loans.get(socket);
    if (loan === undefined) return false;
    afterExchange(request, response, (isIdle) => {
      if (loan.state === "serving" && isTurnedAway(response)) loan.state = "returning";
      if (loan.state !== "returning" || !isIdle) return;
      loan.state = "returned";
      // Closes only this process's handle, which the client does not notice.
      socket.destroy();
    });
    if (accept(loan, request)) return false;
    loan.state = "returning";
    loan.lender.forward(request, response);
    return true;
  }

  function passesHandshakeBack(request: IncomingMessage, socket: Duplex, head: Buffer): boolean {
    const loan = loans.get(request.socket);
    if (loan === undefined || accept(loan, request)) return false;
    socket.on("error", () => socket.destroy());
    loan.lender.forwardHandshake(request, socket, head);
    return true;
  }

  // Without a listener, Node would respond with 417 itself, also on a lent connection.
  server.on(
    "checkExpectation",
    (request, response) => passesBack(request, response) || respondToExpectation(request, response),
  );
  return { borrow, passesBack, passesHandshakeBack };
}

/** Returns true if the gateway answers the request itself, and then resolves `/rpc` as the web server would. */
function accept({ state, lender: { rpcTable } }: Loan, request: IncomingMessage): boolean {
  if (state !== "serving" || !isProgramCall(request, rpcTable)) return false;
  request.url = withoutRpcAlias(request, request.url ?? "", rpcTable);
  return true;
}
