/**
 * `npm run bench -- seats`: measures simulated tables of increasing size with internet-like delays, and tables that are not
 * ideal. With `--real`, it measures real headless validators on this machine instead.
 */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { commandNow, originNow, sourceNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { SITUATIONS, simulateDegraded } from "@/tools/bench/seats/degraded";
import { measureReal, paceOf } from "@/tools/bench/seats/real";
import { degradedTable, type RealSeatsResults, realSeatsTable, seatsTable } from "@/tools/bench/seats/results";
import { type SeatsRun, simulateSeats } from "@/tools/bench/seats/simulate";
import { writeFigures } from "@/tools/bench/stored";
import { runWith } from "@/tools/help";

const OPTIONS = {
  seats: { type: "text", what: "comma-separated list of validator counts to simulate", default: "4,16,32,64" },
  real: {
    type: "text",
    what: "comma-separated list of validator counts to run as real headless validators, instead of simulating",
    default: "",
  },
  webrtc: { type: "flag", what: "with --real: connect the validators over WebRTC instead of TCP" },
  seconds: { type: "integer", what: "duration of each run, in seconds", min: 1, max: 3_600, default: 10 },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in tools/bench/results/; without --real, also update the docs" },
} as const satisfies Record<string, OptionSpec>;
type SavedRun = RealSeatsResults["runs"][number];
type CommandOptions = Options<typeof OPTIONS>;

// Exits explicitly, because pipes to the validators' processes may still be open after those processes have ended.
process.exit(await runWith("bench seats", OPTIONS, benchSeats));

function benchSeats(wanted: CommandOptions): number | Promise<number> {
  const [name, list] = wanted.real === "" ? ["--seats", wanted.seats] : ["--real", wanted.real];
  const sizes = list.split(",").map(Number);
  if (sizes.every((size) => Number.isInteger(size) && size >= 1 && size <= SEATS_MAX))
    return name === "--real" ? measure(sizes, wanted) : simulate(sizes, wanted);
  console.error(`Invalid ${name} ${list}: expected integers from 1 to ${SEATS_MAX}, such as 4,16.`);
  return EXIT_USAGE;
}

function simulate(sizes: readonly number[], { seconds, json, save }: CommandOptions): number {
  const runs: SeatsRun[] = [];
  for (const size of sizes) {
    console.error(`… ${size} seats`);
    runs.push(simulateSeats(size, seconds));
  }
  const degraded = SITUATIONS.filter(({ seats }) => seats <= Math.max(...sizes)).map(simulateDegraded);
  const results = { ...sourceNow(), command: commandNow("bench seats"), runs, degraded };
  console.log(json ? JSON.stringify(results, null, 1) : `${seatsTable(results)}\n\n${degradedTable(results)}`);
  if (save) keepFigures("seats", results);
  return 0;
}

async function measure(sizes: readonly number[], { seconds, webrtc, json, save }: CommandOptions): Promise<number> {
  const runs: SavedRun[] = [];
  for (const seats of sizes) {
    const pace = paceOf(seats);
    console.error(`… ${seats} validators, ${pace.preset}`);
    const links = webrtc ? "webrtc" : "tcp";
    const run = await measureReal({ seats, ...pace, seconds, links }, (line) => console.error(`  ${line}`));
    runs.push({ ...sourceNow(), ...run });
  }
  const results = { ...originNow(), runs };
  console.log(json ? JSON.stringify(results, null, 1) : realSeatsTable(results));
  if (save) writeFigures("seatsReal", results);
  return runs.every(({ lost, doubled }) => lost + doubled === 0) ? 0 : 1;
}
