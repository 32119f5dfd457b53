/** The HTTP server on METRICS_PORT: /metrics, /health and /ready. It only reads. */
import { once } from "node:events";
import { createServer } from "node:http";
import { err, ok, type Result } from "@/lib/base/result";
import { createHostCheck } from "@/lib/server/http/local";
import { originOfAddress } from "@/lib/server/http/reach";
import { respondWithRefusal } from "@/lib/server/http/refusals";
import type { MonitorAddress } from "./monitorAddress";

export interface MonitorServer {
  readonly url: string;
  close(): void;
}

export type Reply = readonly [status: number, body: object];

/** Enough for several scrapers and probes. A validator needs the other file descriptors for its links. */
const CONNECTIONS_MAX = 64;
const REQUEST_MS = 10_000;
const NOT_FOUND: Reply = [404, { status: "not-found", detail: "The paths are /metrics, /health and /ready." }];

/** Resolves to the listening server, or to the reason why it cannot listen. `answerTo` returns null for an unknown path. */
export async function serveMonitor(
  { host, port }: MonitorAddress,
  metrics: { readonly contentType: string; read(): Promise<string> },
  respondTo: (path: string) => Reply | null,
): Promise<Result<MonitorServer, string>> {
  const server = createServer({ requestTimeout: REQUEST_MS }, async (request, response) => {
    const badHost = foreignHost(request);
    if (badHost !== undefined) return respondWithRefusal(request, response, badHost);
    const [path = ""] = (request.url ?? "").split("?");
    if (path === "/metrics")
      return void response.writeHead(200, { "content-type": metrics.contentType }).end(await metrics.read());
    const [status, body] = respondTo(path) ?? NOT_FOUND;
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  const foreignHost = createHostCheck(server, "To serve metrics under that name, set METRICS_HOST", host);
  server.maxConnections = CONNECTIONS_MAX;
  try {
    await once(server.listen(port, host), "listening");
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "EADDRINUSE") return err(`Port ${port} is already in use. Choose another with METRICS_PORT.`);
    return err(`Cannot listen on METRICS_HOST ${host} and METRICS_PORT ${port}: ${message}`);
  }
  // A failed accept, as when file descriptors run out, must not end the process.
  server.on("error", () => undefined);
  return ok({
    url: originOfAddress(host, port),
    close() {
      server.close();
      server.closeAllConnections();
    },
  });
}
