/**
 * `npm run bench:beside`: alternates between four CometBFT nodes, four tabs, and four headless validators behind a
 * gateway, on the same machine and under the same load, with and without a delay between the nodes. Prints Roundtable's
 * results next to those of CometBFT.
 */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import type { Rate } from "@/tools/bench/api/loads";
import { parseNames, parseRates } from "@/tools/bench/api/options";
import { findPackage, PACKAGE_OPTION } from "@/tools/bench/api/package";
import { measurePath, TX_BYTES } from "@/tools/bench/api/paths";
import { type BesideRun, besideTable, fileOf, type Ours, PATHS, USUAL_WAYS, WAYS } from "@/tools/bench/beside";
import { buildCometBft, parseSettings, type Settings, settingsAt, startCometBft } from "@/tools/bench/cometbft";
import { type LoadFigures, loadCometBft } from "@/tools/bench/cometbftLoad";
import { machineNow, sourceNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { FAR_DELAY_MS, type Sites, withSites } from "@/tools/bench/sites";
import { EXIT_UNAVAILABLE } from "@/tools/browser/stage";
import { runDemo } from "@/tools/demo/run";
import { runWith } from "@/tools/help";

/** Both systems get this much untimed load first, so that a short run does not measure cold code and caches. */
const WARM_UP_SECONDS = 3;

const OPTIONS = {
  ways: {
    type: "text",
    what: "comma-separated list of the ways to submit; far is sites with a longer delay",
    default: USUAL_WAYS.join(","),
  },
  path: { type: "choice", what: "for the way api: the port that receives the requests", of: PATHS, default: PATHS[0] },
  rates: {
    type: "text",
    what: "comma-separated list of rates, in transactions per second",
    default: "50,500,2000",
  },
  seconds: { type: "integer", what: "duration of each run, in seconds", min: 1, max: 600, default: 20 },
  times: { type: "integer", what: "runs per rate; the median is reported", min: 1, max: 99, default: 3 },
  visible: {
    type: "flag",
    what: "make all four tabs visible; by default, three are in the background",
  },
  peer: { type: "list", what: "CometBFT settings to override, such as consensus.create_empty_blocks=false" },
  package: { ...PACKAGE_OPTION, what: `for all ways but tabs: ${PACKAGE_OPTION.what}` },
  json: { type: "flag", what: "print the results as JSON" },
  save: {
    type: "flag",
    what: "update the docs and bench/beside.json; without tabs, headless.json; for far alone, distance.json",
  },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runWith("bench:beside", OPTIONS, benchBeside);

async function benchBeside(options: Options<typeof OPTIONS>): Promise<number> {
  const { seconds } = options;
  const path = options.path === "gateway" ? "gateway" : "webServer";
  const [ways, rates] = [parseNames("ways", options.ways, WAYS), parseRates(options.rates)];
  const peer = parseSettings(options.peer);
  if (!ways.ok) return giveUp(ways.error, EXIT_USAGE);
  if (!rates.ok) return giveUp(rates.error, EXIT_USAGE);
  if (!peer.ok) return giveUp(peer.error, EXIT_USAGE);
  if (options.save && (options.peer.length > 0 || options.package !== ""))
    return giveUp("--save stores results of the documented setup, so it excludes --peer and --package.", EXIT_USAGE);
  const program = await buildCometBft(console.error).catch((fault: Error) => fault);
  if (program instanceof Error) return giveUp(program.message, EXIT_UNAVAILABLE);
  const needsPackage = ways.value.some((way) => way !== "tabs");
  const folder = needsPackage ? await findPackage(options.package).catch((fault: Error) => fault) : "";
  if (folder instanceof Error) return giveUp(folder.message, EXIT_UNAVAILABLE);
  const runs: BesideRun[] = [];
  for (const rate of rates.value)
    for (let time = 0; time < options.times; time++) {
      const load = { rate, seconds, warmUpSeconds: WARM_UP_SECONDS };
      /** The ways without a delay share one run of CometBFT. */
      let near: LoadFigures | undefined;
      for (const way of ways.value) {
        const isFar = way === "sites" || way === "down" || way === "far";
        const layout = { hasOutage: way === "down", ...(way === "far" && { delayMs: FAR_DELAY_MS }) };
        if (!isFar) near ??= await runNodes(program, peer.value, load);
        const far = () => withSites((sites) => runNodes(program, peer.value, load, sites), layout);
        const theirs = isFar || near === undefined ? await far() : near;
        const half: Ours =
          way === "tabs"
            ? await runTabs(load, options.visible)
            : way === "api"
              ? { way, path, ours: await measurePath(folder, path, load) }
              : { way, ours: await withSites((sites) => measurePath(folder, "gateway", load, sites), layout) };
        runs.push({ ...sourceNow(), rate, visible: way === "tabs" && options.visible, ...half, theirs });
        console.error(`… ${rate} tx/s, ${way}: ${summaryOf(half.ours)}; CometBFT: ${summaryOf(theirs)}`);
      }
    }
  console.log(options.json ? JSON.stringify(runs, null, 1) : besideTable({ runs }));
  // The README's ratios must all come from one run of this command, so no stored run is kept.
  if (options.save) keepFigures(fileOf(ways.value), { ...machineNow(), warmUpSeconds: WARM_UP_SECONDS, runs });
  return runs.every((run) => run.ours.lost === 0 && !("duplicated" in run.ours && run.ours.duplicated > 0)) ? 0 : 1;
}

/** With sites, the client is at the first one and uses only that site's node. */
async function runNodes(
  program: string,
  overrides: Settings,
  load: Required<Rate>,
  sites?: Sites,
): Promise<LoadFigures> {
  const network = await startCometBft(program, { ...settingsAt(load.rate), ...overrides }, sites);
  try {
    return await loadCometBft(sites ? network.urls.slice(0, 1) : network.urls, { ...load, bytes: TX_BYTES });
  } finally {
    await network.stop();
  }
}

async function runTabs(load: Rate, visible: boolean): Promise<Ours> {
  const figures = await runDemo({ validators: 4, ...load, bytes: TX_BYTES, visible });
  const { tps, lost, finalityMs, roundsNullified, longestTaskMs } = figures;
  return { way: "tabs", ours: { tps, lost, finalityMs, roundsNullified, longestTaskMs } };
}

function summaryOf(
  figures: LoadFigures & Partial<Record<"duplicated" | "refused" | "roundsNullified", number>>,
): string {
  const { finalityMs, tps, lost, duplicated, refused, roundsNullified } = figures;
  const faults = Object.entries({ lost, duplicated, refused, "rounds failed": roundsNullified }).flatMap(
    ([name, count]) => (count === undefined ? [] : [`${count} ${name}`]),
  );
  return `p50 ${finalityMs.p50} ms, p99 ${finalityMs.p99} ms, ${tps} tx/s, ${faults.join(", ")}`;
}

function giveUp(reason: string, exitCode: number): number {
  console.error(reason);
  return exitCode;
}
