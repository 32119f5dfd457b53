/** Where a headless validator serves its metrics and health checks. */
import { ok, type Result } from "@/lib/base/result";
import { type Environment, readVariables } from "@/lib/server/settings/read";
import { MONITOR } from "@/lib/server/settings/variables";

export interface MonitorAddress {
  readonly host: string;
  readonly port: number;
}

/** Null if METRICS_PORT is not set. */
export function readMonitorAddress(env: Environment): Result<MonitorAddress | null, string> {
  const values = readVariables(MONITOR, env);
  if (!values.ok) return values;
  const { METRICS_HOST: host, METRICS_PORT: port } = values.value;
  return ok(port === undefined ? null : { host, port });
}
