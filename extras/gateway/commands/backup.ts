/** `roundtable backup FOLDER` copies a gateway's data folder, also while the gateway runs. */
import { parseArgs } from "node:util";
import { backUp, omissionsOf } from "@/extras/gateway/backup";
import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";

const DATA = ".data/gateway";

const USAGE = helpText("backup", "FOLDER [options]", [
  ["FOLDER", "the new folder for the copy; an existing folder is never overwritten"],
  ["--data <text>", `the gateway's data folder (default ${DATA})`],
]);

interface CommandOptions {
  readonly target: string;
  readonly data: string;
}

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<CommandOptions, string> {
  const options = { data: { type: "string", default: DATA } } as const;
  const parsed = attemptParse(() => parseArgs({ args: [...args], options, allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const { values, positionals } = parsed.value;
  const [target] = positionals;
  if (!target || positionals.length > 1) return err(`got ${target ? positionals.length : "no"} folders, want one`);
  return ok({ target, data: values.data });
}

async function run({ target, data }: CommandOptions): Promise<number> {
  const tables = await backUp(data, target);
  if (!tables.ok) {
    console.error(`Cannot back up the gateway: ${tables.error}.`);
    return 1;
  }
  console.log(`${target} holds ${countOf(tables.value.length, "table")}: ${tables.value.join(", ")}`);
  for (const omission of omissionsOf(data)) console.error(`Warning: ${omission}`);
  return 0;
}
