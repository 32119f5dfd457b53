/** What a person types who has the package: commands in folders outside of the sources, each with the Node that is wanted. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { delimiter, dirname } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { expect } from "@playwright/test";

/** A command that goes on by itself. */
export interface Running {
  /** So far, on both outputs. */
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
  const env = { ...Object.fromEntries(outer), ...NPM, NODE_ENV: process.env.NODE_ENV, PATH: path };
  const start = (command: string, more: Readonly<Record<string, string>> = {}) =>
    // A process group of its own: what the shell starts ends with it.
    spawn(command, {
      shell: true,
      cwd: folder,
      env: { ...env, ...more },
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
  return {
    folder,
    start: (command, more) => watchProcess(start(command, more)),
    async run(command) {
      const child = start(command);
      const [out, err, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
      return { code: code ?? 1, said: out + err };
    },
    async serve(command) {
      const port = await freePort();
      const origin = `http://localhost:${port}`;
      const child = start(command, { PORT: String(port), HOSTNAME: "127.0.0.1" });
      const end = (): void => signalGroup(child, "SIGKILL");
      process.once("exit", end);
      const said = Promise.all([text(child.stdout), text(child.stderr)]);
      for (const untilMs = Date.now() + READY_MS; !(await answers(origin)); ) {
        if (child.exitCode === null && Date.now() > untilMs) end();
        if (child.exitCode !== null || child.signalCode !== null)
          throw new Error(`${command} ended without a response: ${(await said).join("")}`);
        await pause(LOOK_MS);
      }
      return {
        origin,
        async stop() {
          signalGroup(child, "SIGTERM");
          await said;
          process.off("exit", end);
        },
      };
    },
  };
}

function watchProcess(child: ChildProcess): Running {
  let said = "";
  for (const output of [child.stdout, child.stderr]) output?.on("data", (text) => (said += text));
  const kill = (): void => signalGroup(child, "SIGKILL");
  process.once("exit", kill);
  const ended = once(child, "exit").then(([code]) => {
    process.off("exit", kill);
    return code as number | null;
  });
  return {
    said: () => said,
    ended,
    end(signal) {
      signalGroup(child, signal);
      return ended;
    },
  };
}

const LOOK_MS = 100;
/** A packaged build starts in seconds. */
const READY_MS = 60_000;

async function answers(origin: string): Promise<boolean> {
  try {
    return (await fetch(`${origin}/api/health`)).ok;
  } catch {
    return false;
  }
}

function signalGroup({ pid, exitCode, signalCode }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid !== undefined && exitCode === null && signalCode === null) process.kill(-pid, signal);
}

/**
 * A port for a server that is killed and started again: below those that systems give to connections, of which one could
 * take it meanwhile.
 */
export async function lastingPort(): Promise<number> {
  for (let port = 20_000 + (process.pid % 10_000); ; port++) {
    const free = await freePort(port).catch(() => null);
    if (free !== null) return free;
  }
}

/** @param port any if left out @throws Error if it is taken */
async function freePort(port = 0): Promise<number> {
  const server = createServer().listen(port, "127.0.0.1");
  await once(server, "listening");
  const { port: free } = server.address() as AddressInfo;
  server.close();
  return free;
}

/** What a command said that must succeed. */
export async function must(shell: Shell, command: string): Promise<string> {
  const { code, said } = await shell.run(command);
  expect(code, `${command}\n${said}`).toBe(0);
  return said;
}
