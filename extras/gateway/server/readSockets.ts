/**
 * A table's socket: a WebSocket that carries a browser's streams and held requests, which would otherwise use up its six
 * connections. Each request passes the router like one over HTTP, so the same limits, keys and refusals apply.
 */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type OpenAPIHono, z } from "@hono/zod-openapi";
import { type WebSocket, WebSocketServer } from "ws";
import { outageRefusal } from "@/extras/gateway/devnet/outages";
import { STOPPING_REFUSAL, sayGoodbye } from "@/extras/gateway/ethereum/rpcSockets";
import { END, encodePiece } from "@/lib/base/socketReads";
import { KEY_HEADER } from "@/lib/server/http/credential";
import { socketTableIn } from "@/lib/server/http/gatewayLink";
import { refuseSocket } from "@/lib/server/http/rawSocket";
import { STUCK_MS } from "@/lib/server/http/serverOptions";
import { type AppDeps, admit } from "./admission";
import { problem, problemReply } from "./endpoint";
import type { SocketRequest } from "./limits";

const readSchema = z.strictObject({
  id: z.uint32(),
  path: z
    .string()
    .regex(/^(stream\/blocks|transactions\/\w+)(\?[\w=&]*)?$/)
    .optional(),
  key: z.string().optional(),
});

const MESSAGE_BYTES_MAX = 4_096;
/** A refusal is open until its client has read it. The SDK has at most 128 held requests, beside its streams. */
const REQUESTS_MAX = 512;
/** A socket without requests is closed after this time. */
const IDLE_MS = 30_000;
/** A client over its rate limit is not read for this long, because a refusal also takes CPU time. */
const PAUSE_MS = 1_000;
/** Streams wait for their reader, so only a client that sends requests and reads nothing gets this far. */
const UNREAD_BYTES_MAX = 16 * 1024 * 1024;
/** RFC 6455 §7.4. */
const [NORMAL, NOT_ALLOWED] = [1000, 1008];
const NO_BYTES = new Uint8Array();

interface Service {
  readonly deps: AppDeps;
  readonly app: OpenAPIHono;
  /** The open requests of all sockets. */
  readonly open: Record<"held" | "streams", number>;
  isStopping: boolean;
}

export function createReadSockets(deps: AppDeps, app: OpenAPIHono) {
  const service: Service = { deps, app, open: { held: 0, streams: 0 }, isStopping: false };
  const server = new WebSocketServer({ noServer: true, maxPayload: MESSAGE_BYTES_MAX });
  function dropAll(): void {
    for (const client of server.clients) client.terminate();
  }
  // A devnet's outage cuts open requests.
  const unlisten = deps.failing?.outages.onChange(dropAll);
  return {
    upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
      socket.on("error", () => socket.destroy());
      if (service.isStopping) return refuseSocket(socket, problemReply(STOPPING_REFUSAL));
      const caller = admit(deps, request);
      if (!caller.ok) return refuseSocket(socket, problemReply(caller.error));
      server.handleUpgrade(request, socket, head, (client) => serve(service, client, request));
    },
    refuseNew(): void {
      service.isStopping = true;
    },
    isIdle: () => service.open.held === 0,
    hasStreams: () => service.open.streams > 0,
    sayGoodbye: () => sayGoodbye(server),
    close(): void {
      unlisten?.();
      server.close();
      dropAll();
    },
  };
}

function serve(service: Service, client: WebSocket, handshake: IncomingMessage): void {
  const { deps } = service;
  const open = new Map<number, AbortController>();
  const idle = setTimeout(() => (open.size === 0 ? client.close(NORMAL) : idle.refresh()), IDLE_MS).unref();
  const base = socketTableIn(handshake.url ?? "");

  /** Resolves when the piece has left the process, so that a response is computed at its reader's pace. */
  const send = (id: number, status: number, bytes: Uint8Array = NO_BYTES) =>
    new Promise<void>((resolve) => {
      if (client.bufferedAmount > UNREAD_BYTES_MAX) client.terminate();
      const stuck = setTimeout(() => client.terminate(), STUCK_MS);
      client.send(encodePiece({ id, status, bytes }), () => resolve(clearTimeout(stuck)));
    });

  async function respond(id: number, path: string, key: string | undefined, signal: AbortSignal): Promise<void> {
    const headers = { ...handshake.headers, ...(key !== undefined && { [KEY_HEADER]: key }) };
    const head = { method: "GET", url: `${base}${path}`, headers, socket: handshake.socket };
    const response = await responseTo(service, { head, disconnect: () => client.terminate() }, signal);
    if (response === null) return send(id, END);
    const { status, body } = response;
    if ([401, 403, 429].includes(status) && !client.isPaused) {
      client.pause();
      setTimeout(() => client.resume(), PAUSE_MS).unref();
    }
    // The client learns that its stream is open before the first event.
    if (isStream(path)) void send(id, status);
    for await (const bytes of body ?? []) {
      if (signal.aborted) return;
      await send(id, status, bytes);
    }
    await send(id, END);
  }

  client.on("message", (data) => {
    if (client.readyState !== client.OPEN) return;
    const read = readIn(String(data));
    if (read === undefined || (read.path !== undefined && open.has(read.id)))
      return client.close(NOT_ALLOWED, "want a request with a new id, or a cancellation");
    const { id, path, key } = read;
    if (path === undefined) return open.get(id)?.abort();
    if (open.size === REQUESTS_MAX) return client.close(NOT_ALLOWED, `want at most ${REQUESTS_MAX} open requests`);
    const ended = new AbortController();
    const kind = isStream(path) ? "streams" : "held";
    open.set(id, ended);
    service.open[kind]++;
    void respond(id, path, key, ended.signal)
      .catch((error: Error) => {
        deps.report(error);
        client.terminate();
      })
      .finally(() => {
        open.delete(id);
        service.open[kind]--;
        if (client.readyState === client.OPEN) idle.refresh();
      });
  });
  // The library answers each ping, also if the client reads nothing.
  client.on("ping", () => {
    if (client.bufferedAmount > UNREAD_BYTES_MAX) client.terminate();
  });
  // After a protocol error the library closes the connection itself.
  client.on("error", () => undefined);
  client.on("close", () => {
    clearTimeout(idle);
    for (const ended of open.values()) ended.abort();
  });
}

const isStream = (path: string): boolean => path.startsWith("stream/");

function readIn(text: string): z.output<typeof readSchema> | undefined {
  try {
    return readSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

/** Null if a devnet's outage drops the request. */
async function responseTo(
  { deps, app, isStopping }: Service,
  request: SocketRequest,
  signal: AbortSignal,
): Promise<Response | null> {
  if (isStopping) return problem(STOPPING_REFUSAL);
  const outage = deps.failing?.outages.current();
  if (typeof outage === "number") return problem(outageRefusal(outage));
  if (outage === "hang") await new Promise((resolve) => signal.addEventListener("abort", resolve));
  if (outage !== undefined) return null;
  return app.fetch(new Request(`http://gateway${request.head.url}`, { signal }), { socketRequest: request });
}
