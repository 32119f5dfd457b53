/** Tells whether the process with an id runs. */
import { readFileSync } from "node:fs";

/** The `code` of a system error: ENOENT, EEXIST, ENOSPC … */
export const codeOf = (error: unknown): string | undefined =>
  error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : undefined;

export const PROCESSES = {
  isRunning(pid: number): boolean {
    try {
      process.kill(pid, 0);
      return !isZombieOrThread(pid);
    } catch (error) {
      return codeOf(error) === "EPERM"; // It runs under another user.
    }
  },
};

/**
 * Linux also accepts a signal for a thread's id, and for a killed process until its parent reaps it, which in a container
 * may be never.
 */
function isZombieOrThread(pid: number): boolean {
  if (process.platform !== "linux") return false;
  try {
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    return /^State:\s+[ZX]/m.test(status) || Number(/^Tgid:\s+(\d+)/m.exec(status)?.[1] ?? pid) !== pid;
  } catch {
    return false;
  }
}
