import { expect, test } from "vitest";
import { type BesideRun, besideTable, fileOf } from "./beside";
import { headlineChart } from "./chart";
import { parseSettings, settingNamesIn } from "./cometbft";
import { keysIn } from "./cometbftLoad";
import { verdictSentences } from "./headline";

const run = (rate: number, ours: number, theirs: number, visible = false): BesideRun => ({
  commit: "1234567",
  release: "1.0.0",
  rulesVersion: 2,
  rate,
  visible,
  ours: { tps: rate, lost: 0, finalityMs: { p50: ours, p99: 2 * ours }, roundsNullified: 1, longestTaskMs: ours / 2 },
  theirs: { tps: 2 * rate, lost: 0, finalityMs: { p50: theirs, p99: theirs } },
});

const apiRun = (rate: number, ours: number): BesideRun => ({
  ...run(rate, ours, 40),
  way: "api",
  path: "webServer",
  ours: { tps: rate, sent: rate, refused: 7, lost: 0, duplicated: 0, finalityMs: { p50: ours, p99: ours } },
});

test("CometBFT comparisons without browser tabs are saved in other files than the full comparison", () => {
  expect([fileOf(["tabs", "api"]), fileOf(["sites", "api"]), fileOf(["far"])]).toEqual([
    "beside",
    "headless",
    "distance",
  ]);
});

test("the CometBFT comparison has one row for each setup, with the medians of both systems and of the pairs' ratios", () => {
  const runs = [apiRun(50, 20), run(50, 100, 400), run(50, 100, 50), run(50, 300, 600)];
  expect(besideTable({ runs }).replace(/ +/g, " ").split("\n").slice(2)).toEqual([
    "| browser tabs, no delay | 50 | 100 / 400 (0.50) | 200 / 400 (1.00) | 50 / 100 (0.50) | 100–300 |",
    "| Node processes, no delay | 50 | 20 / 40 (0.50) | 20 / 40 (0.50) | 50 / 100 (0.50) | 20 |",
  ]);
});

test("the CometBFT comparison lists a run under 'browser tabs' by default, and shows how many transactions were lost", () => {
  const old = run(50, 1, 1);
  const lossy: BesideRun = {
    ...old,
    way: "tabs",
    ours: { ...old.theirs, lost: 3, roundsNullified: 0, longestTaskMs: 0 },
  };
  const rows = besideTable({ runs: [apiRun(50, 1), run(50, 1, 1, true), run(500, 1, 1), old, lossy] }).split("\n");
  expect(rows.slice(2).map((row) => row.split(/ *\| */, 3).slice(1))).toEqual([
    ["browser tabs, no delay, 3 / 0 lost", "50"],
    ["browser tabs, no delay", "500"],
    ["browser tabs, no delay, all visible", "50"],
    ["Node processes, no delay", "50"],
  ]);
});

test("the README's chart shows throughput at the highest rate and latency at the next, each as ahead or behind", () => {
  const runs = [run(50, 1, 1), run(500, 30, 40), run(500, 900, 40, true), run(4_000, 700, 9_000)];
  const bars = headlineChart(runs, []).matchAll(/<g class="(\w+)".*?width="(\d+)".*>(.+)<\/text>/g);
  expect([...bars].map((bar) => bar.slice(1))).toEqual([
    ["ahead", "13", "30 / 40"],
    ["behind", "18", "60 / 40"],
    ["behind", "30", "4,000 / 8,000"],
  ]);
  expect(headlineChart(runs, [])).toContain(">4,000 offered<");
});

test("the README claims a lower latency only for a setup that wins at every load, and names the worst of each setup that loses", () => {
  const tabs = [run(50, 30, 40), run(500, 50, 40), run(4_000, 10, 40), run(4_000, 900, 40, true)];
  expect(verdictSentences([...tabs, apiRun(50, 20), apiRun(500, 39)], [])).toEqual([
    "In median latency, Roundtable leads without network delay (0.50 to 0.97).",
    "At its worst load, it trails in tabs (median 1.25, p99 2.50).",
  ]);
  expect(verdictSentences([apiRun(50, 20), apiRun(500, 40)], []), "a tie").toEqual([]);
});

test("a CometBFT setting is parsed as name=value, and its name includes the TOML section", () => {
  expect(parseSettings(["a.b=1", "c=x=y"])).toEqual({ ok: true, value: { "a.b": "1", c: "x=y" } });
  expect(parseSettings(["a.b"]).ok).toBe(false);
  expect(settingNamesIn('c = "x"\n# d = 1\n[a]\nb = 2\n')).toEqual(["c", "a.b"]);
});

test("transaction keys are extracted from CometBFT's NewBlock events, but not from its RPC responses", () => {
  const tx = Buffer.from("000000000000000a=xxxx").toString("base64");
  const report = { result: { data: { type: "NewBlock", value: { block: { data: { txs: [tx] } } } } } };
  expect(keysIn(JSON.stringify(report))).toEqual(["000000000000000a"]);
  expect(keysIn(JSON.stringify({ id: 1, result: { code: 0 } }))).toEqual([]);
});
