/** Listens for the gateway's HTTP interface. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo, Server } from "node:net";
import { getRequestListener } from "@hono/node-server";
import { L1_PATH, RPC_PATH, replyToL1, replyToRpc } from "@/extras/gateway/ethereum/rpcRoute";
import { createRpcSockets, STOPPING_REFUSAL } from "@/extras/gateway/ethereum/rpcSockets";
import { refuse } from "@/extras/gateway/problems";
import { deferContinue } from "@/lib/server/http/body";
import { isL1Url, isRpcUrl, rpcTableIn, socketTableIn } from "@/lib/server/http/gatewayLink";
import { trackResponses, waitUpTo } from "@/lib/server/http/openResponses";
import { afterEarlierResponses } from "@/lib/server/http/pipelined";
import { refuseSocket } from "@/lib/server/http/rawSocket";
import { originOfAddress } from "@/lib/server/http/reach";
import { respondToClientError, respondWithRefusal, validateHost } from "@/lib/server/http/refusals";
import { FRONT_OPTIONS, STUCK_MS } from "@/lib/server/http/serverOptions";
import { watchClients } from "@/lib/server/http/timeouts";
import type { AppDeps } from "./admission";
import { createApp } from "./app";
import { type Borrower, createBorrower } from "./borrower";
import { BASE_PATH, problemReply } from "./endpoint";
import { createGatewayHostCheck } from "./hostCheck";
import { createReadSockets } from "./readSockets";
import { targetOf } from "./submitRoutes";
import { type DirectRoute, replyToSubmit, serveDirectly } from "./submitting";

export interface GatewayServer extends Pick<Borrower, "borrow"> {
  /** Of its interface. */
  readonly url: string;
  /** The one that it listens on. */
  readonly port: number;
  /** From now on, every new request is told to retry, and its connection is closed. */
  refuseNew(): void;
  /** Whether all requests are answered, except for streams. */
  isIdle(): boolean;
  /** Gives the open responses a moment to end, and then closes. */
  finish(): Promise<void>;
  /** Cuts all connections. */
  close(): void;
}

/** A batch over a slow line: 4 MiB at a megabit a second take half a minute. */
const REQUEST_MS = 60_000;

/** A closed table still takes a last look at its archive (finality.ts). Only a client that stalls needs this long. */
const FINISH_MS = 2_500;
const STOPPING: DirectRoute = { path: "/*", reply: async () => problemReply(STOPPING_REFUSAL) };

/** The web server's streams and long polls, which a lent connection may carry, end only after the gateway. */
const isOwn = (url: string): boolean => !/^\/api\/(events|remotes)\b/.test(url);

/** @throws where it cannot listen */
export async function listen(deps: AppDeps): Promise<GatewayServer> {
  const app = createApp(deps);
  const route = getRequestListener(app.fetch, {
    // `Request` and `Response` of the process stay Node's own: the observers use them.
    overrideGlobalObjects: false,
    // It closes a connection that its response has declared open; `discardUnread` does the job instead.
    autoCleanupIncoming: false,
  });
  let isStopping = false;
  function respond(request: IncomingMessage, response: ServerResponse): void {
    if (passesBack(request, response)) return;
    const badHost = validateHost(request) ?? foreignHost(request);
    if (badHost !== undefined) return respondWithRefusal(request, response, badHost);
    deps.failing?.outages.identify(request);
    // The Ethereum chains read the practice Layer 1 until they close.
    const isRefused = isStopping && !isL1Url(request.url ?? "");
    const direct = isRefused ? STOPPING : withOutage(deps, request, response, directRouteOf(request));
    if (direct === null) return void route(request, response);
    inTurn(() => {
      serveDirectly(deps, direct, request, response).catch((error: Error) => {
        deps.report(error);
        response.destroy();
      });
    });
  }
  const server = createServer({ ...FRONT_OPTIONS, requestTimeout: REQUEST_MS }, (request, response) =>
    afterEarlierResponses(request, response, () => respond(request, response)),
  );
  const { borrow, passesBack, passesHandshakeBack } = createBorrower(server);
  const responses = trackResponses(server);
  const sockets = createRpcSockets(deps);
  const readSockets = createReadSockets(deps, app);
  const areSocketsIdle = () => sockets.isIdle() && readSockets.isIdle();
  const foreignHost = createGatewayHostCheck(server, deps.settings);
  server.on("upgrade", (request, socket, head) => {
    if (passesHandshakeBack(request, socket, head)) return;
    const badHost = foreignHost(request);
    const taker = socketTableIn(request.url ?? "") === undefined ? sockets : readSockets;
    if (badHost === undefined) return void taker.upgrade(request, socket, head);
    socket.on("error", () => socket.destroy());
    refuseSocket(socket, problemReply(refuse("foreign-origin", badHost.detail)));
  });
  watchClients(server, respondToClientError, STUCK_MS, deps.failing !== undefined);
  const inTurn = afterAccepting(server);
  deferContinue(server);
  server.listen(deps.settings.port, deps.settings.host);
  await once(server, "listening");
  const { address, port } = server.address() as AddressInfo;
  function close(): void {
    server.close();
    server.closeAllConnections();
    sockets.close();
    readSockets.close();
  }
  return {
    port,
    borrow,
    url: `${originOfAddress(address, port)}${BASE_PATH}`,
    refuseNew() {
      isStopping = true;
      responses.endKeepAlive();
      sockets.refuseNew();
      readSockets.refuseNew();
      // A devnet's hanging requests would never be answered.
      if (deps.failing?.outages.current() === "hang") deps.failing.outages.set("refuse");
    },
    isIdle: () => areSocketsIdle() && responses.areSent((url) => isOwn(url) && !url.includes("/stream/")),
    async finish() {
      await waitUpTo(FINISH_MS, () => areSocketsIdle() && !readSockets.hasStreams() && responses.areSent(isOwn));
      await Promise.all([sockets.sayGoodbye(), readSockets.sayGoodbye()]);
      close();
    },
    close,
  };
}

/**
 * A devnet's outage spares the Layer 1, and CORS preflights, without which a page could not see the outage's status. For
 * JSON-RPC it depends on the method (rpcRoute.ts).
 */
function withOutage(
  { failing }: AppDeps,
  request: IncomingMessage,
  response: ServerResponse,
  direct: DirectRoute | null,
): DirectRoute | null {
  if (failing === undefined || request.method === "OPTIONS" || isRpcUrl(request.url ?? "")) return direct;
  const { strike } = failing.outages;
  if (direct === null) {
    const refusal = strike(request, response);
    return refusal && { path: "/*", reply: () => refusal.then(problemReply) };
  }
  return {
    path: direct.path,
    reply(deps, exchange) {
      const perform = () => direct.reply(deps, exchange);
      return strike(request, response, perform)?.then(problemReply) ?? perform();
    },
  };
}

function directRouteOf({ method, url = "", headers }: IncomingMessage): DirectRoute | null {
  if (method !== "POST") return null;
  if (rpcTableIn(url) !== null) return { path: RPC_PATH, reply: replyToRpc };
  if (isL1Url(url)) return { path: L1_PATH, reply: replyToL1 };
  const target = targetOf(url, headers.host);
  return target && { path: target.route.path, reply: (deps, exchange) => replyToSubmit(deps, exchange, target) };
}

// Gives new connections priority over submissions. Node accepts one connection in each turn of its event loop, and the
// turns of a busy gateway are long. A client that opens a connection for every unanswered request would see some of its
// requests wait for seconds in the listen queue, while later ones pass on connections that are already open.

/** Submissions wait at most this long, however many connections keep arriving. */
const HOLD_MS_MAX = 100;

/** Returns a function that calls `run` at once, or, while connections are being accepted, afterwards and in order. */
export function afterAccepting(server: Server): (run: () => void) => void {
  let held: (() => void)[] | null = null;
  let hasAccepted = false;

  function endTurn(untilMs: number): void {
    const mayHaveMore = hasAccepted;
    hasAccepted = false;
    if (mayHaveMore && performance.now() < untilMs) return void setImmediate(endTurn, untilMs);
    const due = held ?? [];
    held = null;
    for (const run of due) run();
  }

  server.on("connection", () => {
    hasAccepted = true;
    if (held !== null) return;
    held = [];
    setImmediate(endTurn, performance.now() + HOLD_MS_MAX);
  });
  return (run) => (held === null ? run() : void held.push(run));
}
