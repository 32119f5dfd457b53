/** Test support: the real signaling routes on a port, without pages, for validators and gateways that run as processes. */
import { once } from "node:events";
import { createServer } from "node:http";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import type { ReadableStream } from "node:stream/web";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { readIceServers } from "@/lib/network/signaling/ice";
import { GENESIS_HEADER } from "@/lib/network/signaling/presence";
import { freePorts } from "@/lib/network/testing/freePorts";
import { createHub } from "@/lib/server/hub";
import { createRoutes } from "@/lib/server/routes";
import { type ApiClient, clientOf } from "@/lib/server/testing/serverFixtures";

export interface SignalingServer extends Pick<ApiClient, "room" | "join"> {
  readonly url: string;
  stop(): void;
}

/** @param authorization if given, every request without this header is refused, as by a proxy with a password */
export async function serveSignaling(authorization?: string): Promise<SignalingServer> {
  const hub = createHub({
    now: () => performance.now(),
    dateMs: () => Date.now(),
    random: (bytes) => crypto.getRandomValues(new Uint8Array(bytes)),
    checks: createSignalChecks(crypto.subtle),
    iceServers: readIceServers("[]"),
  });
  const routes = createRoutes(() => hub);
  const server = createServer(async (request, response) => {
    if (request.headers.authorization !== authorization) return void response.writeHead(401).end("<h1>401</h1>");
    const url = new URL(request.url ?? "", "http://table.example");
    const gone = new AbortController();
    response.once("close", () => gone.abort());
    const method = request.method === "POST" ? "POST" : "GET";
    const headers = { [GENESIS_HEADER]: String(request.headers[GENESIS_HEADER] ?? "") };
    const init = {
      method,
      headers,
      signal: gone.signal,
      body: method === "POST" ? await text(request).catch(() => "") : null,
    };
    const reply = await routes(new Request(url, init));
    response.writeHead(reply.status, Object.fromEntries(reply.headers));
    // A client leaves a stream in the middle.
    await pipeline(Readable.fromWeb(reply.body as ReadableStream), response).catch(() => undefined);
  });
  // Validators keep calling this port after `stop`, so the server of another test must not get it.
  const [port] = await freePorts(1);
  await once(server.listen(port, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${port}`,
    room: clientOf(routes).room,
    join: clientOf(routes).join,
    stop() {
      server.close();
      server.closeAllConnections();
    },
  };
}
