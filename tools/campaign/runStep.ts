/** Runs the command of one step in a process group of its own, with its output in log files. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { QUIET_ENV, ROOT } from "@/lib/cli/tools";
import type { Ended } from "./campaign";

export interface Launch {
  /** The arguments for Node. */
  readonly args: readonly string[];
  /** The standard output goes to this path with `.out` appended, and the standard error with `.err`. */
  readonly logs: string;
  readonly isBackground: boolean;
  readonly signal: AbortSignal;
}

/**
 * Interrupts the step's process group when the standard input closes, which also happens after `kill -9` of the campaign.
 * The signal is SIGINT, because Playwright then ends its browsers and its server.
 */
const GUARD = 'exec 3<&0; (cat <&3; kill -s INT 0) >/dev/null 2>&1 & exec "$@" </dev/null 3<&-';
/** A step that takes four times as long as the longest planned step hangs. */
const STEP_MS = 48 * 60_000;
/** A background step may get no CPU time until the foreground steps have ended. */
const BACKGROUND_STEP_MS = 3 * STEP_MS;
/** The time for cleaning up after the interrupt. */
const GRACE_MS = 30_000;
const NICENESS = "19";

export async function runStep({ args, logs, isBackground, signal }: Launch): Promise<Ended> {
  const files = [".out", ".err"].map((ending) => openSync(logs + ending, "w"));
  const command = [...(isBackground ? ["nice", "-n", NICENESS] : []), process.execPath, ...args];
  const options = { cwd: ROOT, env: QUIET_ENV, detached: true };
  const child = spawn("sh", ["-c", GUARD, "sh", ...command], { ...options, stdio: ["pipe", ...files] });
  for (const file of files) closeSync(file);
  if (isBackground) lowerSession(child.pid);

  let killing: NodeJS.Timeout | undefined;
  function interrupt(): void {
    child.stdin?.destroy();
    killing ??= setTimeout(() => process.kill(-Number(child.pid), "SIGKILL"), GRACE_MS);
  }
  const hanging = setTimeout(interrupt, isBackground ? BACKGROUND_STEP_MS : STEP_MS);
  signal.addEventListener("abort", interrupt);
  try {
    const [code] = (await once(child, "exit")) as [number | null];
    const exitCode = killing === undefined ? (code ?? 1) : 128 + constants.signals.SIGINT;
    return { exitCode, output: lastJsonIn(readFileSync(`${logs}.out`, "utf8")) };
  } finally {
    for (const timer of [hanging, killing]) clearTimeout(timer);
    signal.removeEventListener("abort", interrupt);
    child.stdin?.destroy();
  }
}

/** With autogroups, Linux shares the CPUs equally between sessions, and `nice` counts only within one. See sched(7). */
function lowerSession(pid: number | undefined): void {
  try {
    writeFileSync(`/proc/${pid}/autogroup`, NICENESS);
  } catch {
    // This system has no autogroups.
  }
}

/** The last JSON value among other output, or null. The value is one line, or is indented between two lines with a bracket. */
export function lastJsonIn(text: string): unknown {
  try {
    return JSON.parse(text.match(/^\{.*\}$|^[{[]\n(?: .*\n)*[}\]]$/gm)?.at(-1) ?? "null");
  } catch {
    return null;
  }
}
