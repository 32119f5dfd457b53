/** The harness with real processes: its error reports, and its cleanup. */
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { PROCESSES } from "@/lib/base/files/processes";
import { startProcess } from "./process";
import { withWorkspace } from "./workspace";

const FOREVER = "setInterval(() => {}, 1000);";

test("a program that ends before it is ready is reported with its exit code and its last lines", async () => {
  const program = startProcess(process.execPath, ["-e", 'console.error("no port"); process.exitCode = 3'], {
    stderr: "keep",
  });
  await expect(program.line(/ready/)).rejects.toThrow(/ended with code 3 .*\nno port$/);
  await expect(startProcess("no-such-program", []).line(/ready/)).rejects.toThrow("ENOENT");
});

test("a request by IPC gets the program's response, or an error if the program ends first", async () => {
  const double = 'process.on("message", (n) => (n > 0 ? process.send(2 * n) : process.exit(3)))';
  const program = startProcess(process.execPath, ["-e", double], { ipc: true });
  expect(await program.ask(21)).toBe(42);
  for (let i = 0; i < 2; i++) await expect(program.ask(0)).rejects.toThrow("ended with code 3 before it responded");
});

test("an isolated child process gets only the environment variables that are passed to it", async () => {
  const args = ["-p", "[process.env.GIVEN, process.env.HOME]+''"];
  const program = startProcess(process.execPath, args, { isolated: true, env: { GIVEN: "yes" } });
  expect([await program.ended, program.out]).toEqual([0, ["yes,"]]);
});

test.skipIf(process.platform === "win32")("a workspace leaves no process and no folder after a failure", async () => {
  const parent = `console.log(child_process.spawn(process.execPath, ["-e", "${FOREVER}"]).pid); ${FOREVER}`;
  const left = { folder: "", pids: [] as number[] };
  const failed = withWorkspace("test", async ({ folder, start }) => {
    const program = start(process.execPath, ["-e", parent], { group: true, env: { FORCE_COLOR: undefined } });
    const [child] = await program.line(/^\d+$/);
    Object.assign(left, { folder, pids: [program.pid, Number(child)] });
    await program.until("nothing", () => false, 0);
  });
  await expect(failed).rejects.toThrow("0 s passed while waiting for nothing");
  expect(existsSync(left.folder)).toBe(false);
  await expect.poll(() => left.pids.map(PROCESSES.isRunning)).toEqual([false, false]);
});
