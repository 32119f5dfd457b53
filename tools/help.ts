/** The one-line summaries of the developer commands, and the functions of lib/cli that print them for `--help`. */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { runWith as runWithTitle } from "@/lib/cli/command";
import { type HelpRow, helpText as helpTextWithTitle, SUMMARIES } from "@/lib/cli/help";

/** The summaries of the product commands and the developer commands, by the name that follows `npm run`. */
export const ALL_SUMMARIES = {
  ...SUMMARIES,
  help: "Lists every script by purpose.",
  dev: "Starts the Next.js development server.",
  build: "Creates the production build.",
  test: "Runs the tests.",
  demo: "Submits transactions to real browser tabs and prints throughput and latency.",
  scenarios: "Runs the lab's scenarios on four real browser tabs.",
  campaign: "Runs every kind of long test, resumes after an interruption, and stores the results. Requires Linux.",
  chaos: "Runs the long browser tests, which kill, freeze and disconnect tabs and wipe their storage.",
  "chaos:hour": "Injects random faults into real browser tabs while transactions are submitted.",
  "chaos:soak": "Runs a table for hours while members join and leave, and fails if a process leaks resources.",
  "chaos:servers": "Kills web servers and their Postgres database, and checks that no acknowledged data is lost.",
  shots: "Takes screenshots of the web UI from real browser tabs.",
  bench: "Runs the microbenchmarks, or maintains the stored results in bench/.",
  "bench:all": "Reruns every benchmark of the manual and stores the results. Requires Linux and Go.",
  "bench:ui": "Measures the web UI's script size, CPU use, frame rate and memory in a real browser.",
  "bench:surface": "Measures an honest client's response times while the server is flooded with requests.",
  "bench:sealed": "Measures sealed transactions on devnets of 4, 7 and 16 seats.",
  "bench:evm": "Measures the Ethereum chain of a devnet beside anvil.",
  "bench:timing": "Simulates the situations that people meet, and fails if a wait has become too long.",
  "bench:seats": "Measures how latency and traffic scale with the number of validators.",
  "bench:relay": "Measures the latency, CPU use and fairness of the server's relay. Requires Linux.",
  "bench:bridge": "Measures deposits and withdrawals on a devnet with a Layer 1.",
  "bench:beside": "Compares tabs and the HTTP API with four CometBFT nodes, also across distant sites. Requires Go.",
  "bench:api": "Measures the HTTP API and the SDK: latency, large transactions, many readers, catch-up and overload.",
  fuzz: "Feeds mutated messages, proofs, JSON and HTTP requests to every decoder and verifier.",
  sim: "Runs validators in a deterministic simulation with network faults, crashes and Byzantine validators.",
  "sim:mutants": "Plants known bugs in a copy of the sources and checks that the simulator finds each bug.",
  "sim:model": "Checks every reachable state of small models of the voting rules, set changes and the revival.",
  sdk: "Builds the roundtable-sdk package.",
  wasm: "Compiles the WebAssembly modules for VRF proofs, signatures and the EVM. Requires Rust.",
  layers: "Generates the import rules in tools/layers/layers.biome.json from tools/layers/layers.ts.",
  docs: "Regenerates the marked blocks of docs/reference from the code.",
} as const;

export type CommandName = keyof typeof ALL_SUMMARIES;

const titleOf = (name: CommandName) => ({ name, summary: ALL_SUMMARIES[name] });

/** @param takes the arguments that follow the command's name, e.g. `FILE [options]` */
export const helpText = (name: CommandName, takes: string, rows: readonly HelpRow[], note?: string): string =>
  helpTextWithTitle(titleOf(name), takes, rows, note);

/** Parses the options in `spec` and runs the command. Resolves to the exit code. */
export const runWith = <S extends Record<string, OptionSpec>>(
  name: CommandName,
  spec: S,
  run: (options: Options<S>) => number | Promise<number>,
): Promise<number> => runWithTitle(titleOf(name), spec, run);
