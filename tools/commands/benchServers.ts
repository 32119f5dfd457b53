/**
 * `npm run bench:servers`: loads two web servers that share one Postgres database, all on this machine, with many
 * tables and members. Measures join time, signaling latency, CPU use and memory.
 */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { POSTGRES_FOLDER } from "@/lib/network/testing/postgres";
import { commandNow, originNow } from "@/tools/bench/origin";
import { serversTable } from "@/tools/bench/servers";
import { writeFigures } from "@/tools/bench/stored";
import { EXIT_UNAVAILABLE } from "@/tools/browser/stage";
import { runWith } from "@/tools/help";
import { measureLoad } from "@/tools/servers/load";

const OPTIONS = {
  rooms: {
    type: "integer",
    what: "number of tables with four members each, rounded down to a multiple of 4",
    min: 4,
    max: 100_000,
    default: 10_000,
  },
  joins: { type: "integer", what: "members that join per second", min: 1, max: 10_000, default: 200 },
  envelopes: {
    type: "integer",
    what: "signaling messages per second, after all members have joined",
    min: 1,
    max: 10_000,
    default: 200,
  },
  seconds: {
    type: "integer",
    what: "duration of the idle phase and of the signaling phase, in seconds",
    min: 1,
    max: 3_600,
    default: 30,
  },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in bench/servers.json, which git ignores" },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runWith("bench:servers", OPTIONS, benchServers);

async function benchServers({ rooms, json, save, ...load }: Options<typeof OPTIONS>): Promise<number> {
  if (POSTGRES_FOLDER === undefined) {
    console.error("This command requires Postgres. On Debian, install the package postgresql.");
    return EXIT_UNAVAILABLE;
  }
  const figures = await measureLoad({ rooms: rooms - (rooms % 4), ...load }, (line) => console.error(`… ${line}`));
  const results = { ...originNow(), command: commandNow("bench:servers"), ...figures };
  console.log(json ? JSON.stringify(results, null, 1) : serversTable(results));
  if (save) writeFigures("servers", results);
  return figures.failed === 0 ? 0 : 1;
}
