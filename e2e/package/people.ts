/** What a person types who has the package: commands in folders outside of the sources, each with the Node that is wanted. */
import { mkdirSync } from "node:fs";
import { delimiter, dirname } from "node:path";
import { expect } from "@playwright/test";
import { freePort } from "@/tools/harness/ports";
import { responds, type Started, startProcess, textOf } from "@/tools/harness/process";

/** A command that goes on by itself. */
export interface Running {
  /** So far: the standard error, and then the standard output. */
  said(): string;
  /** Resolves to the exit code; null for one that was killed. */
  readonly ended: Promise<number | null>;
  end(signal: "SIGTERM" | "SIGKILL"): Promise<number | null>;
}

export interface Shell {
  readonly folder: string;
  /** Starts a command with further environment variables. It is killed at the latest when the tests end. */
  start(command: string, more?: Readonly<Record<string, string>>): Running;
  /** Runs a command to its end. */
  run(command: string): Promise<{ readonly code: number; readonly said: string }>;
  /** Starts the command of a server, and resolves when it answers. @throws Error if it does not */
  serve(command: string): Promise<{ readonly origin: string; stop(): Promise<void> }>;
}

/** Installations here are tried, not kept: nobody reads what is said of their packages. */
const NPM = { npm_config_audit: "false", npm_config_fund: "false" };

/** @param commands folders that are searched before all others */
export function openShell(folder: string, commands: readonly string[] = []): Shell {
  mkdirSync(folder, { recursive: true });
  const path = [...commands, dirname(process.execPath), process.env.PATH ?? ""].join(delimiter);
  // What npm told the tests about this repository says nothing about other folders. Playwright forces colours, of
  // which Node warns in every command's output where NO_COLOR is set.
  const outer = Object.entries(process.env).filter(
    ([name]) => !/^(npm_(command|package|lifecycle|config_(local|include))|INIT_CWD|FORCE_COLOR)/.test(name),
  );
  const env = { ...Object.fromEntries(outer), ...NPM, PATH: path };
  function start(command: string, more: Readonly<Record<string, string>> = {}): Started {
    // A process group of its own: what the shell starts ends with it.
    const launch = { cwd: folder, env: { ...env, ...more }, isolated: true, stderr: "keep", group: true } as const;
    const shell = startProcess("/bin/sh", ["-c", command], launch);
    shell.child.stdin?.end();
    return shell;
  }
  return {
    folder,
    start(command, more) {
      const shell = start(command, more);
      const said = () => textOf([...shell.err, ...shell.out]);
      return { said, ended: shell.ended, end: (signal) => endGroup(shell, signal) };
    },
    async run(command) {
      const { ended, out, err } = start(command);
      return { code: (await ended) ?? 1, said: textOf([...out, ...err]) };
    },
    async serve(command) {
      const port = await freePort();
      const origin = `http://localhost:${port}`;
      const shell = start(command, { PORT: String(port), HOSTNAME: "127.0.0.1" });
      await shell.until(`a response of ${command}`, () => responds(`${origin}/api/health`));
      return { origin, stop: async () => void (await endGroup(shell, "SIGTERM")) };
    },
  };
}

/** A shell does not pass a signal on. */
function endGroup({ child, pid, ended }: Started, signal: NodeJS.Signals): Promise<number | null> {
  if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) process.kill(-pid, signal);
  return ended;
}

/** What a command said that must succeed. */
export async function must(shell: Shell, command: string): Promise<string> {
  const { code, said } = await shell.run(command);
  expect(code, `${command}\n${said}`).toBe(0);
  return said;
}
