/** Where a headless validator serves its metrics and health checks. */
import { err, ok, type Result } from "@/lib/base/result";

export const MONITOR_VARIABLES = [
  ["METRICS_PORT", "TCP port for /metrics, /health and /ready (default: not served)"],
  ["METRICS_HOST", "address for METRICS_PORT (default 127.0.0.1, reachable only from this machine)"],
] as const;

export interface MonitorAddress {
  readonly host: string;
  readonly port: number;
}

const PORT_MAX = 65_535;

/** Null if METRICS_PORT is not set. */
export function readMonitorAddress(
  env: Readonly<Record<string, string | undefined>>,
): Result<MonitorAddress | null, string> {
  const text = env.METRICS_PORT?.trim() ?? "";
  if (text === "") return ok(null);
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  if (port < 1 || port > PORT_MAX) return err(`got METRICS_PORT ${text}, want an integer from 1 to ${PORT_MAX}`);
  return ok({ host: env.METRICS_HOST?.trim() || "127.0.0.1", port });
}
