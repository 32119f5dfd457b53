/**
 * Runs a command in a child process with the same arguments, and restarts the child when it crashes. The process that the
 * user started is the supervisor: it keeps its process ID, takes the signals, and exits with the child's exit code.
 */
import { spawn } from "node:child_process";
import { ok, type Result } from "@/lib/base/result";
import { EXIT_USAGE } from "@/lib/cli/command";
import { CRASHES_MAX, joinParent, keepChild, type ParentLink } from "@/lib/cli/keepChild";
import { commandArgs, type RestartedCommand } from "@/lib/cli/restarts";
import { STOP_SIGNALS } from "@/lib/cli/stopSignals";
import { readVariables } from "@/lib/server/settings/read";
import { SUPERVISE } from "@/lib/server/settings/variables";

/** In a supervised child, the number of earlier runs; null in any other process. */
export const EARLIER_RUNS: number | null =
  process.send === undefined || process.env.ROUNDTABLE_RUN === undefined ? null : Number(process.env.ROUNDTABLE_RUN);

/**
 * False in the child, and if the command must run in one process, as under a debugger, profiler or other supervisor.
 */
export function isSupervisor(): Result<boolean, string> {
  const values = readVariables(SUPERVISE, process.env);
  return values.ok ? ok(EARLIER_RUNS === null && values.value.ROUNDTABLE_SUPERVISE) : values;
}

export interface SupervisorOptions<Up> {
  readonly command: RestartedCommand;
  /** Further environment variables of the next run. */
  readonly env: () => Readonly<Record<string, string>>;
  readonly onMessage: (message: Up) => void;
  /** @param detail a sentence that says how the child exited and whether it will restart */
  readonly onCrash: (detail: string, willRestart: boolean) => void;
}

export interface Supervisor<Down> {
  /** Resolves to the exit code. */
  readonly ended: Promise<number>;
  /** False between two runs. A message to a child that is crashing is lost, and `onCrash` follows. */
  send(message: Down): boolean;
  /** Asks the child to stop, and does not restart it. */
  stop(): void;
}

/** A child that has not stopped after this long is killed. */
const STOP_MS = 30_000;
/**
 * The exit codes that a command uses deliberately. Windows reports a crash with a different code, not with a signal.
 */
const CHOSEN: readonly (number | null)[] = [0, 1, EXIT_USAGE];

export function supervise<Up, Down>({ command, env, onMessage, onCrash }: SupervisorOptions<Up>): Supervisor<Down> {
  let isStopping = false;
  let end = (_code: number): void => undefined;
  const ended = new Promise<number>((resolve) => {
    end = resolve;
  });

  // The child cannot listen on the same debugger port as the supervisor.
  const nodeArgs = process.execArgv.filter((argument) => !argument.startsWith("--inspect"));
  const child = keepChild<Up, Down>({
    spawn: (earlierRuns) =>
      spawn(process.execPath, [...nodeArgs, ...commandArgs(command), ...process.argv.slice(2)], {
        env: { ...process.env, ...env(), ROUNDTABLE_RUN: String(earlierRuns) },
        stdio: ["ignore", "inherit", "inherit", "ipc"],
        serialization: "advanced",
      }),
    onMessage,
    onExit({ code, signal }) {
      if (code !== null && CHOSEN.includes(code)) end(code);
      // Everything that was acknowledged is durable, so a crash during shutdown loses nothing.
      else if (isStopping || STOP_SIGNALS.some((each) => each === signal)) end(0);
      else return true;
      return false;
    },
    onCrash({ code, signal }, pauseMs) {
      const crashed = `the ${command} has crashed (${signal ?? `exit code ${code}`})`;
      if (pauseMs !== null) return onCrash(`${crashed} and restarts in ${pauseMs / 1_000} s`, true);
      onCrash(`${crashed} ${CRASHES_MAX} times in a row and is not restarted`, false);
      end(1);
    },
    stopMs: STOP_MS,
  });
  child.start();
  return {
    ended,
    send: child.send,
    stop() {
      isStopping = true;
      void child.stop().then(() => end(0));
    },
  };
}

/** The child's side. The child dies immediately with its supervisor, so killing the supervisor kills the command. */
export function joinSupervisor<Up, Down>(stop: () => void): ParentLink<Up, Down> {
  // A terminal signals the whole process group. A second signal ends the supervisor, and with it the child.
  for (const signal of STOP_SIGNALS) process.on(signal, stop);
  return joinParent(stop, () => process.kill(process.pid, "SIGKILL"));
}
