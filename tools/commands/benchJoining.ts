/** `npm run bench:joining`: compares a newcomer's time until it votes at two ages of a table of genesis version 3. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { present } from "@/lib/base/assert";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { removeTreeSync } from "@/lib/files/rename";
import { ageTable, measureJoin } from "@/tools/bench/joining/measure";
import { type JoiningRun, joiningTable } from "@/tools/bench/joining/results";
import { commandNow, originNow } from "@/tools/bench/origin";
import { p50 } from "@/tools/bench/statistics";
import { writeFigures } from "@/tools/bench/stored";
import { runWith } from "@/tools/help";

const OPTIONS = {
  window: { type: "integer", what: "the table's dedupWindow", min: 1_024, max: 2 ** 22, default: 2 ** 16 },
  times: { type: "integer", what: "joins at each age; the median is reported", min: 1, max: 99, default: 9 },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in bench/joining.json, which git ignores" },
} as const satisfies Record<string, OptionSpec>;

const AGES = [2, 10];
/** The time at the higher age may exceed the time at the lower age by this share. Otherwise the exit code is 1. */
const GROWTH_MAX = 0.2;

process.exitCode = await runWith("bench:joining", OPTIONS, benchJoining);

async function benchJoining({ window, times, json, save }: Options<typeof OPTIONS>): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-joining-"));
  try {
    const runs = await measureAges(folder, window, times);
    const results = { ...originNow(), command: commandNow("bench:joining"), window, runs };
    console.log(json ? JSON.stringify(results, null, 1) : joiningTable(results));
    if (save) writeFigures("joining", results);
    const growth = present(runs[1], "the old table").voteMs / present(runs[0], "the young table").voteMs - 1;
    console.error(`The time changes by ${(100 * growth).toFixed(0)} %. The limit is +${100 * GROWTH_MAX} %.`);
    return growth <= GROWTH_MAX ? 0 : 1;
  } finally {
    removeTreeSync(folder);
  }
}

async function measureAges(folder: string, window: number, times: number): Promise<JoiningRun[]> {
  console.error("… writing the chain");
  const aged = await ageTable(folder, window, AGES);
  const joins: { age: number; voteMs: number; receivedBytes: number }[] = [];
  // The first pass warms up the JIT compiler. The ages alternate, because a machine's speed can change within minutes.
  for (let time = -1; time < times; time++)
    for (const [i, age] of AGES.entries()) {
      const measured = await measureJoin(aged, present(aged.paths[i], "the store of an age"));
      console.error(`… ${age} windows: ${measured.voteMs.toFixed(0)} ms`);
      if (time >= 0) joins.push({ age, ...measured });
    }
  return AGES.map((age) => {
    const own = joins.filter((it) => it.age === age);
    return {
      age,
      transactions: age * window,
      voteMs: Math.round(p50(own.map(({ voteMs }) => voteMs))),
      receivedMb: p50(own.map(({ receivedBytes }) => receivedBytes / 2 ** 20)),
    };
  });
}
