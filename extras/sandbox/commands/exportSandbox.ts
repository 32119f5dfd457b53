/** `roundtable export-sandbox FOLDER` writes the sandbox as static files. */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { exportSandbox, SINGLE_FILE } from "@/extras/sandbox/cli/sandboxExport";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { buildWithOffers, OFFERED } from "@/lib/cli/build/offers";
import { runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";
import { IS_PACKAGE, ROOT } from "@/lib/cli/tools";

const USAGE = helpText("export-sandbox", "FOLDER", [
  ["FOLDER", `receives index.html, one folder and ${SINGLE_FILE}; replaces only an earlier export`],
]);

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<string, string> {
  const parsed = attemptParse(() => parseArgs({ args: [...args], allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const [target, ...more] = parsed.value.positionals;
  return target && more.length === 0 ? ok(target) : err(`got ${target ? 1 + more.length : "no"} folders, want one`);
}

async function run(target: string): Promise<number> {
  if (!IS_PACKAGE && (await buildWithOffers(process.stderr)) !== 0) return giveUp("the build failed");
  const exported = exportSandbox(join(IS_PACKAGE ? ROOT : join(OFFERED, "dist"), "sandbox"), target);
  if (!exported.ok) return giveUp(exported.error);
  console.log(`${target} holds the sandbox. Publish the folder on any web server, open it, and press Embed.`);
  console.log(`For a USB stick, copy ${SINGLE_FILE}, which needs no other file.`);
  return 0;
}

function giveUp(reason: string): number {
  console.error(`Cannot export the sandbox: ${reason}.`);
  return 1;
}
