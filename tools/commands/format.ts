/** `npm run format`: lets Biome fix what it safely can. */
import { ok } from "@/lib/base/result";
import { runCommand } from "@/lib/cli/command";
import { runTool } from "@/lib/cli/tools";
import { helpText } from "@/tools/help";

const USAGE = helpText("format", "[PATH ...]", [["PATH", "a file or folder to format (default: the whole tree)"]]);

process.exitCode = await runCommand({
  usage: USAGE,
  read: ok,
  run: (args: readonly string[]) => runTool("@biomejs/biome", ["check", "--write", ...args]),
});
