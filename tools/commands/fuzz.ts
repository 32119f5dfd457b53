/**
 * `npm run fuzz`: mutates valid messages, certificates, proofs, JSON and HTTP requests, and feeds them to the decoders
 * and verifiers. It also derives Ethereum chains from random payloads. A case fails on an exception, an accepted
 * mutation or a slow response. Each failure is printed with a command that reproduces it.
 */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { SIGNED } from "@/tools/fuzz/crypto";
import { DERIVATION } from "@/tools/fuzz/derivation";
import { SEALED } from "@/tools/fuzz/envelope";
import { fuzz } from "@/tools/fuzz/run";
import { SERVED } from "@/tools/fuzz/server";
import { STATES } from "@/tools/fuzz/states";
import { DECODERS, PROOFS } from "@/tools/fuzz/targets";
import { VERSION_3_DECODERS } from "@/tools/fuzz/version3";
import { runWith } from "@/tools/help";

const TARGETS = [...SIGNED, ...SEALED, ...SERVED, ...DECODERS, ...VERSION_3_DECODERS, ...PROOFS, DERIVATION, ...STATES];

const OPTIONS = {
  count: { type: "integer", what: "number of cases", min: 1, max: 1_000_000_000, default: 100_000 },
  seed: {
    type: "integer",
    what: "seed of the first case; later cases use the following seeds",
    min: 0,
    max: 2 ** 31,
    default: 0,
  },
  ethereum: { type: "flag", what: "give every case to the derivation of the Ethereum chain" },
  json: { type: "flag", what: "print the results as JSON" },
} as const satisfies Record<string, OptionSpec>;

const PROGRESS_MS = 5_000;

process.exitCode = await runWith("fuzz", OPTIONS, main);
// Does not wait for connections that the last cases left open.
setImmediate(() => process.exit());

async function main(options: Options<typeof OPTIONS>): Promise<number> {
  const startedMs = performance.now();
  let saidMs = startedMs;
  const targets = options.ethereum ? [{ ...DERIVATION, every: 1 }] : TARGETS;
  const tally = await fuzz(targets, options, (done) => {
    if (performance.now() - saidMs < PROGRESS_MS) return;
    saidMs = performance.now();
    console.error(`… ${done} cases`);
  });
  const seconds = Math.round((performance.now() - startedMs) / 100) / 10;
  if (options.json) console.log(JSON.stringify({ ...options, ...tally, seconds }, null, 1));
  else {
    for (const [name, cases] of Object.entries(tally.cases)) console.log(`${String(cases).padStart(9)}  ${name}`);
    console.log(
      `${tally.failures.length} failures in ${seconds} s, the slowest case took ${Math.ceil(tally.slowestMs)} ms`,
    );
  }
  for (const { seed, target, detail } of tally.failures)
    console.error(
      `npm run fuzz -- --seed ${seed} --count 1${options.ethereum ? " --ethereum" : ""}  # ${target}: ${detail}`,
    );
  return tally.failures.length === 0 ? 0 : 1;
}
