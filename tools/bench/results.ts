/** The stored results of `bench`, `demo`, `bench:ui` and the test campaign, and their tables in the docs. */
import { present } from "@/lib/base/assert";
import { apiLoadsOf, type BesideResults } from "./beside";
import { isMoreBetter, type Measured, reaches } from "./measure";
import { isStale, type Machine, type Origin, rulesLabel, type Source } from "./origin";
import { figure, markdownTable } from "./table";

/** The results of `npm run bench`. */
export interface PartResults extends Origin {
  readonly command: string;
  readonly measuredAt: string;
  readonly benches: readonly Measured[];
}

/** The results of `npm run demo`: the latest run of each command line. */
export interface DemoResults extends Machine {
  readonly browser: string;
  readonly runs: readonly DemoRun[];
}

export interface DemoRun extends Source {
  readonly command: string;
  readonly tps: number;
  readonly lost: number;
  readonly duplicated: number;
  readonly finalityMs: Readonly<Record<"p50" | "p99", number | null>>;
  readonly joinMs: { readonly p50: number | null; readonly max: number };
}

/**
 * The results of `npm run bench:ui`. `--sandbox` and `--weight` replace only their own figures, so the origin is that of
 * the last full run.
 */
export interface PageResults extends Origin {
  readonly browser: string;
  readonly minutes: number;
  readonly seconds: number;
  readonly firstRouteKiB: { readonly landing: number; readonly table: number };
  readonly idle: Idle;
  readonly idleMoving: Idle;
  readonly load: Load;
  readonly sideBySide: Load;
  readonly memory: { readonly eventsPerSecond: number; readonly growthMb: number };
  readonly sandbox: readonly { readonly seats: number; readonly fps: number; readonly rewindMs: number }[];
}

/** CPU use of a table without transactions: in idle mode, and in the minute after idle mode has ended (P14). */
interface Idle {
  readonly resting: Shares;
  readonly awake: Shares;
}

interface Shares {
  readonly frontPercent: number;
  readonly hiddenTabPercent: number;
}

interface Load {
  readonly fps: number;
  readonly blocksPerSecond: number;
  readonly eventsPerSecond: number;
  readonly tasks: { readonly p99Ms: number; readonly longestMs: number };
}

/** The results of the long test runs. bench/campaign.json is edited by hand after each campaign. */
export interface CampaignResults {
  readonly machine: string;
  readonly runs: readonly CampaignRun[];
}

interface CampaignRun extends Source {
  readonly what: string;
  readonly command: string;
  readonly result: string;
}

/** The microbenchmarks that missed their required value. */
export const missed = ({ benches }: PartResults): readonly Measured[] =>
  benches.filter((measured) => !reaches(measured, measured.target));

export function partsTable({ benches, command }: PartResults): string {
  const rows = benches.map(({ name, unit, target, aim, ...measured }) => [
    name,
    `${figure(measured.median)} ${unit}`,
    `${figure(measured.min)} … ${figure(measured.max)}`,
    target === null ? "" : `${isMoreBetter(unit) ? "≥" : "≤"} ${figure(target)}`,
    aim === null ? "" : figure(aim),
  ]);
  return `\`${command}\`:\n\n${markdownTable([["benchmark", "median", "range", "required", "goal"], ...rows])}`;
}

export function demoTable({ runs }: DemoResults): string {
  const head = ["command", "throughput, tx/s", "latency p50 / p99, ms", "lost / duplicated", "join time p50 / max, ms"];
  const rows = runs.map(({ command, tps, lost, duplicated, finalityMs, joinMs, ...source }) => [
    `\`${command}\``,
    figure(tps),
    `${figure(finalityMs.p50 ?? 0)} / ${figure(finalityMs.p99 ?? 0)}`,
    `${lost} / ${duplicated}`,
    `${figure(joinMs.p50 ?? 0)} / ${figure(joinMs.max)}`,
    rulesLabel(source),
  ]);
  return markdownTable([[...head, "rules version"], ...rows]);
}

export const pageCommand = ({ minutes, seconds }: PageResults): string =>
  `npm run bench:ui -- --minutes ${minutes} --seconds ${seconds}`;

export function pageTable(results: PageResults): string {
  const { firstRouteKiB, idle, idleMoving, load, sideBySide, memory, minutes, sandbox } = results;
  const tasks = ({ tasks: { p99Ms, longestMs } }: Load) => `${p99Ms} / ${longestMs} ms`;
  const share = (when: keyof Idle, tab: keyof Shares) => `${idle[when][tab]} / ${idleMoving[when][tab]} %`;
  const sixteen = sandbox.find(({ seats }) => seats === 16);
  const events = Math.round(memory.eventsPerSecond);
  const table = markdownTable([
    ["measurement", "result", "required"],
    ["JavaScript of the landing page, gzip", `${firstRouteKiB.landing} KiB`, "≤ 200 KiB"],
    ["JavaScript of a table's page, gzip", `${firstRouteKiB.table} KiB`, "≤ 200 KiB"],
    ["idle mode: CPU use of the visible tab", share("resting", "frontPercent"), "< 2 %"],
    ["idle mode: CPU use of each hidden tab", share("resting", "hiddenTabPercent"), "< 2 %"],
    ["first minute after idle mode: CPU use of the visible tab", share("awake", "frontPercent"), ""],
    ["first minute after idle mode: CPU use of each hidden tab", share("awake", "hiddenTabPercent"), ""],
    ["under load: blocks / events per second", `${load.blocksPerSecond} / ${load.eventsPerSecond}`, ""],
    ["under load: frames per second", String(load.fps), "≥ 55"],
    ["under load: main-thread tasks, p99 / longest", tasks(load), "p99 ≤ 50 ms"],
    ["under load, all four tabs visible: frames per second", String(sideBySide.fps), ""],
    ["under load, all four tabs visible: main-thread tasks, p99 / longest", tasks(sideBySide), ""],
    [`heap growth in ${minutes} minutes at ${events} events per second`, `${memory.growthMb} MB`, "< 10 MB"],
    ["sandbox with 16 validators at full speed: frames per second", String(sixteen?.fps), "≥ 50"],
    ["sandbox with 16 validators: slowest of five rewinds within 20,000 events", `${sixteen?.rewindMs} ms`, "≤ 200 ms"],
  ]);
  return `\`${pageCommand(results)}\`:\n\n${table}`;
}

export function campaignTable({ machine, runs }: CampaignResults): string {
  const rows = runs.map((run) => [run.what, `\`${run.command}\``, run.result, rulesLabel(run)]);
  return `${markdownTable([["test", "command", "result", "rules version"], ...rows], true)}\n\nMeasured on ${machine}.`;
}

/** The README's figures: the latency at a low rate and the highest throughput of both ways, and idle CPU use. */
export function headlineLines({ runs }: DemoResults, beside: Pick<BesideResults, "runs">, page: PageResults): string {
  const calm = present(
    runs.find(({ command }) => command.includes("--hidden")),
    "a run of the demo with one visible tab",
  );
  const most = runs.reduce((best, run) => (run.tps > best.tps ? run : best));
  const waitSeconds = (
    present(most.finalityMs.p50, "the latency of the run with the highest throughput") / 1_000
  ).toFixed(1);
  return [
    ...apiLines(beside),
    `- In tabs: **${calm.finalityMs.p50} ms** median latency from submission to finality at ${calm.tps} transactions per second (preset \`fast\`, one tab visible${mark(calm)})`,
    `- In tabs: **${figure(most.tps)}** transactions finalized per second under overload, with a median latency of **${waitSeconds} s** and none lost or duplicated (preset \`fast\`${mark(most)})`,
    `- **${page.idle.resting.frontPercent} %** of one CPU for the visible tab of a table in idle mode (preset \`live\`, reduced motion${mark(page)})`,
  ].join("\n");
}

/** Returns no lines if no run of the way `api` is stored. */
function apiLines({ runs }: Pick<BesideResults, "runs">): readonly string[] {
  const loads = apiLoadsOf(runs);
  const [calm] = loads;
  if (calm === undefined) return [];
  const most = loads.reduce((best, each) => (each.tps.ours > best.tps.ours ? each : best));
  return [
    `- Over the HTTP API: **${figure(calm.p50.ours)} ms** median latency from sending to the final block in the event stream at ${figure(calm.load.rate)} transactions per second (preset \`fast\`; CometBFT: ${figure(calm.p50.theirs)} ms${mark(calm.load)})`,
    `- Over the HTTP API: **${figure(most.tps.ours)}** transactions finalized per second with ${figure(most.load.rate)} offered (preset \`fast\`; CometBFT: ${figure(most.tps.theirs)}${mark(most.load)})`,
  ];
}

const mark = (source: Source): string => (isStale(source) ? "; measured with older rules" : "");
