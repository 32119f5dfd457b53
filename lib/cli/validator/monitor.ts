/** The HTTP server of a headless validator: /metrics, /health and /ready. It only reads. */

import { once } from "node:events";
import { createServer } from "node:http";
import { err, ok, type Result } from "@/lib/base/result";
import { originOfAddress } from "@/lib/network/http/reach";
import { createValidatorMetrics, type ValidatorMetrics } from "./metrics";
import type { MonitorAddress } from "./monitorAddress";
import { missingIn, type Unready, type Vitals, whyNotReady, whyUnhealthy } from "./readiness";

export interface Monitor extends Pick<ValidatorMetrics, "count"> {
  readonly url: string;
  close(): void;
}

/** Enough for several scrapers and probes. The validator needs the other file descriptors for its links. */
const CONNECTIONS_MAX = 64;
const REQUEST_MS = 10_000;

const CHECKS = new Map<string, (vitals: Vitals) => Unready | null>([
  ["/health", whyUnhealthy],
  ["/ready", (vitals) => whyNotReady(vitals)[0] ?? null],
]);

/** Resolves to the listening server, or to the reason why it cannot listen. */
export async function openMonitor(
  { host, port }: MonitorAddress,
  vitals: () => Vitals,
  restarts: number,
): Promise<Result<Monitor, string>> {
  const metrics = createValidatorMetrics(vitals, restarts);
  const server = createServer({ requestTimeout: REQUEST_MS }, async (request, response) => {
    const [path = ""] = (request.url ?? "").split("?");
    if (path === "/metrics")
      return void response.writeHead(200, { "content-type": metrics.contentType }).end(await metrics.read());
    const [status, body] = answerTo(path, vitals());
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
    url: originOfAddress(host, port),
    close() {
      server.close();
      server.closeAllConnections();
    },
  });
}

function answerTo(path: string, vitals: Vitals): readonly [status: number, body: object] {
  const check = CHECKS.get(path);
  if (check === undefined) return [404, { status: "not-found", detail: "The paths are /metrics, /health and /ready." }];
  const unready = check(vitals);
  const { mode, seat, tip } = vitals.view;
  // A restart does not help a stuck table, so `/health` only says it.
  const stuck = whyNotReady(vitals).find(({ reason }) => reason === "stuck")?.detail;
  const facts = {
    stuck: unready?.reason === "stuck" ? undefined : stuck,
    mode: mode.type,
    seat,
    height: tip.height,
    missing: missingIn(vitals),
  };
  return unready === null ? [200, { status: "ok", ...facts }] : [503, { status: "unavailable", ...unready, ...facts }];
}
