/**
 * `npm run bench -- all`: runs the benchmarks of the manual one after another, each with `--save`. A command that fails
 * does not stop the others, because the whole run is long.
 */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { run } from "@/lib/cli/tools";
import { parseNames } from "@/tools/bench/api/options";
import { BENCHMARKS, commandsOf, SUITE, typedCommand } from "@/tools/bench/suite";
import { markdownTable } from "@/tools/bench/table";
import { runWith } from "@/tools/help";

const OPTIONS = {
  only: { type: "text", what: "comma-separated list of the benchmarks to run", default: BENCHMARKS.join(",") },
  smoke: { type: "flag", what: "test the benchmarks with the shortest settings, and store nothing" },
  list: { type: "flag", what: "print the commands, without measuring" },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runWith("bench all", OPTIONS, benchAll);

async function benchAll({ only, smoke, list }: Options<typeof OPTIONS>): Promise<number> {
  const names = parseNames("only", only, BENCHMARKS);
  if (!names.ok) {
    console.error(names.error);
    return EXIT_USAGE;
  }
  const commands = commandsOf(names.value, { smoke });
  if (list) {
    console.log(commands.map(typedCommand).join("\n"));
    return 0;
  }
  if (!smoke)
    console.error(`Estimated duration: ${names.value.reduce((sum, name) => sum + SUITE[name].minutes, 0)} min.`);
  const outcomes = [];
  // `run` passes the signal on to the current command, and keeps this process alive.
  const stopped = new AbortController();
  process.once("SIGTERM", () => stopped.abort());
  for (const command of commands) {
    if (stopped.signal.aborted) return 1;
    console.error(`\n${typedCommand(command)}`);
    const [script = "", ...args] = command.split(" ");
    const startMs = performance.now();
    const code = await run("npm", ["run", "--silent", script, "--", ...args]);
    outcomes.push({ command, code, minutes: (performance.now() - startMs) / 60_000 });
  }
  const rows = outcomes.map(({ command, code, minutes }) => [typedCommand(command), minutes.toFixed(1), String(code)]);
  console.log(`\n${markdownTable([["command", "minutes", "exit code"], ...rows])}`);
  return outcomes.every(({ code }) => code === 0) ? 0 : 1;
}
