/** Remembers the seed that has found each planted bug, because the search for a rare bug takes hundreds of runs. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { writeDurablySync } from "@/lib/base/files/durable";
import { ROOT } from "@/lib/cli/tools";

/** The campaign does not count this folder as code, so a new seed does not stop it. */
const FILE = resolve(ROOT, "tools/bench/results/mutantSeeds.json");
/** The search for one bug ends after this many seeds. */
const SEEDS_MAX = 5_000;

/** By the name of the bug. A bug that seed 0 finds needs no entry. */
export const knownSeeds = (): Readonly<Record<string, number>> => JSON.parse(readFileSync(FILE, "utf8"));

/** The known seed comes first. After a change of the rules it may miss the bug, so all other seeds follow. */
export const seedsToTry = (known = 0): readonly number[] => [...new Set([known, ...Array(SEEDS_MAX).keys()])];

export function rememberSeed(name: string, seed: number): void {
  const seeds = knownSeeds();
  if (seed === (seeds[name] ?? 0)) return;
  const sorted = Object.entries({ ...seeds, [name]: seed }).sort(([a], [b]) => (a < b ? -1 : 1));
  writeDurablySync(FILE, `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`);
}
