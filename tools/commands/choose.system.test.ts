/** `npm run bench`, `chaos` and `sim`, as package.json starts them. */
import { execFile } from "node:child_process";
import { expect, test } from "vitest";
import { EXIT_USAGE } from "@/lib/cli/command";
import { ROOT } from "@/lib/cli/tools";
import { SCRIPTS } from "@/tools/testing/help";

function npmRun(command: string) {
  const [script = "", ...args] = command.split(" ");
  const program = SCRIPTS[script]?.split(" ").slice(1) ?? [];
  return new Promise<{ code: unknown; stdout: string; stderr: string }>((done) =>
    execFile(process.execPath, [...program, ...args], { cwd: ROOT }, (error, stdout, stderr) =>
      done({ code: error?.code ?? 0, stdout, stderr }),
    ),
  );
}

test.each([
  ["sim model --help", "Usage: npm run sim -- model [options]\n"],
  ["sim --help", "Usage: npm run sim -- [options]\n"],
  ["chaos servers --help", "Usage: npm run chaos -- servers [options]\n"],
  ["chaos servers.spec --help", "Usage: npm run chaos -- [FILE ...] [options]\n"],
  ["chaos e2e/chaos/killed.spec.ts:12 --help", "Usage: npm run chaos -- [FILE ...] [options]\n"],
  ["bench all --only relay --list", "npm run bench -- relay --save\n"],
])("`%s` reaches its program, with the remaining arguments", async (command, text) => {
  expect(await npmRun(command)).toEqual({ code: 0, stdout: expect.stringContaining(text), stderr: "" });
});

test.each([
  ["bench", "Name a benchmark", "timing"],
  ["bench timings", "Unknown name: timings.", "timing"],
  ["sim mutant", "Unknown name: mutant.", "mutants"],
  ["chaos hours", "Unknown name: hours.", "hour"],
])("`%s` is refused with the list of names", async (command, reason, name) => {
  const { code, stdout, stderr } = await npmRun(command);
  expect([code, stdout]).toEqual([EXIT_USAGE, ""]);
  expect(stderr).toContain(reason);
  expect(stderr).toMatch(new RegExp(`^ {2}${name} +[A-Z]`, "m"));
});

test("the chosen program decides the exit code", async () => {
  expect(await npmRun("bench all --only none")).toMatchObject({
    code: EXIT_USAGE,
    stderr: expect.stringMatching(/^Invalid --only none/),
  });
});
