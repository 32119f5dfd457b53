/** Reads the `--help` text of every command, for tests that compare flags with the documentation. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { SUMMARIES } from "@/lib/cli/help";
import { ROOT } from "@/lib/cli/tools";
import { isToolName, programOf, TOOL_SUMMARIES } from "@/tools/help";

const { scripts } = JSON.parse(readFileSync(resolve(ROOT, "package.json"), "utf8")) as {
  readonly scripts: Readonly<Record<string, string>>;
};
/** The scripts in package.json, by name, without the hooks that only a package manager runs. */
export const SCRIPTS = Object.fromEntries(Object.entries(scripts).filter(([name]) => !/^(pnpm:|postpack$)/.test(name)));

/** The program of each product command and each developer command, by the command's name. */
export const PROGRAMS: ReadonlyMap<string, string> = new Map(
  Object.keys({ ...SUMMARIES, ...TOOL_SUMMARIES }).map((name) => [
    name,
    isToolName(name) ? programOf(name) : (SCRIPTS[name]?.split(" ")[2] ?? ""),
  ]),
);

let help: Promise<ReadonlyMap<string, string>> | undefined;

/** Loads every command in this process and captures its help. The result is cached, because a module runs only once. */
export function readHelp(): Promise<ReadonlyMap<string, string>> {
  help ??= loadAll();
  return help;
}

async function loadAll(): Promise<ReadonlyMap<string, string>> {
  const told = new Map<string, string>();
  const { argv, exit, exitCode } = process;
  const { log } = console;
  let printed: string[] = [];
  console.log = (...texts: readonly string[]) => void printed.push(...texts);
  // Some commands call process.exit. Its type says that it never returns, but here it must.
  process.exit = (() => undefined) as typeof exit;
  // Under `node -e`, argv names no script. Without a stand-in, each command would miss the flag, and run.
  process.argv = [process.execPath, argv[1] ?? "help", "--help"];
  try {
    for (const [name, program] of PROGRAMS) {
      printed = [];
      await import(/* @vite-ignore */ pathToFileURL(resolve(ROOT, program)).href);
      told.set(name, printed.join("\n"));
    }
    // The fuzz command calls process.exit in a later turn of the event loop.
    await new Promise(setImmediate);
  } finally {
    console.log = log;
    Object.assign(process, { argv, exit, exitCode });
  }
  return told;
}

/** The flags that occur in a text, without their dashes. */
export const flagsIn = (text: string): readonly string[] =>
  Array.from(text.matchAll(/(?<![\w-])--([a-z][a-z-]*)/g), ([, flag]) => flag as string);
