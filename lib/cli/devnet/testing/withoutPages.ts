/** `roundtable devnet` without the build of the page, which takes a minute and which programs do not need. */
import { runCommand } from "@/lib/cli/command";
import { logOutputOf, runDevnet } from "@/lib/cli/devnet/devnet";
import { readWanted, USAGE, type Wanted } from "@/lib/cli/devnet/options";
import { type Log, withLog } from "@/lib/cli/log";

const run = (wanted: Wanted, log: Log): Promise<number> => runDevnet(wanted, log, async () => true);

process.exit(await runCommand({ usage: USAGE, read: readWanted, run: withLog("devnet", run, logOutputOf) }));
