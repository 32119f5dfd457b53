/** JSON-RPC over WebSocket. A connection counts as a stream, and each message costs as much as a request over HTTP. */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type WebSocket, WebSocketServer } from "ws";
import { overLimit, refused, unavailable } from "@/extras/ethereum/rpc/errors";
import { refuseAll } from "@/extras/ethereum/rpc/jsonRpc";
import { REQUEST_BYTES_MAX } from "@/extras/ethereum/rpc/limits";
import { withFaults } from "@/extras/gateway/devnet/methods";
import { outageRefusal } from "@/extras/gateway/devnet/outages";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { type AppDeps, refusalOfError } from "@/extras/gateway/server/admission";
import { problemReply } from "@/extras/gateway/server/endpoint";
import { clientOf } from "@/extras/gateway/server/limits";
import { mayCauseFaults } from "@/extras/gateway/server/sites";
import { err } from "@/lib/base/result";
import { RPC_COST } from "@/lib/server/http/gatewayLink";
import { waitUpTo } from "@/lib/server/http/openResponses";
import { refuseSocket } from "@/lib/server/http/rawSocket";
import { repeatAfterReading } from "@/lib/server/http/timeouts";
import type { EvmHost } from "./host";
import { type ReachedRpc, reachRpc } from "./rpcRoute";

/** A client that has not answered a ping after this time is disconnected. */
const PING_MS = 20_000;
const PAUSE_MS = 1_000;
/** A client with more unread bytes than this is disconnected. */
const UNREAD_BYTES_MAX = 16 * 1024 * 1024;
/** About what the objects of an open request take. */
const REQUEST_BYTES = 16 * 1024;
/** RFC 6455 §7.4: the service is restarting. */
const RESTARTING = 1012;
/** RFC 6455 §7.4: a violation of policy. */
const NOT_ALLOWED = 1008;

/** For the clients to confirm that their connections close. */
const GOODBYE_MS = 250;

export const STOPPING_REFUSAL = refuse("not-ready", "the gateway is stopping", { retryAfterMs: 1_000 });

/** Of all connections. */
interface Traffic {
  openRequests: number;
  isStopping: boolean;
}

export function createRpcSockets(deps: AppDeps) {
  const traffic: Traffic = { openRequests: 0, isStopping: false };
  const server = new WebSocketServer({ noServer: true, maxPayload: REQUEST_BYTES_MAX });

  async function upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    socket.on("error", () => socket.destroy());
    if (traffic.isStopping) return refuseSocket(socket, problemReply(STOPPING_REFUSAL));
    const reached = await reachRpc(deps, request).catch((error) => err(refusalOfError(deps, error)));
    if (socket.destroyed) return;
    if (!reached.ok) return refuseSocket(socket, problemReply(reached.error));
    const { evm } = reached.value;
    if (!evm.ok) return refuseSocket(socket, problemReply(evm.error));
    const outage = deps.failing?.outages.current();
    if (outage === "refuse") return void socket.destroy();
    if (typeof outage === "number") return refuseSocket(socket, problemReply(outageRefusal(outage)));
    const hasMethods = mayCauseFaults(deps.settings.origins, request);
    const host = deps.failing === undefined ? evm.value : withFaults(deps.failing, evm.value, hasMethods);
    const place = deps.limits.take(request);
    if (!place.ok) return refuseSocket(socket, problemReply(place.error));
    socket.once("close", place.value);
    server.handleUpgrade(request, socket, head, (client) => serve(deps, client, reached.value, host, traffic));
  }

  function close(): void {
    server.close();
    for (const client of server.clients) client.terminate();
  }
  return {
    upgrade,
    close,
    refuseNew(): void {
      traffic.isStopping = true;
    },
    isIdle: () => traffic.openRequests === 0,
    sayGoodbye: () => sayGoodbye(server),
  };
}

/** Tells the clients of a gateway that stops to connect again later. */
export function sayGoodbye({ clients }: WebSocketServer): Promise<void> {
  for (const client of clients) client.close(RESTARTING);
  return waitUpTo(GOODBYE_MS, () => clients.size === 0);
}

function serve(
  { limits }: AppDeps,
  client: WebSocket,
  { caller, access }: ReachedRpc,
  evm: Pick<EvmHost, "connect">,
  traffic: Traffic,
): void {
  const { submissions, responses } = limits.memory;

  /** Unread messages count against the client's memory, over all of its connections. */
  function send(text: string): void {
    if (text === "") return;
    if (access.toRead() !== undefined) return client.close(NOT_ALLOWED, "the table now requires an API key");
    const lease = client.bufferedAmount > UNREAD_BYTES_MAX ? null : responses.tryTake(clientOf(caller), text.length);
    if (lease === null) client.terminate();
    else client.send(text, () => lease.release());
  }
  // A gateway that stops closes the connection itself, after the last response.
  const drop = () => void (traffic.isStopping || client.close(RESTARTING));
  const connection = evm.connect({ send, drop }, clientOf(caller));

  /** A refusal also takes CPU time, so a client over its limit is not read for a while. */
  function charge(): ApiRefusal | undefined {
    const tooMuch = limits.charge(caller, RPC_COST);
    if (tooMuch !== undefined && !client.isPaused) {
      client.pause();
      setTimeout(() => client.resume(), PAUSE_MS).unref();
    }
    return tooMuch;
  }

  async function respond(text: string): Promise<string> {
    if (traffic.isStopping) return refuseAll(text, unavailable(STOPPING_REFUSAL.detail));
    const tooMuch = charge();
    if (tooMuch !== undefined) return refuseAll(text, overLimit(tooMuch.detail));
    const refusal = access.toCall(text);
    if (refusal !== undefined) return refuseAll(text, refused(refusal.detail));
    const lease = submissions.tryTake(clientOf(caller), REQUEST_BYTES + text.length);
    if (lease === null) return refuseAll(text, overLimit("too many open requests; send fewer requests in parallel"));
    return connection.handle(text).finally(() => lease.release());
  }

  let isAlive = true;
  const pinging = repeatAfterReading(PING_MS, () => {
    if (isAlive) client.ping();
    else client.terminate();
    isAlive = false;
  });
  client.on("pong", () => {
    isAlive = true;
  });
  // The library answers each ping, also if the client reads nothing.
  client.on("ping", () => {
    if (charge() !== undefined || client.bufferedAmount > UNREAD_BYTES_MAX) client.terminate();
  });
  client.on("message", (data) => {
    traffic.openRequests++;
    void respond(String(data))
      .then(send)
      .finally(() => traffic.openRequests--);
  });
  // After a protocol error the library closes the connection itself.
  client.on("error", () => undefined);
  client.on("close", () => {
    pinging.stop();
    connection.close();
  });
}
