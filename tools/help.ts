/**
 * The developer commands: their names, summaries and programs, and their `--help` texts. A name such as `bench api` is a
 * script of package.json followed by its first argument.
 */
import { assert } from "@/lib/base/assert";
import { type OptionSpec, type Options, optionRows, parseOptions } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import { alignedRows, type HelpRow, helpText as helpTextWithTitle } from "@/lib/cli/help";

export const TOOL_SUMMARIES = {
  dev: "Starts the Next.js development server.",
  build: "Creates the production build.",
  test: "Runs the tests.",
  format: "Formats the sources and the Markdown files, and applies the linter's safe fixes.",
  docs: "Regenerates the marked blocks of docs/reference from the code.",
  sdk: "Builds the roundtable-sdk package.",
  wasm: "Compiles the WebAssembly modules for VRF proofs, signatures and the EVM. Requires Rust.",
  shots: "Takes screenshots of the web UI from real browser tabs.",
  demo: "Submits transactions to real browser tabs and prints throughput and latency.",
  campaign: "Runs every kind of long test, resumes after an interruption, and stores the results. Requires Linux.",
  fuzz: "Feeds mutated messages, proofs, JSON and HTTP requests to every decoder and verifier.",
  sim: "Runs validators in a deterministic simulation with network faults, crashes and Byzantine validators.",
  "sim mutants": "Plants known bugs in a copy of the sources and checks that the simulator finds each bug.",
  "sim model": "Checks every reachable state of small models of the voting rules, set changes and the revival.",
  chaos: "Runs the long browser tests, which kill, freeze and disconnect tabs and wipe their storage.",
  "chaos scenarios": "Runs the lab's scenarios on four real browser tabs.",
  "chaos hour": "Injects random faults into real browser tabs while transactions are submitted.",
  "chaos soak": "Runs a table for hours while members join and leave, and fails if a process leaks resources.",
  "chaos servers": "Kills web servers and their Postgres database, and checks that no acknowledged data is lost.",
  bench: "Maintains the stored results in tools/bench/results/.",
  "bench all": "Reruns every benchmark of the manual and stores the results. Requires Linux and Go.",
  "bench beside": "Compares tabs and the HTTP API with four CometBFT nodes, also across distant sites. Requires Go.",
  "bench ui": "Measures the CPU use and the loading time of real browser tabs.",
  "bench api": "Measures the HTTP API and the SDK: latency, large transactions, many readers, catch-up and overload.",
  "bench features": "Times the features through each interface, on a small and on a large input. Requires Linux.",
  "bench evm": "Measures the Ethereum chain of a devnet beside anvil.",
  "bench sealed": "Measures sealed transactions on devnets of 4, 7 and 16 seats.",
  "bench seats": "Measures how latency and traffic scale with the number of validators.",
  "bench timing": "Simulates the situations that people meet, and fails if a wait has become too long.",
  "bench relay": "Measures the latency, CPU use and fairness of the server's relay. Requires Linux.",
  "bench bridge": "Measures deposits and withdrawals on a devnet with a Layer 1.",
  "bench surface": "Measures an honest client's response times while the server is flooded with requests.",
} as const;

export type ToolName = keyof typeof TOOL_SUMMARIES;

export const isToolName = (name: string): name is ToolName => Object.hasOwn(TOOL_SUMMARIES, name);

/** The program of `bench api` is tools/commands/benchApi.ts. */
export const programOf = (name: ToolName): string =>
  `tools/commands/${name.replace(/ (.)/, (_, letter: string) => letter.toUpperCase())}.ts`;

/** Splits a developer script and its arguments, such as `bench api --json`, into a command and the command's arguments. */
export function splitCommand([script = "", ...args]: readonly string[]): { name: ToolName; args: readonly string[] } {
  assert(isToolName(script), `${script} is a developer script`);
  const name = `${script} ${args[0]}`;
  return isToolName(name) ? { name, args: args.slice(1) } : { name: script, args };
}

/** Lists the names that the script takes as its first argument. Empty if it takes none. */
export function namesText(script: string): string {
  const rows = Object.entries(TOOL_SUMMARIES).flatMap(([name, summary]): HelpRow[] =>
    name.startsWith(`${script} `) ? [[name.slice(script.length + 1), summary]] : [],
  );
  if (rows.length === 0) return "";
  return [
    `npm run ${script} -- NAME [options] runs one of these, each with its own --help:`,
    ...alignedRows(rows),
  ].join("\n");
}

/** @param takes the arguments that follow the command's name, e.g. `FILE [options]` */
export function helpText(name: ToolName, takes: string, rows: readonly HelpRow[], note?: string): string {
  const [script = name, ...words] = name.split(" ");
  const title = { name: script, summary: TOOL_SUMMARIES[name] };
  const own = helpTextWithTitle(title, [...words, takes].join(" ").trimEnd(), rows, note);
  return `${own}\n\n${namesText(name)}`.trimEnd();
}

/** Parses the options in `spec` and runs the command. Resolves to the exit code. */
export function runWith<S extends Record<string, OptionSpec>>(
  name: ToolName,
  spec: S,
  run: (options: Options<S>) => number | Promise<number>,
): Promise<number> {
  const rows = optionRows(spec);
  const usage = helpText(name, rows.length === 0 ? "" : "[options]", rows);
  return runCommand({ usage, read: (args) => parseOptions(spec, args), run });
}
