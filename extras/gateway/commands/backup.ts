/** `roundtable backup FOLDER` copies a gateway's data folder, also while the gateway runs. */
import { parseArgs } from "node:util";
import { backUp } from "@/extras/gateway/backup";
import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { giveUp, runCommand } from "@/lib/cli/command";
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
  const backup = await backUp(data, target);
  if (!backup.ok) return giveUp(`Cannot back up the gateway: ${backup.error}.`);
  const { tables, omissions } = backup.value;
  console.log(`${target} holds ${countOf(tables.length, "table")}${tables.length > 0 ? ": " : ""}${tables.join(", ")}`);
  for (const omission of omissions) console.error(`Warning: ${omission}`);
  return 0;
}
