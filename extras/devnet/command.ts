/** Runs `roundtable start` or `roundtable devnet` for a test, on a loopback port and with a temporary folder. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { existsSync, mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { LOOPBACK_ORIGINS } from "@/lib/base/loopback";
import { NO_PLUG_AND_PLAY } from "@/lib/base/npmCommands";
import { OWNED_FOLDER_VARIABLE, OWNED_PRIVATE_VARIABLE, OWNED_VARIABLE } from "@/lib/base/owned";

export interface Command {
  /** The temporary folder, in which a server runs. */
  readonly folder: string;
  /** Resolves to the first line of the standard output that matches. Rejects with the log if the process ends before. */
  readonly ready: Promise<string>;
  /** The end of all that the process has printed. */
  log(): string;
  /** Resolves when the process and its children have ended, and the folder is deleted. */
  stop(): Promise<void>;
  isStopped(): boolean;
  /** Ends the process, and starts another with the same folder. Resolves as `ready` does. */
  restart(moreArgs: readonly string[]): Promise<string>;
}

/** Only these pass. An app's own `PORT` or `DATABASE_URL` must not configure Roundtable. */
const INHERITED = /^(PATH|HOME|USERPROFILE|TMPDIR|TEMP|TMP|SYSTEMROOT|LD_LIBRARY_PATH|NODE_EXTRA_CA_CERTS)$/i;
const LOOPBACK = { HOSTNAME: "127.0.0.1", PORT: "0", STUN_PORT: "0", GATEWAY_HOST: "127.0.0.1", GATEWAY_PORT: "0" };
/** Windows kills a child together with its parent unless it is detached, and the command could not delete its folder. */
const OUTLIVING = { detached: process.platform === "win32", windowsHide: true };
const LOG_LINES_MAX = 2_000;
/** A command that has not ended by then is killed. Its children notice that, and end. */
const STOP_MS = 15_000;

export function startCommand(
  name: "start" | "devnet",
  args: readonly string[],
  isReady: RegExp,
  more: Readonly<Record<string, string>> = {},
): Command {
  if (process.versions.pnp !== undefined) throw new Error(NO_PLUG_AND_PLAY);
  const folder = resolve(mkdtempSync(join(tmpdir(), "roundtable-test-")));
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([key]) => INHERITED.test(key)));
  // Each Node.js process parses these certificates at its start, and a devnet uses TLS only for another program's Layer 1.
  if (name === "devnet" && !args.some((arg) => arg.startsWith("--l1-url"))) delete inherited.NODE_EXTRA_CA_CERTS;
  // The command ends when its standard input closes, and so also if this process is killed.
  const owned = { NODE_ENV: "production", [OWNED_VARIABLE]: "1", [OWNED_FOLDER_VARIABLE]: folder } as const;
  // A server writes into its working directory. A devnet only resolves the user's paths there.
  const cwd = name === "start" ? folder : process.cwd();
  const lines: string[] = [];
  const note = (line: string): void => void (lines.push(line) > LOG_LINES_MAX && lines.shift());
  const log = (): string => lines.join("\n");
  function start(moreArgs: readonly string[] = []): Run {
    const env = {
      ...inherited,
      ...LOOPBACK,
      API_ORIGINS: LOOPBACK_ORIGINS,
      ...more,
      ...owned,
      [OWNED_PRIVATE_VARIABLE]: isPrivate(args, more) ? "1" : "0",
      ROUNDTABLE_ENV_FILES: "0",
    };
    const child = spawn(process.execPath, [...programOf(name), ...args, ...moreArgs], { cwd, env, ...OUTLIVING });
    return runOf(child, isReady, note, () => `roundtable ${name} has ended before it was ready:\n${log()}`);
  }
  let run = start();
  let stopped: Promise<void> | undefined;
  return {
    folder,
    ready: run.ready,
    log,
    isStopped: () => stopped !== undefined,
    async restart(moreArgs) {
      await run.end("restart");
      if (stopped !== undefined) throw new Error(`roundtable ${name} was stopped during its restart.`);
      run = start(moreArgs);
      return run.ready;
    },
    stop() {
      stopped ??= run.end("").then(() => rm(folder, { recursive: true, force: true, maxRetries: 3 }));
      return stopped;
    },
  };
}

/** False if the options name an address to listen on or a proxy, through which strangers may connect. */
export const isPrivate = (args: readonly string[], env: Readonly<Record<string, string>>): boolean =>
  !args.some((arg) => /^--host(=|$)/.test(arg)) && env.HOSTNAME === undefined && env.TRUST_PROXY === undefined;

interface Run {
  readonly ready: Promise<string>;
  /** Closes the standard input after this text. A signal would kill the process on Windows. */
  end(input: string): Promise<void>;
}

function runOf(
  child: ChildProcessWithoutNullStreams,
  isReady: RegExp,
  note: (line: string) => void,
  failure: () => string,
): Run {
  child.on("error", ({ message }) => note(message));
  // The process may have ended by itself.
  child.stdin.on("error", () => undefined);
  const handles = [child, ...child.stdio.filter((pipe) => pipe instanceof Socket)];
  // The children share the output, so it closes when the last of them has ended.
  const closed = new Promise((done) => child.once("close", done));
  const ready = new Promise<string>((found, fail) => {
    createInterface(child.stderr).on("line", note);
    createInterface(child.stdout).on("line", (line) => {
      if (!isReady.test(line)) return note(line);
      // A test that fails before its `stop` must not hang the runner.
      if (!child.stdin.writableEnded) for (const handle of handles) handle.unref();
      found(line);
    });
    void closed.then(() => fail(new Error(failure())));
  });
  return {
    ready,
    async end(input) {
      for (const handle of handles) handle.ref();
      child.stdin.end(input, () => child.stdin.destroy());
      const late = setTimeout(() => child.kill("SIGKILL"), STOP_MS);
      await closed;
      clearTimeout(late);
    },
  };
}

/** The package has the command beside this module's folder, and a checkout has its sources. */
function programOf(name: string): readonly string[] {
  const above = resolve(import.meta.dirname, "..");
  const bundled = join(above, "cli.mjs");
  if (existsSync(bundled)) return [bundled, name];
  const commands = name === "start" ? "../lib/commands" : "devnet/commands";
  return [join(above, "../lib/cli/run.mjs"), join(above, commands, `${name}.ts`)];
}
