/**
 * Runs a command: prints its help on request, refuses invalid arguments, and determines the exit code. A command that
 * has not finished its work never exits with 0. An expected failure prints one line, not a stack trace.
 */
import { constants } from "node:os";
import { setImmediate } from "node:timers/promises";
import { withoutPassword } from "@/lib/base/address";
import { describeFileError } from "@/lib/base/fileError";
import type { Result } from "@/lib/base/result";
import { argumentWarnings, type OptionSpec, type Options, parseOptions, usage } from "./arguments";
import { obeySignalsAsInit } from "./children";
import type { CommandTitle, HelpRow } from "./help";
import { followProxy } from "./proxy";
import { STOP_SIGNALS } from "./stopSignals";

export interface Command<T> {
  readonly usage: string;
  /** Returns the parsed arguments, or an error message. */
  readonly read: (args: readonly string[]) => Result<T, string>;
  /** Resolves to the exit code. */
  readonly run: (wanted: T) => number | Promise<number>;
}

/** sysexits.h EX_USAGE. */
export const EXIT_USAGE = 64;
/** The exit code that a shell reports for a program killed by SIGPIPE. */
export const EXIT_UNREAD = 141;

/** Resolves to the exit code. */
export async function runCommand<T>(command: Command<T>, args = process.argv.slice(2)): Promise<number> {
  obeySignalsAsInit();
  onUnread((code) => process.exit(code));
  const code = await runOnce(command, args).catch(report);
  // The work is done, so a closed pipe no longer matters. An error from the last write arrives one tick later.
  onUnread(() => undefined);
  await setImmediate();
  return code;
}

/** Prints why a command cannot go on, and returns the exit code. */
export function giveUp(reason: string, exitCode = 1): number {
  console.error(reason);
  return exitCode;
}

async function runOnce<T>({ usage, read, run }: Command<T>, args: readonly string[]): Promise<number> {
  if (args.includes("--help") || args.includes("-h")) {
    console.log(usage);
    return 0;
  }
  // A supervisor has already warned of the arguments of its child.
  if (process.send === undefined) for (const warning of argumentWarnings(args)) console.warn(`warning: ${warning}`);
  await followProxy();
  const wanted = read(args);
  if (wanted.ok) return run(wanted.value);
  console.error(`${withoutPassword(wanted.error)}\n\n${usage}`);
  return EXIT_USAGE;
}

/**
 * File, socket and server errors have a code, and are printed as one line. Any other error is a bug and is rethrown.
 */
function report(thrown: unknown): number {
  const found = [thrown, thrown instanceof Error ? thrown.cause : null].find(
    (error): error is Error => error instanceof Error && "code" in error && !String(error.code).startsWith("ERR_"),
  );
  if (found === undefined) throw thrown;
  console.error(withoutPassword("path" in found ? `${found.path}: ${describeFileError(found)}` : found.message));
  return exitSoon(1);
}

/** Runs a command whose options are declared in `spec`. */
export const runWith = <S extends Record<string, OptionSpec>>(
  name: CommandTitle,
  spec: S,
  run: (options: Options<S>) => number | Promise<number>,
  environment: readonly HelpRow[] = [],
): Promise<number> =>
  runCommand({ usage: usage(name, spec, environment), read: (args) => parseOptions(spec, args), run });

/**
 * Calls `end` when stdout or stderr can no longer be written, replacing the default of exiting immediately. A closed
 * pipe, as `head` leaves it, gives {@link EXIT_UNREAD} and no message. Any other write error, such as a full disk, is
 * reported here, and turns an exit code of 0 into 1.
 */
export function onUnread(end: (code: number) => void): void {
  for (const output of [process.stdout, process.stderr]) {
    output.removeAllListeners("error");
    output.on("error", (error: NodeJS.ErrnoException) => {
      // A closed socket, and a closed pipe on Windows, give other codes than EPIPE.
      if (["EPIPE", "ECONNRESET", "EOF"].includes(error.code ?? "")) return end(EXIT_UNREAD);
      if (!process.listeners("exit").includes(failAtExit)) {
        process.on("exit", failAtExit);
        if (output === process.stdout) console.error(`Cannot write the output: ${describeFileError(error)}`);
      }
      end(1);
    });
  }
}

function failAtExit(code: number): void {
  if (code === 0) process.exitCode = 1;
}

/** Resolves at Ctrl+C, SIGTERM or SIGHUP, to the exit code that a shell would report. */
export const interrupted = (): Promise<number> =>
  new Promise((end) => {
    for (const signal of STOP_SIGNALS) process.once(signal, () => end(128 + constants.signals[signal]));
  });

/** Writes to standard output, respecting backpressure. Resolves to whether the text was written. */
export const print = (text: string): Promise<boolean> =>
  new Promise((done) => process.stdout.write(text, (error) => done(!error)));

/** Time allowed for the last message to be flushed. */
const EXIT_MS = 500;

/** Returns `code`, and forces an exit with it if an open input or a request's retries keep the process running. */
export function exitSoon(code: number): number {
  setTimeout(() => process.exit(code), EXIT_MS).unref();
  return code;
}
