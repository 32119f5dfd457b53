/** The HTTP server of a headless validator: /metrics, /health and /ready. It only reads. */
import { once } from "node:events";
import { createServer } from "node:http";
import { err, ok, type Result } from "@/lib/base/result";
import type { View } from "@/lib/trace/view";
import { createValidatorMetrics, type ValidatorMetrics } from "./metrics";
import type { MonitorAddress } from "./monitorAddress";
import { whyNotReady, whyUnhealthy } from "./readiness";

export interface Monitor extends Pick<ValidatorMetrics, "count"> {
  close(): void;
}

/** Enough for several scrapers and probes. The validator needs the other file descriptors for its links. */
const CONNECTIONS_MAX = 64;
const REQUEST_MS = 10_000;

const CHECKS = new Map([
  ["/health", whyUnhealthy],
  ["/ready", whyNotReady],
]);

/** Resolves to the listening server, or to the reason why it cannot listen. */
export async function openMonitor(
  { host, port }: MonitorAddress,
  view: () => View,
  restarts: number,
): Promise<Result<Monitor, string>> {
  const metrics = createValidatorMetrics(view, restarts);
  const server = createServer({ requestTimeout: REQUEST_MS }, async (request, response) => {
    const [path = ""] = (request.url ?? "").split("?");
    if (path === "/metrics")
      return void response.writeHead(200, { "content-type": metrics.contentType }).end(await metrics.read());
    const [status, body] = answerTo(path, view());
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  server.maxConnections = CONNECTIONS_MAX;
  try {
    await once(server.listen(port, host), "listening");
  } catch (fault) {
    const { code, message } = fault as NodeJS.ErrnoException;
    if (code === "EADDRINUSE") return err(`Port ${port} is already in use. Choose another with METRICS_PORT.`);
    return err(`Cannot listen on METRICS_HOST ${host} and METRICS_PORT ${port}: ${message}`);
  }
  // A failed accept, as when file descriptors run out, must not end the validator.
  server.on("error", () => undefined);
  return ok({
    count: metrics.count,
    close() {
      server.close();
      server.closeAllConnections();
    },
  });
}

function answerTo(path: string, view: View): readonly [status: number, body: object] {
  const check = CHECKS.get(path);
  if (check === undefined) return [404, { status: "not-found", detail: "The paths are /metrics, /health and /ready." }];
  const detail = check(view);
  const facts = { mode: view.mode.type, seat: view.seat, height: view.tip.height };
  return detail === null ? [200, { status: "ok", ...facts }] : [503, { status: "unavailable", detail, ...facts }];
}
