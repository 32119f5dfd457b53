/** `roundtable devnet` without the build of the page, which takes a minute and which programs do not need. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { logOutputOf, runDevnet } from "@/extras/devnet/cli/devnet";
import { type CommandOptions, readOptions, USAGE } from "@/extras/devnet/cli/options";
import { runCommand } from "@/lib/cli/command";
import { type Log, withLog } from "@/lib/cli/log";
import { ROOT } from "@/lib/cli/tools";

/** The web server lists this folder when it starts. */
async function build(): Promise<boolean> {
  mkdirSync(join(ROOT, ".next", "static"), { recursive: true });
  return true;
}

const run = (options: CommandOptions, log: Log): Promise<number> => runDevnet(options, log, build);

process.exit(await runCommand({ usage: USAGE, read: readOptions, run: withLog("devnet", run, logOutputOf) }));
