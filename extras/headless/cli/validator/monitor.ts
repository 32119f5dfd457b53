/** The HTTP server of a headless validator: /metrics, /health and /ready. It only reads. */

import { ok, type Result } from "@/lib/base/result";
import type { MonitorAddress } from "@/lib/cli/monitorAddress";
import { type MonitorServer, type Reply, serveMonitor } from "@/lib/cli/monitorServer";
import { createValidatorMetrics, type ValidatorMetrics } from "./metrics";
import { missingIn, type Unready, type Vitals, whyNotReady, whyUnhealthy } from "./readiness";

export type Monitor = MonitorServer & Pick<ValidatorMetrics, "count">;

const CHECKS = new Map<string, (vitals: Vitals) => Unready | null>([
  ["/health", whyUnhealthy],
  ["/ready", (vitals) => whyNotReady(vitals)[0] ?? null],
]);

/** Resolves to the listening server, or to the reason why it cannot listen. */
export async function openMonitor(
  address: MonitorAddress,
  vitals: () => Vitals,
  restarts: number,
): Promise<Result<Monitor, string>> {
  const metrics = createValidatorMetrics(vitals, restarts);
  const server = await serveMonitor(address, metrics, (path) => respondTo(path, vitals()));
  return server.ok ? ok({ ...server.value, count: metrics.count }) : server;
}

function respondTo(path: string, vitals: Vitals): Reply | null {
  const check = CHECKS.get(path);
  if (check === undefined) return null;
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
