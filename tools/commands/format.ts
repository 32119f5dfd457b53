/** `npm run format`: generates the linter's import rules, which Biome needs, and then lets Biome fix what it safely can. */
import { ok } from "@/lib/base/result";
import { runCommand } from "@/lib/cli/command";
import { ROOT, runTool } from "@/lib/cli/tools";
import { writeFences } from "@/tools/build/fences";
import { helpText } from "@/tools/help";

const USAGE = helpText("format", "[PATH ...]", [["PATH", "a file or folder to format (default: the whole tree)"]]);

process.exitCode = await runCommand({
  usage: USAGE,
  read: ok,
  run(args: readonly string[]) {
    writeFences(ROOT);
    return runTool("@biomejs/biome", ["check", "--write", ...args]);
  },
});
