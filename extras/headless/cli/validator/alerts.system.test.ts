/** Prometheus evaluates the shipped alert rules on the metrics of a validator. Skipped if promtool is not installed. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { ROOT } from "@/lib/cli/tools";
import { block, tableOf } from "@/lib/trace/testing/samples";
import { EMPTY_SEAT } from "@/lib/trace/view";
import { createValidatorMetrics } from "./metrics";
import type { Vitals } from "./readiness";
import { CERTIFIED, DUTIES, executing, STUCK, vitalsAfter } from "./testing";

const WELL = vitalsAfter([]);
const TABLE = tableOf();
const NOT_READY = "ValidatorNotReady";
const QUOTED = { ...TABLE, validators: TABLE.validators.map((each) => ({ ...each, name: 'O"Neil \\ {x}' })) };

/** A state, the alerts that it fires, and series that replace the state's constant ones. */
const STATES: readonly (readonly [Vitals, readonly string[], Readonly<Record<string, string>>?])[] = [
  [WELL, []],
  [WELL, ["ValidatorGone"], { up: "0x20" }],
  [WELL, ["ValidatorCrashes"], { roundtable_process_start_time_seconds: "0+60x20" }],
  [WELL, ["ValidatorStands"], { roundtable_validator_height: "7x20" }],
  [WELL, [NOT_READY], { roundtable_validator_ready: "0 0 0 1 ".repeat(5).trim() }],
  [vitalsAfter([], { mode: { type: "observing", why: "replaced" }, seat: null }), ["ValidatorLostSeat", NOT_READY]],
  [STUCK, ["TableStuck", NOT_READY]],
  [{ ...WELL, view: { ...WELL.view, mode: { type: "halted" } } }, ["ValidatorSawFork", NOT_READY]],
  [{ ...vitalsAfter([], { table: QUOTED }), duties: { ...DUTIES, accused: [2] } }, ["ValidatorSeesDoubleSigning"]],
  [vitalsAfter([{ type: "disputed", height: 1, blockIds: [block(1).id, block(2).id] }]), ["ValidatorSeesFormerKeys"]],
  [vitalsAfter([], { peers: WELL.view.peers.slice(1) }), ["ValidatorsMissing"]],
  [vitalsAfter([], { seats: Array(4).fill({ ...EMPTY_SEAT, clockOffMs: 20_000 }) }), ["ValidatorClockOff"]],
  [vitalsAfter([], { final: 0.85 * TABLE.params.maxLogSize }), ["ValidatorLogNearlyFull"]],
  [executing({ certified: { ...CERTIFIED, timestampMs: CERTIFIED.timestampMs - 61_000 } }), []],
  [
    executing({ certified: { ...CERTIFIED, timestampMs: CERTIFIED.timestampMs - 200_000 } }),
    ["ValidatorLacksCertificates"],
  ],
  [
    executing({ differing: TABLE.validators.slice(3).map((each) => ({ ...each, tableHeight: 1 })) }),
    ["ValidatorSeesOtherState"],
  ],
  [executing({}, { l1Error: null }), []],
  [executing({}, { l1Error: "the endpoint is down" }), ["ValidatorCannotReadL1", NOT_READY]],
  [executing({ divergedAt: 1 }), ["ValidatorStateDiverged"]],
  [executing({}, { status: null, failure: "the engine has trapped" }), ["ValidatorExecutorFailed", NOT_READY]],
  [vitalsAfter([], { storageFull: true }), ["ValidatorDiskFull", NOT_READY]],
  [WELL, [], { roundtable_state_certificate_age_seconds: "60x20" }],
  [WELL, ["CertificatesStalled"], { roundtable_state_certificate_age_seconds: "0+60x20" }],
  [WELL, ["SeatStateDiffers"], { roundtable_seat_state_differs: "0x9 1 0x9" }],
  [WELL, ["GatewayStateDiverged"], { roundtable_state_diverged: "1x20" }],
];

/** A healthy gateway beside the validator. */
const GATEWAY = ["streams_open", "state_certificate_age_seconds", "seat_state_differs", "state_diverged"].map(
  (name) => `roundtable_${name}`,
);

/** Twenty minutes of one state, as a test of promtool. */
async function unitTestOf([vitals, alerts, replaced = {}]: (typeof STATES)[number]) {
  const text = `up 1\n${await createValidatorMetrics(() => vitals, 0).read()}`;
  const samples = text.matchAll(/^(up|roundtable_(?:validator_|process_start)\w+)(?:\{(.*)\})? (-?[\d.]+)$/gm);
  const series: Readonly<Record<string, string>> = { roundtable_validator_height: "1+1x20", ...replaced };
  const expr = 'count by (alertname) (ALERTS{alertstate="firing"})';
  return {
    interval: "1m",
    input_series: Array.from(samples, ([, name = "", labels = "", value]) => ({
      series: `${name}{job="roundtable-validator",${labels}}`,
      values: series[name] ?? `${value}+0x20`,
    })).concat(GATEWAY.map((name) => ({ series: name, values: series[name] ?? "0x20" }))),
    promql_expr_test: [
      { expr, eval_time: "15m", exp_samples: alerts.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })) },
    ],
  };
}

test.skipIf(spawnSync("promtool", ["--version"]).error)(
  "each fault of a validator or gateway fires its Prometheus alerts, and no others",
  async () => {
    const folder = testFolder();
    const rules = ["validator-alerts.yml", "alerts.yml"].map((name) => resolve(ROOT, "docs/monitoring", name));
    const path = join(folder, "tests.yml");
    writeFileSync(path, JSON.stringify({ rule_files: rules, tests: await Promise.all(STATES.map(unitTestOf)) }));
    const { status, stdout, stderr } = spawnSync("promtool", ["test", "rules", path], { encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
  },
);
