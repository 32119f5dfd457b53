/** `npm run bench:pruning`: compares a pruning validator after ten times its window with one after two times. */

import { join } from "node:path";
import { median } from "@/lib/base/statistics";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { commandNow, originNow } from "@/tools/bench/origin";
import { measureAged, measureMemory, measureRestart, prepareTable } from "@/tools/bench/pruning/measure";
import { type PruningRun, pruningTable } from "@/tools/bench/pruning/results";
import { writeFigures } from "@/tools/bench/stored";
import { serveApi } from "@/tools/harness/apiServer";
import { openWorkspace } from "@/tools/harness/workspace";
import { runWith } from "@/tools/help";

const OPTIONS = {
  window: { type: "integer", what: "the table's deduplication window", min: 1_024, max: 2 ** 22, default: 32_768 },
  runs: { type: "integer", what: "tables of each age", min: 1, max: 99, default: 3 },
  restarts: { type: "integer", what: "restarts of each table", min: 1, max: 99, default: 3 },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in bench/pruning.json, which git ignores" },
} as const satisfies Record<string, OptionSpec>;

/** The measurements at one age: sizes in bytes, and times in milliseconds. */
interface Samples {
  readonly age: number;
  readonly sizes: Awaited<ReturnType<typeof measureAged>>[];
  readonly memory: Awaited<ReturnType<typeof measureMemory>>;
  readonly restarts: number[];
}

async function benchPruning({ window, runs, restarts, json, save }: Options<typeof OPTIONS>): Promise<number> {
  const workspace = openWorkspace("pruning");
  const young: Samples = { age: 2, sizes: [], memory: [], restarts: [] };
  const old: Samples = { age: 10, sizes: [], memory: [], restarts: [] };
  try {
    const origin = await serveApi(workspace);
    for (let run = 1; run <= runs; run++) {
      const tables = [];
      for (const samples of [young, old]) {
        console.error(`… run ${run}, ${samples.age} windows`);
        const table = await prepareTable(origin, join(workspace.folder, `${run}-${samples.age}`), window);
        samples.sizes.push(await measureAged(table, samples.age));
        tables.push({ table, samples });
      }
      // The two ages take turns, so that a change in the machine's load affects both.
      for (let i = 0; i < restarts; i++)
        for (const { table, samples } of tables) samples.restarts.push(await measureRestart(table));
      for (const { table, samples } of tables) samples.memory.push(...(await measureMemory(table)));
    }
  } finally {
    await workspace.close();
  }
  const command = commandNow("bench:pruning");
  const results = { ...originNow(), command, window, young: mediansOf(young), old: mediansOf(old) };
  console.log(json ? JSON.stringify(results, null, 1) : pruningTable(results));
  if (save) writeFigures("pruning", results);
  return 0;
}

function mediansOf({ age, sizes, memory, restarts }: Samples): PruningRun {
  const roundedMedian = (figures: readonly number[]) => Number(median(figures).toPrecision(3));
  const mega = (bytes: readonly number[]) => roundedMedian(bytes.map((each) => each / 2 ** 20));
  return {
    age,
    diskMb: mega(sizes.map(({ disk }) => disk)),
    grownHeapMb: mega(sizes.map(({ grownHeap }) => grownHeap)),
    heapMb: mega(memory.map(({ heap }) => heap)),
    residentMb: mega(memory.map(({ resident }) => resident)),
    restartMs: roundedMedian(restarts),
  };
}

process.exitCode = await runWith("bench:pruning", OPTIONS, benchPruning);
