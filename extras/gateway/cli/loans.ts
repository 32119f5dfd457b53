/** Carries lent connections over the IPC channel between the web server and its gateway (lib/server/http/lending.ts). */
import type { Socket } from "node:net";
import type { Gateway } from "@/extras/gateway/gateway";
import type { Lender } from "@/extras/gateway/server/borrower";
import type { KeptChild, ParentLink } from "@/lib/cli/keepChild";
import { handOn } from "@/lib/server/front/forward";
import { forwardSocket } from "@/lib/server/front/forwardSocket";
import type { LoanEvent } from "@/lib/server/http/gatewayLink";
import type { FromGateway, ToGateway } from "./messages";

export interface Loans {
  lend(socket: Socket, onEvent: (event: LoanEvent) => void, rpcTable?: string): void;
  report(id: number, event: LoanEvent): void;
  /** Call when the gateway has exited. It may have been in the middle of a response, so no connection can be reused. */
  closeAll(): void;
}

/**
 * Further connections stay with the web server. For each loan, the gateway may need a connection to the web server, which
 * accepts 2,048 from the loopback address, and the observers need some of them.
 */
export const LOANS_MAX = 1_024;

/** The web server's side. @param send returns false if the gateway is not listening */
export function createLoans(send: KeptChild<ToGateway>["send"]): Loans {
  const listeners = new Map<number, (event: LoanEvent) => void>();
  let lastId = 0;
  /**
   * The socket of loan `lastId`, until the gateway has it. Node sends one socket per turn of the gateway's event loop, so
   * a queue of sockets would delay their requests for seconds if the gateway is busy.
   */
  let inTransit: Socket | null = null;

  function report(id: number, event: LoanEvent): void {
    if (id === lastId) inTransit = null;
    listeners.get(id)?.(event);
    if (event !== "taken") listeners.delete(id);
  }

  return {
    lend(socket, onEvent, rpcTable) {
      if (listeners.size >= LOANS_MAX || inTransit?.destroyed === false) return onEvent("returned");
      const id = ++lastId;
      inTransit = socket;
      listeners.set(id, onEvent);
      if (!send({ type: "lend", id, rpcTable }, socket)) report(id, "returned");
    },
    report,
    closeAll() {
      for (const id of listeners.keys()) report(id, "closed");
    },
  };
}

/** The gateway's side. @param origin where this process reaches the web server */
export function takeLoans(server: ParentLink<FromGateway, ToGateway>, gateway: Gateway, origin: string, pass: string) {
  const { hostname, port } = new URL(origin);
  const place = { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || 80), pass };
  const forward: Lender["forward"] = (request, response) => {
    handOn({ place }, request.socket.remoteAddress ?? "", request, response);
  };
  const forwardHandshake: Lender["forwardHandshake"] = (request, socket, head) => {
    forwardSocket(place, request.socket.remoteAddress ?? "", { request, socket, head });
  };
  server.onMessage((message, socket) => {
    if (message.type !== "lend") return;
    const report = (event: LoanEvent): void => void server.send({ type: "loan", id: message.id, event });
    if (socket === undefined) report("closed");
    else gateway.borrow(socket, { report, forward, forwardHandshake, rpcTable: message.rpcTable });
  });
}
