/** A relayer's metrics for Prometheus, and its health checks. Both are read from the status of its last round. */
import { collectDefaultMetrics, Gauge, Registry } from "prom-client";
import { RELAYER_REASONS } from "@/extras/bridge/relayer/error";
import type { RelayerStatus } from "@/extras/bridge/relayer/relayer";
import type { Reply } from "@/lib/cli/monitorServer";

const PREFIX = "roundtable_relayer_";

/** Each gauge's name, help text and value. A value that is not known yet is NaN. */
const GAUGES: readonly (readonly [string, string, (status: RelayerStatus) => number | boolean | undefined])[] = [
  [
    "freeze_seconds",
    "Time until any account can freeze the portal; the whole deadline while no deposit waits",
    freezeSeconds,
  ],
  ["deadline_seconds", "How long a deposit may wait for an output", ({ bridge }) => bridge?.deadlineSeconds],
  ["frozen", "1 once the portal is frozen", ({ portal }) => portal?.frozen],
  [
    "waiting_deposits",
    "Deposits that the portal's newest output has not executed",
    ({ portal }) => (portal === null ? undefined : portal.depositCount - portal.executed),
  ],
  [
    "certified_output",
    "Number of the L2's newest certified output",
    ({ bridge }) => bridge?.certified.at(-1)?.output.number,
  ],
  ["portal_output", "Number of the portal's newest output", ({ portal }) => portal?.outputNumber],
  [
    "balance_ether",
    "Balance of the relayer's account on the L1",
    ({ balance }) => Number(balance ?? Number.NaN) / 1e18,
  ],
];

/** @param latest returns null before the first round has ended */
export function createRelayerMetrics(latest: () => RelayerStatus | null) {
  const registry = new Registry();
  const registers = [registry];
  collectDefaultMetrics({ register: registry, prefix: "roundtable_" });
  const ready = new Gauge({ name: `${PREFIX}ready`, help: "1 while /ready responds with 200", registers });
  const gauges = GAUGES.map(
    ([name, help, read]) => [new Gauge({ name: PREFIX + name, help, registers }), read] as const,
  );
  const help = "1 for the `reason` why /ready responds with 503";
  const notReady = new Gauge({ name: `${PREFIX}not_ready`, help, labelNames: ["reason"], registers });
  return {
    contentType: registry.contentType,
    read(): Promise<string> {
      const status = latest();
      ready.set(Number(status?.error === null));
      for (const [gauge, read] of gauges) gauge.set(Number((status && read(status)) ?? Number.NaN));
      for (const reason of RELAYER_REASONS) notReady.set({ reason }, Number(status?.error?.reason === reason));
      return registry.metrics();
    },
  };
}

/** A restart cures none of a relayer's faults, so `/health` only says them. */
export function respondTo(path: string, status: RelayerStatus | null): Reply | null {
  if (path !== "/health" && path !== "/ready") return null;
  const error =
    status === null ? { reason: "starting", detail: "The relayer has not read both chains yet." } : status.error;
  const facts = status && {
    address: status.address,
    portal: status.bridge?.portal,
    output: status.portal?.outputNumber,
    freezeSeconds: freezeSeconds(status),
  };
  const isOk = error === null || path === "/health";
  return [isOk ? 200 : 503, { status: isOk ? "ok" : "unavailable", ...error, ...facts }];
}

/** By this machine's clock, so that the countdown continues while the L1 is unreachable. */
function freezeSeconds({ portal, bridge }: RelayerStatus): number | undefined {
  if (portal === null) return undefined;
  if (portal.frozen) return 0;
  return portal.freezeAt === 0
    ? bridge?.deadlineSeconds
    : Math.max(0, Math.floor(portal.freezeAt - Date.now() / 1_000));
}
