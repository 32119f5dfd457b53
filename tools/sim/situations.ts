/**
 * Keeps a seed for each required situation, because a sample of runs misses the rare ones. A change of the code can
 * send a seed's run another way, so a seed that no longer reaches its situation is replaced.
 */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { addTally, type Part, type Tally } from "@/extras/simulator/campaigns/campaign";
import { writeDurablySync } from "@/lib/base/files/durable";
import { ROOT } from "@/lib/cli/tools";
import { runParts } from "./pool";

/** The campaign does not count this folder as code, so a new seed does not stop it. */
const FILE = resolve(ROOT, "tools/bench/results/situationSeeds.json");

/** By situation: the kind of run to search, and the seed that reached it last, or null if none is known. */
export type SituationSeeds = Record<string, { readonly kind: Part["kind"]; readonly seed: number | null }>;

export const situationSeeds = (file = FILE): SituationSeeds => JSON.parse(readFileSync(file, "utf8"));

/** Replays the stored seeds, and then searches the given seeds of each kind that has a situation left. */
export async function reachSituations(
  { from, count }: Pick<Part, "from" | "count">,
  onProgress: (sum: Tally) => void,
  file = FILE,
): Promise<Tally> {
  const seeds = situationSeeds(file);
  const left = new Map(Object.entries(seeds));

  function* search(): Generator<Part> {
    for (let seed = from; seed < from + count && left.size > 0; seed++)
      for (const kind of new Set([...left.values()].map((it) => it.kind))) yield partOf(kind, seed);
  }

  function keep({ kind, from: seed }: Part, { marks }: Tally): void {
    const found = Object.keys(marks).filter((situation) => left.has(situation));
    for (const situation of found) {
      left.delete(situation);
      seeds[situation] = { kind, seed };
    }
    if (found.length > 0) writeDurablySync(file, `${JSON.stringify(seeds, null, 2)}\n`);
  }

  const replayed = new Map<Part, Tally>();
  const tally = await runParts(storedParts(seeds), (sum, part, own) => {
    replayed.set(part, own);
    for (const [situation, { kind, seed }] of left)
      if (kind === part.kind && seed === part.from && situation in own.marks) left.delete(situation);
    onProgress(sum);
  });
  // The seed of another situation often serves as the replacement.
  for (const [part, own] of replayed) keep(part, own);
  const searched = await runParts(search(), (sum, part, own) => {
    keep(part, own);
    onProgress(sum);
  });
  addTally(tally, searched);
  return tally;
}

/** Many situations share a run. */
function storedParts(seeds: SituationSeeds): Iterable<Part> {
  const parts = Object.values(seeds).flatMap(({ kind, seed }) => (seed === null ? [] : partOf(kind, seed)));
  return new Map(parts.map((part) => [`${part.kind} ${part.from}`, part])).values();
}

const partOf = (kind: Part["kind"], seed: number): Part => ({ kind, from: seed, count: 1, seats: null });
