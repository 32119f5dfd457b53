/** Test support: a test gateway on a real socket, with the web server's real front before it. */
import { createServer } from "node:http";
import { connect, type Socket } from "node:net";
import { createLimits } from "@/extras/gateway/server/limits";
import { createMemory, MEMORY_LIMITS, type Memory } from "@/extras/gateway/server/memory";
import { listen } from "@/extras/gateway/server/server";
import { holderOf } from "@/extras/gateway/settings";
import { listenLocally } from "@/lib/network/testing/loopback";
import { serveApi } from "@/lib/server/front/api";
import { createFront } from "@/lib/server/front/front";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { createRoutes } from "@/lib/server/routes";
import { startServer } from "@/lib/server/testing/serverFixtures";
import type { TestGateway } from "./testGateway";

export const WAYS = ["gateway", "web server"] as const;

export interface Served {
  /** On loopback. Both ways take the client's address from X-Forwarded-For. */
  readonly ports: Readonly<Record<(typeof WAYS)[number], number>>;
  readonly memory: Memory;
  openStreams(): number;
  close(): void;
}

export async function serveOverSockets({ deps }: TestGateway, memoryLimits = MEMORY_LIMITS): Promise<Served> {
  const pass = "a-pass-of-this-test";
  const settings = { ...deps.settings, port: 0, frontPass: pass, trustsProxy: true };
  const limits = createLimits(settings, () => performance.now(), createMemory(memoryLimits));
  const gateway = await listen({ ...deps, settings, limits });
  const { hub } = startServer();
  hub.gateway = {
    place: { host: "127.0.0.1", port: gateway.port, pass },
    knows: (credential) => holderOf(settings, credential) !== null,
    serve: async () => undefined,
  };
  const web = createServer(FRONT_OPTIONS);
  const routes = createRoutes(() => hub);
  const receive = createFront(web, { hub, trustsProxy: true })((request, response) =>
    serveApi(routes, request, response),
  );
  web.on("request", (request, response) => void receive(request, response));
  const port = await listenLocally(web);
  return {
    ports: { gateway: gateway.port, "web server": port },
    memory: limits.memory,
    openStreams: () => limits.open,
    close() {
      web.closeAllConnections();
      web.close();
      gateway.close();
    },
  };
}

/** The head of a request below `/api/v1`. @param line such as `GET /health` */
export const headOf = (
  line: string,
  headers: Readonly<Record<string, string | number>> = {},
  version = "1.1",
): string =>
  [
    `${line.replace(" ", " /api/v1")} HTTP/${version}`,
    ...Object.entries({ host: "table.example", ...headers }).map(([name, value]) => `${name}: ${value}`),
    "\r\n",
  ].join("\r\n");

/** Sends bytes on a new connection, which reads nothing until the caller does. */
export function sendRaw(port: number, bytes: string): Socket {
  const socket = connect(port, "127.0.0.1").on("error", () => undefined);
  socket.write(bytes);
  return socket;
}
