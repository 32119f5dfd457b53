/**
 * `npm run sim -- mutants`: plants each known bug in a copy of the sources, and counts the seeds until the simulator finds
 * it. Arguments select bugs by part of their name. Exit codes: 0 all bugs found, 1 a bug was not found or a seed fails without one, 64 invalid
 * arguments.
 */
import { availableParallelism } from "node:os";
import { type Failure, type Part, runPart } from "@/extras/simulator/campaigns/campaign";
import { countOf } from "@/lib/base/format";
import { upperMedian } from "@/lib/base/statistics";
import { runCommand } from "@/lib/cli/command";
import { helpText } from "@/tools/help";
import type { Mutant } from "@/tools/sim/mutant";
import { type Hunt, parseMutantArgs } from "@/tools/sim/mutantArgs";
import { knownSeeds, rememberSeed, seedsToTry } from "@/tools/sim/mutantSeeds";
import { plant } from "@/tools/sim/overlay";
import { startWorker, tallyOf } from "@/tools/sim/pool";

export interface Found {
  readonly name: string;
  /** The number of seeds tried, the remembered one first. Null if the bug was not found. */
  readonly seeds: number | null;
  readonly invariant: string | null;
  readonly detail: string | null;
  readonly seconds: number;
}

const USAGE = helpText("sim mutants", "[WORD ...] [options]", [
  ["WORD", "plant only the bugs whose name contains this text (default: all)"],
  ["--slice <k>/<n>", "plant only every n-th of these bugs, starting with the k-th"],
  ["--json", "print the results as JSON"],
]);

process.exitCode = await runCommand({ usage: USAGE, read: parseMutantArgs, run: hunt });

async function hunt({ chosen, json }: Hunt): Promise<number> {
  const found: Found[] = [];
  const waiting = [...chosen];
  const work = async (): Promise<void> => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      const result = await findOne(mutant);
      found.push(result);
      if (!json) console.log(lineOf(result));
    }
  };
  await Promise.all(Array.from({ length: Math.min(chosen.length, availableParallelism()) }, work));
  const seeds = found.flatMap((result) => (result.seeds === null ? [] : [result.seeds]));
  const median = upperMedian(seeds);
  if (json)
    console.log(JSON.stringify({ planted: chosen.length, found: seeds.length, median, mutants: found }, null, 1));
  else
    console.log(
      `${seeds.length} of ${chosen.length} found${median === null ? "" : `, median ${countOf(median, "seed")}`}`,
    );
  return seeds.length === chosen.length ? 0 : 1;
}

async function findOne(mutant: Mutant): Promise<Found> {
  const startedMs = performance.now();
  const overlay = plant(mutant);
  const worker = startWorker(overlay.root);
  try {
    let first: Failure | null = null;
    const seeds = seedsToTry(knownSeeds()[mutant.name]);
    for (const from of seeds) {
      const part: Part = { kind: mutant.hunt ?? "swarm", from, count: 1, seats: null };
      first = (await tallyOf(worker, part)).failures[0] ?? null;
      if (first !== null) break;
    }
    if (first !== null) {
      await requireClean(mutant, first.seed);
      rememberSeed(mutant.name, first.seed);
    }
    return {
      name: mutant.name,
      seeds: first === null ? null : seeds.indexOf(first.seed) + 1,
      invariant: first?.invariant ?? null,
      detail: first?.detail.split("\n")[0]?.slice(0, 200) ?? null,
      seconds: Math.round((performance.now() - startedMs) / 100) / 10,
    };
  } finally {
    worker.kill();
    overlay.remove();
  }
}

/** A seed that also fails without the planted bug has found a real bug, and says nothing about the planted one. */
async function requireClean({ hunt: kind = "swarm" }: Mutant, seed: number): Promise<void> {
  const [failure] = (await runPart({ kind, from: seed, count: 1, seats: null })).failures;
  if (failure !== undefined) throw new Error(`${kind} seed ${seed} fails without a planted bug: ${failure.detail}`);
}

function lineOf({ name, seeds, detail, seconds }: Found): string {
  const needed = seeds === null ? "NOT FOUND" : countOf(seeds, "seed");
  return `${needed.padStart(10)}  ${name} (${seconds} s): ${detail ?? ""}`;
}
