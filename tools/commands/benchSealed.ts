/** `npm run bench -- sealed`: measures sealed transactions on devnets, and what sealing costs unsealed traffic. */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE, exitSoon } from "@/lib/cli/command";
import { parseNames } from "@/tools/bench/api/options";
import { commandNow, originNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { measureFlood } from "@/tools/bench/sealed/flood";
import { measureSeats } from "@/tools/bench/sealed/measure";
import { floodTable, type SealedFigures, sealedTable } from "@/tools/bench/sealed/results";
import { runWith } from "@/tools/help";

const SEATS = ["4", "7", "16"];
const OPTIONS = {
  seats: { type: "text", what: "comma-separated list of the table sizes to measure", default: SEATS.join(",") },
  seconds: {
    type: "integer",
    what: "duration of the sealed load; the other measurements take multiples of it",
    min: 1,
    max: 600,
    default: 5,
  },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in tools/bench/results/sealed.json and update the docs" },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runWith("bench sealed", OPTIONS, benchSealed);

async function benchSealed(options: Options<typeof OPTIONS>): Promise<number> {
  const sizes = parseNames("seats", options.seats, SEATS);
  if (!sizes.ok) {
    console.error(sizes.error);
    return EXIT_USAGE;
  }
  const origin = { ...originNow(), command: commandNow("bench sealed") };
  const tables: SealedFigures[] = [];
  for (const seats of sizes.value) {
    console.error(`Measuring ${seats} seats.`);
    tables.push(await measureSeats(Number(seats), options.seconds));
  }
  console.error("Measuring floods.");
  const results = { ...origin, tables, flood: await measureFlood(2 * options.seconds) };
  console.log(
    options.json ? JSON.stringify(results, null, 1) : `${sealedTable(results)}\n\n${floodTable(results.flood)}`,
  );
  if (options.save) keepFigures("sealed", results);
  // A client may still poll the devnet that has ended.
  return exitSoon(0);
}
