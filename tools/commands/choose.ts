/**
 * The start of `npm run bench`, `chaos` and `sim`, whose first argument may name one of several programs. The script
 * passes its own name, as in `choose.ts bench api --json`.
 */
import { readdirSync } from "node:fs";
import { basename, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { EXIT_USAGE, giveUp } from "@/lib/cli/command";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { namesText, programOf, splitCommand } from "@/tools/help";

const [script = "", word = "-"] = process.argv.slice(2);
const { name, args } = splitCommand(process.argv.slice(2));

if (name !== script || word.startsWith("-") || (script === "chaos" && isChaosFile(word))) {
  // The program runs in this process, so it receives Node's options and every signal once. The query loads the launcher again.
  const [launcher, program] = programArgs(programOf(name));
  process.argv = [process.execPath, launcher, program, ...args];
  await import(`${pathToFileURL(launcher).href}?chosen`);
} else {
  const orFile = script === "chaos" ? " No test file in e2e/chaos has that text in its name either." : "";
  process.exitCode = giveUp(`Unknown name: ${word}.${orFile}\n\n${namesText(script)}`, EXIT_USAGE);
}

/** Playwright also accepts a path, and a line number after a colon. */
function isChaosFile(text: string): boolean {
  const part = basename(text).replace(/(:\d+)+$/, "");
  return readdirSync(resolve(ROOT, "e2e/chaos")).some((file) => file.endsWith(".spec.ts") && file.includes(part));
}
