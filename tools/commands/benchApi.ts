/** `npm run bench -- api`: measures the HTTP API and the SDK on a table of four headless validators and a gateway. */

import { STREAMS_MAX } from "@/extras/gateway/server/limits";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE, giveUp } from "@/lib/cli/command";
import { LARGE_BYTES, measureCatchUp, measureLarge, measureOverload } from "@/tools/bench/api/capacity";
import { parseNames, parseRates } from "@/tools/bench/api/options";
import { findPackage, PACKAGE_OPTION } from "@/tools/bench/api/package";
import { measurePath } from "@/tools/bench/api/paths";
import { measureReaders } from "@/tools/bench/api/readers";
import {
  type ApiRun,
  apiTable,
  isExact,
  type Measurement,
  PARTS,
  type Part,
  withParts,
} from "@/tools/bench/api/results";
import { commandNow, comparableRuns, machineNow, sourceNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { repeat } from "@/tools/bench/repeat";
import { readFigures } from "@/tools/bench/stored";
import { EXIT_UNAVAILABLE } from "@/tools/browser/stage";
import { runWith } from "@/tools/help";

const OPTIONS = {
  parts: { type: "text", what: "comma-separated list of the parts to run", default: PARTS.join(",") },
  seconds: { type: "integer", what: "paths, large, readers: duration of each run", min: 1, max: 600, default: 12 },
  times: { type: "integer", what: "paths, large, readers: runs; the median is reported", min: 1, max: 99, default: 3 },
  rates: { type: "text", what: "paths: comma-separated list of transactions per second", default: "50,500,2000" },
  readers: { type: "integer", what: "readers: number of stream readers", min: 2, max: STREAMS_MAX, default: 1_000 },
  "readers-rate": { type: "integer", what: "readers: transactions per second", min: 1, max: 100_000, default: 50 },
  transactions: { type: "integer", what: "catchup: length of the log", min: 1, max: 10_000_000, default: 1_000_000 },
  "overload-seconds": { type: "integer", what: "overload: duration of the load", min: 3, max: 600, default: 60 },
  package: PACKAGE_OPTION,
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in tools/bench/results/api.json and update the docs" },
} as const satisfies Record<string, OptionSpec>;

type CommandOptions = Options<typeof OPTIONS>;

process.exitCode = await runWith("bench api", OPTIONS, benchApi);

async function benchApi(options: CommandOptions): Promise<number> {
  const [parts, rates] = [parseNames("parts", options.parts, PARTS), parseRates(options.rates)];
  if (!parts.ok) return giveUp(parts.error, EXIT_USAGE);
  if (!rates.ok) return giveUp(rates.error, EXIT_USAGE);
  if (options.save && options.package !== "")
    return giveUp("--save stores results of the current sources, so it cannot be used with --package.", EXIT_USAGE);
  const folder = await findPackage(options.package).catch((error: Error) => error);
  if (folder instanceof Error) return giveUp(folder.message, EXIT_UNAVAILABLE);
  const origin = { ...sourceNow(), command: commandNow("bench api") };
  const runs: ApiRun[] = [];
  for (const part of parts.value)
    for await (const measurement of measure(part, folder, rates.value, options))
      runs.push({ ...origin, ...measurement });
  console.log(options.json ? JSON.stringify(runs, null, 1) : apiTable({ runs }));
  if (options.save) keepFigures("api", { ...machineNow(), runs: withParts(comparableRuns(readFigures("api")), runs) });
  return runs.every(isExact) ? 0 : 1;
}

async function* measure(
  part: Part,
  folder: string,
  rates: readonly number[],
  options: CommandOptions,
): AsyncIterable<Measurement> {
  const { seconds, times, readers, "readers-rate": readersRate } = options;
  switch (part) {
    case "paths":
      for (const rate of rates) {
        const turns = await repeat(`paths, ${rate} tx/s`, times, async () => ({
          gateway: await measurePath(folder, "gateway", { rate, seconds }),
          webServer: await measurePath(folder, "webServer", { rate, seconds }),
          sdk: await measurePath(folder, "sdk", { rate, seconds }),
        }));
        yield { part, rate, turns };
      }
      return;
    case "large":
      return yield { part, bytes: LARGE_BYTES, turns: await repeat(part, times, () => measureLarge(folder, seconds)) };
    case "readers": {
      const turns = await repeat(part, times, async () => ({
        one: await measureReaders(folder, 1, { rate: readersRate, seconds }),
        many: await measureReaders(folder, readers, { rate: readersRate, seconds }),
      }));
      return yield { part, rate: readersRate, readers, turns };
    }
    case "catchup":
      console.error(`… ${part}`);
      return yield { part, ...(await measureCatchUp(folder, options.transactions)) };
    case "overload":
      console.error(`… ${part}`);
      return yield { part, ...(await measureOverload(folder, options["overload-seconds"])) };
  }
}
