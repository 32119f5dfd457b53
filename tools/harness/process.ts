/** Starts a program for a test or a benchmark, reads its output, waits until it is ready, and ends it. */
import { type ChildProcess, type Serializable, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import { QUIET_ENV, ROOT } from "@/lib/cli/tools";
import { atExit } from "./cleanup";

export interface Launch {
  /** Default: the repository's root. */
  readonly cwd?: string;
  /** Added to the environment of this process. `undefined` removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** The program gets only `env`. For foreign programs, which may read addresses from the developer's environment. */
  readonly isolated?: boolean;
  /** Default: `keep`. */
  readonly stdout?: Output;
  /** Default: `inherit`. */
  readonly stderr?: Output;
  /** The program gets its own process group, and SIGKILL goes to the whole group. Not available on Windows. */
  readonly group?: boolean;
  /** The program gets an IPC channel, for `ask`. Only for Node programs. */
  readonly ipc?: boolean;
}

/** `keep` collects the lines in memory, so a program that runs for hours needs a function instead. */
type Output = "keep" | "inherit" | "ignore" | ((line: string) => void);

export interface Started {
  readonly child: ChildProcess;
  readonly pid: number;
  /** The kept lines of the standard output and the standard error. */
  readonly out: readonly string[];
  readonly err: readonly string[];
  /** Resolves to the exit code once all output has been read, or to null if a signal ended the program. */
  readonly ended: Promise<number | null>;
  /** Writes a line to the standard input. The line is dropped if the program has ended. */
  say(line: string): void;
  /**
   * Sends a message by IPC, and resolves to the program's next message.
   * @throws Error if the program ends first
   */
  ask<T>(message: Serializable): Promise<T>;
  /**
   * Calls `look` repeatedly, and resolves to its first truthy result.
   * @param what completes "waiting for"
   * @throws Error with the program's last lines, if the program ends or the timeout expires first
   */
  until<T>(what: string, poll: () => T | Promise<T>, timeoutMs?: number): Promise<NonNullable<T>>;
  /** Waits for a kept line that matches. */
  line(pattern: RegExp): Promise<RegExpExecArray>;
  /** Sends the signal, by default SIGTERM, and resolves like `ended`. */
  end(signal?: NodeJS.Signals): Promise<number | null>;
}

/** A start takes about a second, and many times as long on a busy machine. */
const READY_MS = 90_000;
const POLL_MS = 50;
/** Enough for a stack trace. */
const LINES_SHOWN = 20;

/** The program is ended when this process exits, at the latest. */
export function startProcess(file: string, args: readonly string[], launch: Launch = {}): Started {
  const { cwd = ROOT, stdout = "keep", stderr = "inherit", group = false } = launch;
  const env = {
    ...(launch.isolated ? {} : QUIET_ENV),
    NODE_ENV: process.env.NODE_ENV,
    ROUNDTABLE_ENV_FILES: "0",
    ...launch.env,
  };
  const stdio = ["pipe", stdioOf(stdout), stdioOf(stderr)] as const;
  const child = spawn(file, args, { cwd, env, detached: group, stdio: launch.ipc ? [...stdio, "ipc"] : [...stdio] });
  const [out, err] = [linesOf(child.stdout, stdout), linesOf(child.stderr, stderr)];
  child.on("error", ({ message }) => err.push(message));
  child.stdin?.on("error", () => undefined);
  function send(signal: NodeJS.Signals): void {
    if (group && signal === "SIGKILL") killGroup(child);
    else child.kill(signal);
  }
  const forget = atExit(() => send(group ? "SIGKILL" : "SIGTERM"));
  let hasEnded = false;
  const ended = new Promise<number | null>((done) =>
    child.once("close", (code) => {
      hasEnded = true;
      forget();
      done(code);
    }),
  );
  const until: Started["until"] = async (what, poll, timeoutMs = READY_MS) => {
    for (const endMs = Date.now() + timeoutMs; ; await pause(POLL_MS)) {
      // Decided before the look, so that the last look sees all of the output.
      const isLast = hasEnded || Date.now() > endMs;
      const found = await poll();
      if (found) return found;
      if (!isLast) continue;
      const cause = hasEnded ? endOf(child) : `${timeoutMs / 1_000} s passed`;
      const lines = [out, err].flatMap((each) => each.slice(-LINES_SHOWN));
      throw new Error([`${cause} while waiting for ${what}.`, ...lines].join("\n"));
    }
  };
  return {
    child,
    pid: child.pid ?? 0,
    out,
    err,
    ended,
    say: (line) => void child.stdin?.write(`${line}\n`),
    async ask(message) {
      child.send(message, () => undefined);
      const response = await Promise.race([once(child, "message"), ended.then(() => null)]);
      if (response === null) throw new Error(`${endOf(child)} before it responded.`);
      return response[0];
    },
    until,
    line: (pattern) => until(String(pattern), () => pattern.exec([...out, ...err].join("\n"))),
    end(signal = "SIGTERM") {
      if (!hasEnded) send(signal);
      return ended;
    },
  };
}

/** True if a GET request gets a 2xx response. For use with `until`. */
export async function responds(url: string): Promise<boolean> {
  const response = await fetch(url).catch(() => null);
  await response?.body?.cancel().catch(() => undefined);
  return response?.ok ?? false;
}

/** Kept lines as the program has written them. */
export const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");

const endOf = (child: ChildProcess) => `The process ended with ${child.signalCode ?? `code ${child.exitCode}`}`;

const stdioOf = (output: Output) => (output === "inherit" || output === "ignore" ? output : "pipe");

function linesOf(input: Readable | null, output: Output): string[] {
  const lines: string[] = [];
  if (input) createInterface({ input }).on("line", typeof output === "function" ? output : (line) => lines.push(line));
  return lines;
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch {
    // Every process of the group has already ended.
  }
}
