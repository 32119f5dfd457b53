/** `npm run bench -- relay`: measures the server's relay, and fails if a figure misses its target. Requires Linux. */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { parseNames } from "@/tools/bench/api/options";
import { findPackage, PACKAGE_OPTION } from "@/tools/bench/api/package";
import { commandNow, originNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { measureNeighbour } from "@/tools/bench/relay/neighbour";
import { missedTargets, type RelayResults, relayTable } from "@/tools/bench/relay/results";
import { type RelayServer, withServer } from "@/tools/bench/relay/server";
import { measureHall, measureLatency } from "@/tools/bench/relay/tables";
import { runWith } from "@/tools/help";

const PARTS = ["latency", "hall", "neighbour"] as const;
const OPTIONS = {
  parts: { type: "text", what: "comma-separated list of the parts to measure", default: PARTS.join(",") },
  seconds: {
    type: "integer",
    what: "duration of each load, in seconds; the hall's load takes twice as long",
    min: 1,
    max: 600,
    default: 15,
  },
  package: { ...PACKAGE_OPTION, what: `for the server: ${PACKAGE_OPTION.what}` },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "replace the results in tools/bench/results/relay.json, and update the docs" },
} as const satisfies Record<string, OptionSpec>;

process.exit(await runWith("bench relay", OPTIONS, benchRelay));

async function benchRelay({ seconds, ...options }: Options<typeof OPTIONS>): Promise<number> {
  const parts = parseNames("parts", options.parts, PARTS);
  if (!parts.ok) {
    console.error(parts.error);
    return EXIT_USAGE;
  }
  const folder = await findPackage(options.package);
  const measures = {
    latency: (server: RelayServer) => measureLatency(server, seconds),
    hall: (server: RelayServer) => measureHall(server, 2 * seconds),
    neighbour: (server: RelayServer) => measureNeighbour(server, seconds),
  };
  let results: RelayResults = { ...originNow(), command: commandNow("bench relay") };
  for (const part of parts.value) {
    console.error(`Measuring the part "${part}".`);
    const figures = await withServer<object>(folder, measures[part]);
    console.error(`… ${JSON.stringify(figures)}`);
    results = { ...results, [part]: figures };
  }
  console.log(options.json ? JSON.stringify(results, null, 1) : relayTable(results));
  if (options.save) keepFigures("relay", results);
  const missed = missedTargets(results);
  for (const line of missed) console.error(line);
  return missed.length === 0 ? 0 : 1;
}
