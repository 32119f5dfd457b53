/** Prometheus evaluates the shipped alert rules on the metrics of a relayer. Skipped if promtool is not installed. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { BridgeView } from "@/extras/bridge/format/view";
import type { PortalStatus } from "@/extras/bridge/l1/read";
import type { RelayerStatus } from "@/extras/bridge/relayer/relayer";
import { testFolder } from "@/lib/base/files/testing/folders";
import { ROOT } from "@/lib/cli/tools";
import { createRelayerMetrics } from "./monitor";

const DAY_SECONDS = 86_400;
const IDLE = { outputNumber: 3, l2BlockNumber: 9, executed: 2, depositCount: 2, freezeAt: 0, frozen: false };
const BRIDGE: Partial<BridgeView> = { deadlineSeconds: 7 * DAY_SECONDS, certified: [] };

const statusOf = (portal: Partial<PortalStatus>, error: RelayerStatus["error"] = null): RelayerStatus => ({
  ...{ address: "0x", balance: 10n ** 18n, sent: null, error },
  bridge: BRIDGE as BridgeView,
  portal: { ...IDLE, committee: "0x", ...portal },
});
const withDaysLeft = (days: number) => statusOf({ depositCount: 3, freezeAt: Date.now() / 1_000 + days * DAY_SECONDS });

/** A status, the alerts that it fires, and series that replace the status's constant ones. */
const STATES: readonly (readonly [RelayerStatus | null, readonly string[], Readonly<Record<string, string>>?])[] = [
  [statusOf({}), []],
  [withDaysLeft(4), []],
  [withDaysLeft(3), ["PortalNearFreeze"]],
  [withDaysLeft(-1), ["PortalNearFreeze"]],
  [statusOf({ frozen: true }, { reason: "frozen", detail: "" }), ["PortalFrozen", "RelayerNotReady"]],
  [null, ["RelayerNotReady"]],
  [statusOf({}), ["RelayerGone"], { up: "0x20" }],
  [statusOf({}), ["RelayerLowOnFunds"], { roundtable_relayer_balance_ether: "1-0.001x20" }],
];

async function unitTestOf([status, alerts, replaced = {}]: (typeof STATES)[number]) {
  const text = `up 1\n${await createRelayerMetrics(() => status).read()}`;
  const expr = 'count by (alertname) (ALERTS{alertstate="firing"})';
  return {
    interval: "1m",
    input_series: Array.from(text.matchAll(/^(up|roundtable_relayer_\w+) ([\d.]+)$/gm), ([, name = "", value]) => ({
      series: `${name}{job="roundtable-relayer"}`,
      values: replaced[name] ?? `${value}+0x20`,
    })),
    promql_expr_test: [
      { expr, eval_time: "15m", exp_samples: alerts.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })) },
    ],
  };
}

test.skipIf(spawnSync("promtool", ["--version"]).error)(
  "each fault of a bridge fires its alerts, and no others",
  async () => {
    const folder = testFolder();
    const [path, rules] = [join(folder, "tests.yml"), join(ROOT, "docs/monitoring/relayer-alerts.yml")];
    writeFileSync(path, JSON.stringify({ rule_files: [rules], tests: await Promise.all(STATES.map(unitTestOf)) }));
    const { status, stdout, stderr } = spawnSync("promtool", ["test", "rules", path], { encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
  },
);
