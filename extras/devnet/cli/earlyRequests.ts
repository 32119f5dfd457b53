/**
 * Holds the requests of programs until a devnet works, because test runners take an open port for a ready node. The port
 * cannot open later: the devnet's own processes meet there.
 */
import type { EventEmitter } from "node:events";
import { type IncomingMessage, type Server, ServerResponse } from "node:http";
import { setImmediate } from "node:timers/promises";
import { CONTROL_PATH } from "@/lib/network/signaling/messages";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { refuseHandshake } from "@/lib/server/front/forwardSocket";
import { isForGateway, isL1Url, withoutRpcAlias } from "@/lib/server/http/gatewayLink";
import { respondWithRefusal } from "@/lib/server/http/refusals";
import { originForm } from "@/lib/server/http/serverOptions";
import { SPARED_QUERY } from "./keepFaults";
import { STEP_MS_MAX } from "./startWaits";

export interface EarlyRequests {
  /** The validators and the bridge need the Layer 1 during the start. */
  openL1(): void;
  open(): void;
  /** Resolves when the requests that are still held have been refused. */
  close(): Promise<void>;
}

/** Far more requests than the workers of a test runner send. Their bodies stay unread. */
const LIMITS = { heldMax: 1_024, waitMsMax: STEP_MS_MAX };
const REQUEST_EVENTS = new Set<unknown>(["request", "checkContinue", "upgrade"]);
const STARTING = refuse("gateway-down", "the devnet is still starting", { retryAfterMs: 2_000 });
const ENDED = refuse("gateway-down", "the devnet has ended before it was ready; its log has the reason");

/** Postpones the server's events, so that a request reaches the listeners that are installed during its wait. */
export function holdEarlyRequests(server: Server, { heldMax, waitMsMax } = LIMITS): EarlyRequests {
  const emitter: EventEmitter = server;
  const emit = emitter.emit.bind(server);
  const held = new Map<IncomingMessage, (refusal?: Refusal) => void>();
  let isL1Open = false;
  let hasEnded = false;

  function mustWait(request: IncomingMessage): boolean {
    const url = withoutRpcAlias(request, originForm(request), "any");
    if (isL1Url(url)) return !isL1Open;
    return url === CONTROL_PATH || (isForGateway(url) && !url.endsWith(SPARED_QUERY));
  }

  function hold(request: IncomingMessage, response: unknown, passOn: () => void): void {
    const { socket } = request;
    const giveUp = () => release(STARTING);
    const timer = setTimeout(giveUp, waitMsMax).unref();
    function release(refusal?: Refusal): void {
      held.delete(request);
      clearTimeout(timer);
      if (socket.destroyed) return;
      socket.off("close", giveUp).setTimeout(server.timeout);
      if (refusal === undefined) passOn();
      else if (response instanceof ServerResponse) respondWithRefusal(request, response, refusal);
      else refuseHandshake(socket, refusal);
    }
    // Node removes its own error listener from the socket of a handshake.
    if (!(response instanceof ServerResponse)) socket.on("error", ignore);
    socket.setTimeout(0).once("close", giveUp);
    held.set(request, release);
    if (hasEnded) release(ENDED);
    else if (held.size > heldMax) giveUp();
  }

  // Without a listener, Node would close the connection of a handshake.
  const refuseOthers = ({ socket }: IncomingMessage): void => {
    if (server.listenerCount("upgrade") === 1) socket.destroy();
  };
  server.on("upgrade", refuseOthers);
  emitter.emit = (event, ...args) => {
    if (!REQUEST_EVENTS.has(event) || !mustWait(args[0])) return emit(event, ...args);
    hold(args[0], args[1], () => emit(event, ...args));
    return true;
  };

  return {
    openL1() {
      isL1Open = true;
      for (const [request, release] of held) if (!mustWait(request)) release();
    },
    open() {
      emitter.emit = emit;
      server.off("upgrade", refuseOthers);
      for (const release of held.values()) release();
    },
    close() {
      hasEnded = true;
      for (const release of held.values()) release(ENDED);
      return setImmediate();
    },
  };
}

const ignore = (): void => undefined;
