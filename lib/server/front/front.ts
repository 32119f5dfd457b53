/**
 * The front of the HTTP server: it sees every request before Next does. It limits connections (sockets.ts), checks and
 * rate-limits requests (gate.ts), and sends refusals itself. If an address is refused too often, its responses are
 * delayed, which slows down a flood (responseDelay.ts).
 * The front serves static files (files.ts) and keep-alives (alive.ts) itself, and proxies gateway requests
 * (forward.ts) until it lends their connection to the gateway (lender.ts). Pages wait in one queue, and the remaining
 * requests in another. Both queues are fair between addresses (lanes.ts).
 */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { err } from "@/lib/base/result";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { relayRoomIn } from "@/lib/network/signaling/relayPacket";
import { REFUSAL_BUCKET } from "@/lib/server/costs";
import { deferContinue, hasBody, validateEncoding, withBody } from "@/lib/server/http/body";
import { type Buckets, createBuckets } from "@/lib/server/http/buckets";
import { credentialOf } from "@/lib/server/http/credential";
import {
  addressKey,
  CHARGED_HEADER,
  clientAddress,
  nearestOf,
  receiptOf,
  UNKNOWN_CLIENT,
} from "@/lib/server/http/exchange";
import { CLIENT_HEADER, isForGateway, withoutRpcAlias } from "@/lib/server/http/gatewayLink";
import { FORWARDED } from "@/lib/server/http/lending";
import { createHostCheck, DECLARE_PROXY } from "@/lib/server/http/local";
import { SECURITY_HEADERS } from "@/lib/server/http/policy";
import {
  respondToClientError,
  respondToExpectation,
  respondTooBusy,
  respondWithRefusal,
  validateHost,
} from "@/lib/server/http/refusals";
import { isHotReloadUrl, originForm, STUCK_MS } from "@/lib/server/http/serverOptions";
import { watchClients } from "@/lib/server/http/timeouts";
import type { Hub } from "@/lib/server/hub";
import { createRelay, type Relay, type RelaySettings } from "@/lib/server/relay/relay";
import { respondToAlive } from "@/lib/server/rooms/alive";
import { ROUTES } from "@/lib/server/routes";
import { isForApi } from "./api";
import { allowOtherSites, respondToPreflight } from "./cors";
import type { ServeFile } from "./files";
import { handOn } from "./forward";
import { forwardSocket, type Handshake, refuseHandshake } from "./forwardSocket";
import { createGate, type Gate } from "./gate";
import { createLanes, type Lanes } from "./lanes";
import { lendWhenBusy } from "./lender";
import { kindOf, MISSING_ICON } from "./paths";
import { createResponseDelay, type ResponseDelay } from "./responseDelay";
import { boundSockets } from "./sockets";
import { createTransfers, isMomentRead, type Transfers } from "./transfers";

export interface FrontDeps {
  readonly hub: Hub;
  /** Whether a proxy in front of this server sets X-Forwarded-For to the client's address. */
  readonly trustsProxy: boolean;
  /** The Strict-Transport-Security header for HTTPS responses; null to send none. */
  readonly hsts?: string | null;
  /** Serves static files. If absent, Next serves them. */
  readonly serveFile?: ServeFile;
  /** Takes the WebSockets of Next's hot reloading. Only the development server has it. */
  readonly hotReload?: ((request: IncomingMessage, socket: Duplex, head: Buffer) => void) | undefined;
  /** The table whose JSON-RPC endpoint is also served at `/rpc`. */
  readonly rpcTable?: string | undefined;
  /** Default: on, with the usual limits. */
  readonly relaying?: RelaySettings;
  readonly socketsPerAddressMax?: number;
  /** If a response makes no progress for this long, its connection is closed. */
  readonly stuckMs?: number;
  /** Whether a request may wait longer than that for the first byte of its response. */
  readonly hasLongTimeouts?: boolean;
  /** Whether only loopback keeps strangers from controlling the server, which must then refuse other host names. */
  readonly isPrivate?: boolean;
  /** What the server was told to listen on. A private server accepts it as Host. */
  readonly hostname?: string;
}

/** The routes run on one thread, so more requests at once would only wait for each other. */
const LANES = { atOnce: 2, perLaneAtOnce: 1, perLaneMax: 512, waitingMax: 2_048 };
/**
 * With rooms in a database, requests spend most of their time waiting for it, so more can run concurrently. The limit
 * per address stays low, so that other addresses get their turn.
 */
const SHARED_LANES = { ...LANES, atOnce: 64, perLaneAtOnce: 8 };
/**
 * Rendering a page takes 10 to 20 ms of the thread, in many small steps. Two pages at once would take turns, and both
 * would be as late as the second.
 */
const PAGE_LANES = { ...LANES, atOnce: 1 };
/** A request occupies its queue slot until Next writes the response headers, but at most for this long. */
const PLACE_MAX_MS = 1_000;
/**
 * Responses to rate-limited requests are delayed by at least a second, and an address gets at most 200 of them a
 * second. An address that uses all of its allowed connections therefore waits ten seconds for each response.
 */
const HOLD = { leastMs: 1_000, apartMs: 5 };

export type Handle = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

interface Front extends FrontDeps {
  readonly gate: Gate;
  readonly relay: Relay;
  readonly lanes: Lanes;
  readonly pageLanes: Lanes;
  readonly responseDelay: ResponseDelay;
  /** Counts malformed requests per address. */
  readonly refusals: Buckets;
  readonly transfers: Transfers;
  /** Connections that are waiting for a delayed response. */
  readonly waiting: WeakSet<Duplex>;
  readonly server: Server;
  readonly foreignHost: (request: IncomingMessage) => Refusal | undefined;
  readonly onUpgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
}

/** Installs the front on `server`. @returns a function that wraps Next's request handler */
export function createFront(server: Server, deps: FrontDeps): (handle: Handle) => Handle {
  const refusals = createBuckets(REFUSAL_BUCKET);
  const front: Front = {
    ...deps,
    gate: createGate(deps.hub, refusals),
    relay: createRelay(deps.hub, deps.relaying ?? { isOn: true }),
    lanes: createLanes(deps.hub.rooms.isShared ? SHARED_LANES : LANES),
    pageLanes: createLanes(PAGE_LANES),
    responseDelay: createResponseDelay(HOLD),
    refusals,
    transfers: createTransfers(),
    waiting: new WeakSet(),
    server,
    foreignHost:
      deps.isPrivate && !deps.trustsProxy ? createHostCheck(server, DECLARE_PROXY, deps.hostname) : () => undefined,
    onUpgrade: (request, socket, head) => void upgrade(front, { request, socket, head }),
  };
  deps.hub.relay = front.relay;
  // Behind a proxy all connections come from the proxy's address.
  if (!deps.trustsProxy) boundSockets(server, deps.socketsPerAddressMax);
  watchClients(
    server,
    (error, socket) => onClientError(front, error, socket),
    deps.stuckMs ?? STUCK_MS,
    deps.hasLongTimeouts,
  );
  server.on("checkExpectation", respondToExpectation);
  deferContinue(server);
  server.on("upgrade", front.onUpgrade);
  return (handle) => (request, response) => receive(front, handle, request, response);
}

async function receive(front: Front, handle: Handle, request: IncomingMessage, response: ServerResponse) {
  const badHost = front.foreignHost(request);
  if (badHost !== undefined) return respondWithRefusal(request, response, badHost);
  lendWhenBusy(front.hub.gateway, request, response, front.rpcTable);
  const address = identifyClient(front, request);
  request.url = withoutRpcAlias(request, originForm(request), front.rpcTable);
  const { url, headers } = request;
  // Browsers ignore this header over plain http (RFC 6797 §8.1), and https always comes through a proxy.
  if (front.hsts && headers["x-forwarded-proto"] === "https")
    response.setHeader("strict-transport-security", front.hsts);
  const isForPrograms = isForGateway(url);
  const isPreflight = allowOtherSites(request, response) && request.method === "OPTIONS";
  // The gateway checks bodies itself, and adds CORS headers to its refusals.
  const error = validateHost(request) ?? (isForPrograms || !hasBody(request) ? undefined : validateEncoding(headers));
  // A request with a valid API key is rate-limited by the gateway, which allows more per key than per address.
  if (error === undefined && isForPrograms && front.hub.gateway?.knows(credentialOf(request)))
    return toGateway(front.hub, address, request, response);
  // The gateway also enforces its own limits on body size.
  const contentLength = isForPrograms ? undefined : headers["content-length"];
  const paid = error === undefined ? front.gate({ url, address, contentLength }) : err(error);
  if (!paid.ok) return turnAway(front, request, response, paid.error);
  if (isForPrograms) return toGateway(front.hub, address, request, response);
  if (isPreflight) return respondToPreflight(response);
  // The fault is a proxy's, so it does not count against the address, which would then get no pages.
  if (relayRoomIn(url) !== null) return respondWithRefusal(request, response, front.relay.noUpgrade());
  if (front.serveFile?.(request, response)) return;
  if (!isForApi(url) && !admitPageRequest(request, response)) return;
  headers[CHARGED_HEADER] = receiptOf(front.hub.pass, paid.value);
  const body = hasBody(request) ? await front.transfers.receive(address, request, response) : NOTHING;
  if (body === null || response.destroyed) return;
  if (isMomentRead(request) && !(await front.transfers.reserveMoment(address, request, response))) return;
  // Keep-alives skip the queue. Otherwise a burst of new arrivals could make idle members time out.
  if (url === ROUTES.alive.path && request.method === "POST")
    return void respondToAlive(front.hub, address, { request, body }, response).catch(() => response.destroy());
  const whole = body === NOTHING ? request : withBody(request, body);
  const isPage = kindOf(url.split("?", 1)[0] ?? "").kind === "page";
  const entered = (isPage ? front.pageLanes : front.lanes).enter(address, (done) => {
    // The client may have disconnected meanwhile.
    if (response.destroyed) return done();
    response.once("close", done);
    const timeout = setTimeout(done, PLACE_MAX_MS);
    onHead(response, () => {
      clearTimeout(timeout);
      // In the next turn of the event loop, so that other connections are read between two requests of one address.
      setImmediate(done);
    });
    // An exception in Next must not end the process; it closes this connection.
    handle(whole, response).catch(() => response.destroy());
    keepUpgrades(front);
  });
  if (!entered) respondTooBusy(request, response);
}

async function toGateway({ gateway }: Hub, address: string, request: IncomingMessage, response: ServerResponse) {
  await gateway?.start?.();
  if (response.destroyed) return;
  handOn(gateway, address, request, response);
}

/**
 * Strips untrusted values from the forwarding headers, so that Next does not see them either. The public host and scheme
 * need no trust, because a client that forges them changes only its own response, as it can with Host.
 * @returns the rate-limit key of the client's address
 */
function identifyClient({ trustsProxy, hub }: Front, request: IncomingMessage): string {
  const { headers, socket } = request;
  const isProxied = FORWARDED.some((name) => headers[name] !== undefined);
  for (const name of FORWARDED) {
    const isKept = trustsProxy || name === "x-forwarded-host" || name === "x-forwarded-proto";
    const value = isKept ? nearestOf(String(headers[name] ?? "")) : undefined;
    if (value === undefined) delete headers[name];
    else headers[name] = value;
  }
  if (isProxied && headers["x-forwarded-for"] === undefined) headers.forwarded = UNKNOWN_CLIENT;
  headers["x-forwarded-for"] = clientAddress({ headers, socket }, trustsProxy, hub.gateway?.place?.pass);
  delete headers[CLIENT_HEADER];
  return addressOf({ headers });
}

const addressOf = ({ headers }: Pick<IncomingMessage, "headers">): string =>
  addressKey(String(headers["x-forwarded-for"] ?? ""));

function turnAway(front: Front, request: IncomingMessage, response: ServerResponse, refusal: Refusal): void {
  const address = addressOf(request);
  const isLate = refusal.code === "rate-limited" || !mayErr(front, address);
  serveInTurn(front, { address, socket: request.socket, isLate }, () => respondWithRefusal(request, response, refusal));
}

/** Responds to data that is not a valid request. Behind a proxy, the sender is the proxy, so no client is charged. */
function onClientError(front: Front, error: NodeJS.ErrnoException, socket: Socket): void {
  const address = addressKey(socket.remoteAddress ?? "");
  // Only the parser's errors count. Browsers reset connections, and slow networks cause timeouts.
  const isMalformed = error.code?.startsWith("HPE_") === true;
  const isLate = isMalformed && !front.trustsProxy && !mayErr(front, address);
  serveInTurn(front, { address, socket, isLate }, () => respondToClientError(error, socket));
}

/** Counts a malformed request, even beyond the limit, so that the address stays in debt while it floods. */
function mayErr({ refusals, hub }: Front, address: string): boolean {
  refusals.owe(address, 1, hub.now());
  return refusals.take(address, 0, hub.now()) === 0;
}

interface PendingResponse {
  readonly address: string;
  readonly socket: Duplex;
  readonly isLate: boolean;
}

/**
 * Responds immediately, or after a delay if `isLate`. A client that sends another request during the delay is
 * disconnected, because no legitimate client needs to do that.
 */
function serveInTurn(
  { waiting, responseDelay }: Front,
  { address, socket, isLate }: PendingResponse,
  respond: () => void,
): void {
  if (waiting.has(socket)) return void socket.destroy();
  if (!isLate) return respond();
  waiting.add(socket);
  // Further requests stay in the sender's buffers meanwhile.
  socket.pause();
  responseDelay.hold(address, () => {
    waiting.delete(socket);
    if (socket.destroyed) return;
    socket.resume();
    respond();
  });
}

/** Stands for the body of a request without one. */
const NOTHING = new Uint8Array();

/** Calls `run` before the response headers are written. Node calls `writeHead` itself if the handler does not. */
function onHead(response: ServerResponse, run: () => void): void {
  const writeHead = response.writeHead.bind(response);
  response.writeHead = ((...args: Parameters<typeof writeHead>) => {
    run();
    return writeHead(...args);
  }) as typeof response.writeHead;
}

/** The only upgrades are WebSockets: to the relay, to the gateway, and for hot reloading. */
async function upgrade(front: Front, handshake: Handshake): Promise<void> {
  const { request, socket } = handshake;
  const { gateway } = front.hub;
  socket.on("error", () => socket.destroy());
  const badHost = front.foreignHost(request);
  if (badHost !== undefined) return refuseHandshake(socket, badHost);
  const address = identifyClient(front, request);
  request.url = withoutRpcAlias(request, originForm(request), front.rpcTable);
  if (front.hotReload && isHotReloadUrl(request.url)) return front.hotReload(request, socket, handshake.head);
  const isForRelay = relayRoomIn(request.url) !== null;
  if (!isForRelay && !isForGateway(request.url))
    return refuseHandshake(socket, refuse("unknown-endpoint", "only a devnet serves /rpc"));
  const paid = front.gate({ url: request.url, address, contentLength: undefined });
  if (!paid.ok) return refuseHandshake(socket, paid.error);
  if (isForRelay) return front.relay.upgrade(handshake, address);
  await gateway?.start?.();
  forwardSocket(gateway?.place ?? null, address, handshake);
}

/** Next adds an `upgrade` listener on its first request. This removes it, because the front routes every upgrade. */
function keepUpgrades({ server, onUpgrade }: Front): void {
  if (server.listenerCount("upgrade") === 1) return;
  server.removeAllListeners("upgrade");
  server.on("upgrade", onUpgrade);
}

// Pages and files allow only GET and HEAD. Next would render a page for any method, and respond with 500 for a file.

/** Next responds with 500 where these headers call for 412 or 416. Its files are small, so the whole file is sent. */
const IGNORED = ["range", "if-range", "if-match", "if-unmodified-since"];

/** Returns true if a request for a page or file may proceed to Next. Otherwise this function has responded. */
function admitPageRequest(request: IncomingMessage, response: ServerResponse): boolean {
  const { method, url = "", headers } = request;
  for (const name of IGNORED) delete headers[name];
  // Next would render a whole page for each of these.
  if (MISSING_ICON.test(url.split("?", 1)[0] ?? "")) {
    response.writeHead(404, { ...SECURITY_HEADERS, "content-length": 0 }).end();
    return false;
  }
  if (method === "GET" || method === "HEAD") return true;
  response.setHeader("allow", "GET, HEAD, OPTIONS");
  if (method === "OPTIONS") response.writeHead(204, SECURITY_HEADERS).end();
  else respondWithRefusal(request, response, refuse("method-not-allowed", `got ${method}, want GET or HEAD`));
  return false;
}
