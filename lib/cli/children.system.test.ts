import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import type { Readable } from "node:stream";
import { expect, test } from "vitest";
import { ROOT } from "./tools";

/**
 * Starts a program that starts another one, which never ends by itself. The other one has the same output, which is
 * closed once both have ended. Resolves when the first program has its signal handlers.
 */
async function startBoth(more = ""): Promise<ChildProcessByStdio<null, Readable, null>> {
  const program = `
    import { spawn } from "node:child_process";
    import { endWithUs } from "@/lib/cli/children";
    const forever = "setInterval(() => {}, 1000)";
    endWithUs(spawn(process.execPath, ["-e", forever], { stdio: ["ignore", "inherit", "inherit"] }));
    ${more}
    console.log(1);
    setInterval(() => {}, 1000);`;
  const both = spawn(process.execPath, ["--import", "tsx", "--input-type=module", "-e", program], {
    cwd: ROOT,
    stdio: ["ignore", "pipe", "inherit"],
  });
  await once(both.stdout, "data");
  return both;
}

test.each(["SIGTERM", "SIGINT", "SIGHUP"] as const)(
  "when a program is ended by %s, its child process ends too",
  async (signal) => {
    const both = await startBoth();
    both.kill(signal);
    expect(await once(both, "close")).toEqual([128 + constants.signals[signal], null]);
  },
);

test("a program with its own SIGTERM handler decides itself when to exit, and with which code", async () => {
  const both = await startBoth(`process.once("SIGTERM", () => setTimeout(() => process.exit(7), 100));`);
  both.kill("SIGTERM");
  expect(await once(both, "close")).toEqual([7, null]);
});
