/**
 * `npm run bench:least`: measures the minimum cost of a block, using a page that performs only the protocol's steps.
 * With `--product`, it alternates between that page and the demo.
 */
import { present } from "@/lib/base/assert";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { measureLeast } from "@/tools/bench/least/measure";
import { type LeastRun, leastTable, type ProductRun } from "@/tools/bench/least/results";
import { commandNow, originNow } from "@/tools/bench/origin";
import { writeFigures } from "@/tools/bench/stored";
import { runDemo } from "@/tools/demo/run";
import { runWith } from "@/tools/help";

const OPTIONS = {
  seats: { type: "text", what: "comma-separated list of tab counts", default: "4" },
  seconds: { type: "integer", what: "duration of each run, in seconds", min: 1, max: 600, default: 10 },
  times: { type: "integer", what: "runs per tab count; the median is reported", min: 1, max: 99, default: 5 },
  product: {
    type: "flag",
    what: "after each run, also run the demo with the same number of tabs at 50 transactions per second",
  },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in bench/least.json, which git ignores" },
} as const satisfies Record<string, OptionSpec>;

const [SEATS_MIN, SEATS_MAX] = [2, 16];

process.exitCode = await runWith("bench:least", OPTIONS, benchLeast);

async function benchLeast(options: Options<typeof OPTIONS>): Promise<number> {
  const { seats, seconds, times, json, save } = options;
  const sizes = seats.split(",").map(Number);
  if (!sizes.every((size) => Number.isInteger(size) && size >= SEATS_MIN && size <= SEATS_MAX)) {
    console.error(`Invalid --seats ${seats}: expected integers from ${SEATS_MIN} to ${SEATS_MAX}, such as 4,7.`);
    return EXIT_USAGE;
  }
  const runs: LeastRun[] = [];
  const product: ProductRun[] = [];
  // The sizes alternate, because a machine's speed can change within minutes.
  for (let time = 0; time < times; time++)
    for (const size of sizes) {
      const run = await measureLeast(size, seconds);
      runs.push(run);
      console.error(`… ${size} tabs: ${run.blocks} blocks, ${run.msPerBlock.toFixed(0)} ms each`);
      if (options.product) product.push(await measureProduct(size, seconds));
    }
  const results = { ...originNow(), command: commandNow("bench:least"), runs, product };
  console.log(json ? JSON.stringify(results, null, 1) : leastTable(results));
  if (save) writeFigures("least", results);
  return 0;
}

async function measureProduct(seats: number, seconds: number): Promise<ProductRun> {
  const figures = await runDemo({ validators: seats, rate: 50, seconds, bytes: 250, visible: false });
  const { all, ...threads } = present(figures.processorMsPerBlock, "a block during the load");
  const [blocks, finalityMs] = [figures.blocksUnderLoad, present(figures.finalityMs.p50, "a final transaction")];
  console.error(`… the demo: ${blocks} blocks, median latency ${finalityMs.toFixed(0)} ms`);
  return { seats, blocks, msPerBlock: (1_000 * seconds) / blocks, processorMsPerBlock: all, threads, finalityMs };
}
