/** Runs a Node program to its end, for tests of commands. */
import { execFile } from "node:child_process";
import { ROOT } from "@/lib/cli/tools";

export const runNode = (args: readonly string[], { input = "", cwd = ROOT, env = {} } = {}) =>
  new Promise<{ code: number; out: string; err: string }>((done) => {
    const child = execFile(process.execPath, args, { cwd, env: { ...process.env, ...env } }, (_failure, out, err) =>
      done({ code: child.exitCode ?? -1, out, err }),
    );
    child.stdin?.end(input);
  });
