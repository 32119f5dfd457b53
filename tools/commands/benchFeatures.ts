/** `npm run bench -- features`: times the features through each interface, on a small and on a large input. */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE, exitSoon, giveUp } from "@/lib/cli/command";
import { parseNames } from "@/tools/bench/api/options";
import { timeEthereum } from "@/tools/bench/features/ethereum";
import { timeHistory } from "@/tools/bench/features/history";
import { createStopwatch, INPUTS, rounded, type Timing, timingsTable } from "@/tools/bench/features/stopwatch";
import { timeSubmissions } from "@/tools/bench/features/submissions";
import { timeTabs } from "@/tools/bench/features/tabs";
import { onServer } from "@/tools/browser/stage";
import { runWith } from "@/tools/help";

const MEASURE = { history: timeHistory, submissions: timeSubmissions, ethereum: timeEthereum, tabs: timeTabs };
type Part = keyof typeof MEASURE;
type Size = keyof typeof INPUTS;
const PARTS = Object.keys(MEASURE) as Part[];
const SIZES = Object.keys(INPUTS) as Size[];

const OPTIONS = {
  parts: { type: "text", what: "comma-separated list of the parts to measure", default: PARTS.join(",") },
  sizes: { type: "text", what: "comma-separated list of the inputs", default: SIZES.join(",") },
  server: {
    type: "text",
    what: "origin of a running server for the tabs; by default, the build is served",
    default: "",
  },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runWith("bench features", OPTIONS, benchFeatures);

async function benchFeatures(options: Options<typeof OPTIONS>): Promise<number> {
  const [parts, sizes] = [parseNames("parts", options.parts, PARTS), parseNames("sizes", options.sizes, SIZES)];
  if (!parts.ok) return giveUp(parts.error, EXIT_USAGE);
  if (!sizes.ok) return giveUp(sizes.error, EXIT_USAGE);
  const run = (origin: string) => measure(parts.value, sizes.value, origin);
  const needsServer = parts.value.includes("tabs") && options.server === "";
  // A client may still poll a gateway that has ended.
  return exitSoon(await (needsServer ? onServer(({ url }) => run(url)) : run(options.server)));
}

async function measure(parts: readonly Part[], sizes: readonly Size[], origin: string): Promise<number> {
  const runs = new Map<Size, readonly Timing[]>();
  for (const size of sizes) {
    const stopwatch = createStopwatch(({ feature, cpuMs, wallMs }) =>
      console.error(`${size}, ${feature}: ${rounded(cpuMs)} ms of CPU in ${rounded(wallMs)} ms`),
    );
    for (const part of parts) await MEASURE[part](INPUTS[size], stopwatch, origin);
    runs.set(size, stopwatch.timings);
  }
  console.log(timingsTable(runs));
  return 0;
}
