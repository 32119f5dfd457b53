/** Answers on the gateway's port while the archive cannot be opened, so that a full disk does not fail the liveness check. */
import { createServer, type Server } from "node:http";
import { diskState } from "@/extras/gateway/disk";
import { databaseRefusal } from "@/extras/gateway/responses";
import type { Settings } from "@/extras/gateway/settings";
import { type DatabaseStatus, databaseMetrics, healthOf } from "@/extras/postgres/client/health";
import { VERSION } from "@/lib/base/version";
import { withDisk } from "@/lib/server/http/diskHealth";
import { respondWithRefusal } from "@/lib/server/http/refusals";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { BASE_PATH, jsonReply, problemReply, type Reply, UNCACHED } from "./endpoint";
import { createGatewayHostCheck } from "./hostCheck";

export interface Standby {
  /** Does nothing if it has started already. */
  start(status: DatabaseStatus): void;
  /** Resolves when the port is free. */
  stop(): Promise<void>;
}

export function createStandby(settings: Settings, folder: string): Standby {
  let server: Server | undefined;
  return {
    start(status) {
      if (server !== undefined) return;
      server = createServer(FRONT_OPTIONS, (request, response) => {
        const badHost = foreignHost(request);
        if (badHost !== undefined) return respondWithRefusal(request, response, badHost);
        const reply = replyTo(request.url?.split("?")[0], status, folder);
        response.writeHead(reply.status, { ...reply.headers, connection: "close" }).end(reply.text);
      });
      const foreignHost = createGatewayHostCheck(server, settings);
      // The real server reports a port that cannot be used.
      server.on("error", () => undefined).listen(settings.port, settings.host);
    },
    stop: () => new Promise((done) => (server ? server.close(() => done()).closeAllConnections() : done())),
  };
}

function replyTo(path: string | undefined, status: DatabaseStatus, folder: string): Reply {
  if (path === `${BASE_PATH}/health`)
    return jsonReply({ ...withDisk(healthOf(status), diskState(folder)), version: VERSION, tables: 0 });
  if (path === "/metrics")
    return { status: 200, headers: { "content-type": "text/plain", ...UNCACHED }, text: databaseMetrics(status) };
  return problemReply(databaseRefusal(status.state === "ok" ? "busy" : status.state));
}
