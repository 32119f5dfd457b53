/**
 * Runs the project's tools as child processes. Each is started by its JavaScript entry point and never through a shell,
 * so that commands behave the same on every platform.
 */
import { type SpawnOptions, spawn } from "node:child_process";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { npxCommand } from "@/lib/base/npmCommands";

const AS_LOADED = packageFolder(dirname(fileURLToPath(import.meta.url)));

/** True in the package, which has the built page and no sources. */
export const IS_PACKAGE = !existsSync(resolve(AS_LOADED, "app"));

/**
 * The absolute path of the repository's root. In the package it is `dist`, which has the same layout of served files.
 */
export const ROOT = IS_PACKAGE ? AS_LOADED : truePath(AS_LOADED);

/** The command line that a user would type to run `command` with `args`, given how this process was started. */
export function typed(command: string, args = ""): string {
  if (IS_PACKAGE) return `${launcherOf(resolve(ROOT, ".."), process.env)} ${command} ${args}`.trimEnd();
  const script = command === "start" || command === "test" ? `npm ${command}` : `npm run ${command}`;
  return args === "" ? script : `${script} -- ${args}`;
}

/** Keeps Next.js from applying .env files in the middle of a start or a build. */
export const NO_ENV_FILES = { __NEXT_PROCESSED_ENV: "true" };

/** Switches Next's telemetry off. */
export const QUIET_ENV = { ...process.env, NEXT_TELEMETRY_DISABLED: "1" };

/** The arguments that make Node run a package's command, e.g. `["/…/node_modules/next/dist/bin/next"]`. */
export function toolEntry(packageName: string): string {
  const manifestPath = resolve(ROOT, "node_modules", packageName, "package.json");
  const { bin } = JSON.parse(readFileSync(manifestPath, "utf8")) as { bin: string | Record<string, string> };
  const entry = typeof bin === "string" ? bin : Object.values(bin)[0];
  if (entry === undefined) throw new Error(`${packageName} has no executable. The installation may be incomplete.`);
  return resolve(dirname(manifestPath), entry);
}

/** Runs a package's command in the repository's root with its output shown. Resolves to the exit code. */
export const runTool = (packageName: string, args: readonly string[]): Promise<number> =>
  run(process.execPath, [toolEntry(packageName), ...args]);

/**
 * The arguments that make Node run one of our own programs in TypeScript, such as `tools/commands/sim.ts`.
 * @param root the sources it runs, ours or a copy
 */
export const programArgs = (path: string, root = ROOT): readonly [launcher: string, program: string] => [
  resolve(root, "lib/cli/run.mjs"),
  resolve(root, path),
];

/** The same for a command, such as `validator`, whose source the checkout's script names. */
export function scriptArgs(command: string, root = ROOT): ReturnType<typeof programArgs> {
  const { scripts } = JSON.parse(readFileSync(resolve(root, "package.json"), "utf8"));
  return programArgs(scripts[command].split(" ").at(-1), root);
}

/** The exit code that shells give a process after Ctrl+C. */
export const INTERRUPTED = 130;

/**
 * Resolves to the exit code; a child that never started, or was ended by another signal than Ctrl+C, counts as 1. SIGTERM is passed on to
 * the child; an interrupt at the terminal reaches both processes anyway.
 */
export function run(command: string, args: readonly string[], options: SpawnOptions = {}): Promise<number> {
  return new Promise((done) => {
    const child = spawn(command, args, { cwd: ROOT, env: QUIET_ENV, stdio: "inherit", ...options });
    const end = (): boolean => child.kill("SIGTERM");
    const settle = (code: number): void => {
      process.off("SIGTERM", end);
      done(code);
    };
    process.on("SIGTERM", end);
    child.once("error", () => settle(1));
    child.once("exit", (code, signal) => settle(code ?? (signal === "SIGINT" ? INTERRUPTED : 1)));
  });
}

/** The nearest folder with a package.json, searching upwards from `folder`. */
function packageFolder(folder: string): string {
  const above = dirname(folder);
  return folder === above || existsSync(join(folder, "package.json")) ? folder : packageFolder(above);
}

/**
 * After `cd c:\…` on Windows, Node keeps the small drive letter, and would load a tool under two spellings of its path.
 * run.mjs has a copy, because it cannot import TypeScript.
 */
function truePath(path: string): string {
  try {
    const real = realpathSync.native(path);
    // A network drive keeps its letter, because cmd cannot work in a UNC path.
    return real.startsWith("\\\\") ? path : real;
  } catch {
    // Some RAM disks have no true path.
    return path;
  }
}

// The command line that runs the installed package, for `--help` and error messages.

/**
 * Never returns a bare `npx roundtable`: if the package is not installed, that would fetch an unrelated package from
 * the registry.
 * @param folder the installed package's folder, `…/node_modules/roundtable`
 */
export function launcherOf(folder: string, env: { readonly [name: string]: string | undefined }): string {
  const source = npxSource(resolve(folder, "../.."));
  if (source !== null) return /^https?:/.test(source) ? npxCommand(source) : `npx --yes "${source}"`;
  // npm sets this variable for `npx` and for a project's scripts; the package is then a dependency of the project.
  return env.npm_command === undefined ? "roundtable" : "npx --no-install roundtable";
}

/** The address or file from which npx installed the package into its cache; null if `project` is not in that cache. */
function npxSource(project: string): string | null {
  if (basename(resolve(project, "..")) !== "_npx") return null;
  try {
    const source: string = JSON.parse(readFileSync(join(project, "package.json"), "utf8")).dependencies.roundtable;
    // npx would treat an absolute path without `file:` as a program. A password in a URL must not reach a log.
    if (source.startsWith("file:")) return `file:${resolve(project, source.slice("file:".length))}`;
    return source.replace(/^(https?:\/\/)[^/]*@/, "$1");
  } catch {
    return null;
  }
}
