/**
 * `npm run bench -- beside`: alternates between four CometBFT nodes, four tabs, and four headless validators behind a
 * gateway, on the same machine and under the same load, with and without a delay or thin links between the nodes. Prints
 * Roundtable's results next to those of CometBFT.
 */

import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE, giveUp } from "@/lib/cli/command";
import { parseNames, parseRates } from "@/tools/bench/api/options";
import { findPackage, PACKAGE_OPTION } from "@/tools/bench/api/package";
import { measurePath, TX_BYTES } from "@/tools/bench/api/paths";
import {
  type BesideRun,
  besideTable,
  fileOf,
  type Ours,
  PATHS,
  USUAL_WAYS,
  WAYS,
  type Way,
} from "@/tools/bench/beside";
import {
  buildCometBft,
  parseSettings,
  type Settings,
  settingsAt,
  startCometBft,
  thinSettings,
} from "@/tools/bench/cometbft";
import { type Load, type LoadFigures, loadCometBft } from "@/tools/bench/cometbftLoad";
import { measureLibrary } from "@/tools/bench/library";
import { machineNow, sourceNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { FAR_DELAY_MS, type Sites, withSites } from "@/tools/bench/sites";
import { parseLoads, THIN_LINKS, type ThinFigures, type ThinLoad, type ThinRun, thinTable } from "@/tools/bench/thin";
import { EXIT_UNAVAILABLE } from "@/tools/browser/stage";
import { runDemo } from "@/tools/demo/run";
import { runWith } from "@/tools/help";

/** Both systems get this much untimed load first, so that a short run does not measure cold code and caches. */
const WARM_UP_SECONDS = 3;
/** By then, Node 24 has optimized the code that runs for every block. */
const LONG_WARM_UP_SECONDS = 60;
/** Half of the loads on thin links are overloads, whose backlog would make a run long. */
const THIN_TIMING = { warmUpSeconds: 2, drainMs: 8_000 };

const OPTIONS = {
  ways: {
    type: "text",
    what: "comma-separated ways to submit; far has a longer delay, thin has slow uplinks, library is roundtable/browser",
    default: USUAL_WAYS.join(","),
  },
  path: { type: "choice", what: "for the way api: the port that receives the requests", of: PATHS, default: PATHS[0] },
  rates: {
    type: "text",
    what: "comma-separated list of rates, in transactions per second",
    default: "50,500,2000",
  },
  loads: {
    type: "text",
    what: "for the way thin, instead of --rates: a list of RATExBYTES",
    default: "1000x250,2500x250,8x32000,20x32000",
  },
  seconds: { type: "integer", what: "duration of each run, in seconds", min: 1, max: 600, default: 20 },
  times: { type: "integer", what: "runs per rate; the median is reported", min: 1, max: 99, default: 3 },
  warm: { type: "flag", what: `measure after ${LONG_WARM_UP_SECONDS} seconds of load, instead of ${WARM_UP_SECONDS}` },
  visible: {
    type: "flag",
    what: "make all four tabs visible; by default, three are in the background",
  },
  peer: { type: "list", what: "CometBFT settings to override, such as consensus.create_empty_blocks=false" },
  package: { ...PACKAGE_OPTION, what: `for all ways but tabs: ${PACKAGE_OPTION.what}` },
  json: { type: "flag", what: "print the results as JSON" },
  save: {
    type: "flag",
    what: "update the docs and tools/bench/results/beside.json; without tabs, headless.json; far alone, distance.json; library alone, library.json; with --warm, warm.json; thin, thin.json",
  },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runWith("bench beside", OPTIONS, benchBeside);

async function benchBeside(options: Options<typeof OPTIONS>): Promise<number> {
  const [ways, rates] = [parseNames("ways", options.ways, [...WAYS, "thin"] as const), parseRates(options.rates)];
  const [peer, loads] = [parseSettings(options.peer), parseLoads(options.loads)];
  if (!ways.ok) return giveUp(ways.error, EXIT_USAGE);
  if (!rates.ok) return giveUp(rates.error, EXIT_USAGE);
  if (!peer.ok) return giveUp(peer.error, EXIT_USAGE);
  if (!loads.ok) return giveUp(loads.error, EXIT_USAGE);
  const unlimited = ways.value.filter((way) => way !== "thin");
  if (ways.value.includes("thin") && unlimited.length > 0)
    return giveUp("The way thin has its own loads and table, so it excludes the other ways.", EXIT_USAGE);
  if (options.save && (options.peer.length > 0 || options.package !== ""))
    return giveUp("--save stores results of the documented setup, so it excludes --peer and --package.", EXIT_USAGE);
  const program = await buildCometBft(console.error).catch((error: Error) => error);
  if (program instanceof Error) return giveUp(program.message, EXIT_UNAVAILABLE);
  const needsPackage = ways.value.some((way) => way !== "tabs");
  const folder = needsPackage ? await findPackage(options.package).catch((error: Error) => error) : "";
  if (folder instanceof Error) return giveUp(folder.message, EXIT_UNAVAILABLE);
  const setup = { program, folder, peer: peer.value, options };
  const runs = await (unlimited.length > 0
    ? compareWays(setup, unlimited, rates.value)
    : compareThin(setup, loads.value));
  return runs.every(({ ours }) => ours.lost === 0 && !("duplicated" in ours && ours.duplicated !== 0)) ? 0 : 1;
}

interface Setup {
  /** CometBFT's executable. */
  readonly program: string;
  /** Roundtable's package. */
  readonly folder: string;
  readonly peer: Settings;
  readonly options: Options<typeof OPTIONS>;
}

async function compareWays({ program, folder, peer, options }: Setup, ways: readonly Way[], rates: readonly number[]) {
  const path = options.path === "gateway" ? "gateway" : "webServer";
  const warmUpSeconds = options.warm ? LONG_WARM_UP_SECONDS : WARM_UP_SECONDS;
  const runs: BesideRun[] = [];
  for (const rate of rates)
    for (let time = 0; time < options.times; time++) {
      const load = { rate, seconds: options.seconds, warmUpSeconds, bytes: TX_BYTES };
      const settings = { ...settingsAt(rate), ...peer };
      /** The ways without a delay share one run of CometBFT. */
      let near: LoadFigures | undefined;
      for (const way of ways) {
        const isFar = way === "sites" || way === "down" || way === "far";
        const layout = { hasOutage: way === "down", ...(way === "far" && { delayMs: FAR_DELAY_MS }) };
        if (!isFar) near ??= await runNodes(program, settings, load);
        const far = () => withSites((sites) => runNodes(program, settings, load, sites), layout);
        const theirs = isFar || near === undefined ? await far() : near;
        const half: Ours =
          way === "tabs"
            ? await runTabs(load, options.visible)
            : way === "library"
              ? { way, ours: await measureLibrary(folder, load) }
              : way === "api"
                ? { way, path, ours: await measurePath(folder, path, load) }
                : { way, ours: await withSites((sites) => measurePath(folder, "gateway", load, sites), layout) };
        runs.push({ ...sourceNow(), rate, visible: way === "tabs" && options.visible, ...half, theirs });
        console.error(`… ${rate} tx/s, ${way}: ${summaryOf(half.ours)}; CometBFT: ${summaryOf(theirs)}`);
      }
    }
  console.log(options.json ? JSON.stringify(runs, null, 1) : besideTable({ runs }));
  // The README's ratios must all come from one run of this command, so no stored run is kept.
  if (options.save) keepFigures(fileOf(ways, options.warm), { ...machineNow(), warmUpSeconds, runs });
  return runs;
}

async function compareThin({ program, folder, peer, options }: Setup, loads: readonly ThinLoad[]) {
  const runs: ThinRun[] = [];
  for (const { rate, bytes } of loads)
    for (let time = 0; time < options.times; time++) {
      const offered = { rate, bytes, seconds: options.seconds };
      const settings = { ...thinSettings(bytes), ...peer };
      const theirs = await onThinLinks(offered, (load, sites) => runNodes(program, settings, load, sites));
      const ours = await onThinLinks(offered, (load, sites) => measurePath(folder, "gateway", load, sites));
      runs.push({ ...sourceNow(), ...offered, ours, theirs });
      console.error(`… ${rate} tx/s of ${bytes} bytes: ${summaryOf(ours)}; CometBFT: ${summaryOf(theirs, "pending")}`);
    }
  console.log(options.json ? JSON.stringify(runs, null, 1) : thinTable({ runs }));
  if (options.save) keepFigures("thin", { ...machineNow(), warmUpSeconds: THIN_TIMING.warmUpSeconds, runs });
  return runs;
}

function onThinLinks(
  offered: Pick<Load, "rate" | "bytes" | "seconds">,
  measure: (load: Load, sites: Sites) => Promise<LoadFigures>,
): Promise<ThinFigures> {
  return withSites(async (sites) => {
    let untimedBytes = 0;
    function afterWarmUp(): void {
      untimedBytes = sites.trafficBytes();
    }
    const figures = await measure({ ...offered, ...THIN_TIMING, afterWarmUp }, sites);
    return { ...figures, trafficBytes: sites.trafficBytes() - untimedBytes };
  }, THIN_LINKS);
}

/** With sites, the client is at the first one and uses only that site's node. */
async function runNodes(program: string, settings: Settings, load: Load, sites?: Sites): Promise<LoadFigures> {
  const network = await startCometBft(program, settings, sites);
  try {
    return await loadCometBft(sites ? network.urls.slice(0, 1) : network.urls, load);
  } finally {
    await network.stop();
  }
}

async function runTabs(load: Load, visible: boolean): Promise<Ours> {
  const figures = await runDemo({ validators: 4, ...load, visible });
  const { tps, lost, finalityMs, roundsNullified, longestTaskMs } = figures;
  return { way: "tabs", ours: { tps, lost, finalityMs, roundsNullified, longestTaskMs } };
}

function summaryOf(
  figures: LoadFigures & Partial<Record<"duplicated" | "refused" | "roundsNullified", number>>,
  unfinished = "lost",
): string {
  const { finalityMs, tps, lost, duplicated, refused, roundsNullified } = figures;
  const errors = Object.entries({ [unfinished]: lost, duplicated, refused, "rounds failed": roundsNullified }).flatMap(
    ([name, count]) => (count === undefined ? [] : [`${count} ${name}`]),
  );
  return `p50 ${finalityMs.p50} ms, p99 ${finalityMs.p99} ms, ${tps} tx/s, ${errors.join(", ")}`;
}
