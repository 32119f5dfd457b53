/** What every command does alike, as a person at a terminal sees it. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { ok } from "@/lib/base/result";
import { PROGRAMS, SCRIPTS } from "@/tools/testing/help";
import { EXIT_USAGE, runCommand } from "./command";
import { programArgs, ROOT, toolEntry } from "./tools";

test.each([...PROGRAMS])("`%s` uses the shared command runner, which handles --help and errors", (_name, program) => {
  expect(readFileSync(resolve(ROOT, program), "utf8")).toMatch(/await run(Command|With)\(/);
});

test("every npm script has a summary, unless it is a shortcut or a hook, and every command has a script", () => {
  const scripts = new Set([...PROGRAMS.keys()].map((name) => name.split(" ")[0]));
  expect([...scripts, "check", "lint", "prepare"].sort()).toEqual(Object.keys(SCRIPTS).sort());
});

test("--help writes the usage to the standard output, and is no error", async () => {
  const args = [...programArgs("tools/commands/format.ts"), "--help"];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { cwd: ROOT });
  expect([stdout, stderr]).toEqual([expect.stringMatching(/^Usage: npm run format .*\n.*\n\n {2}PATH /), ""]);
});

test("a command does not run after an invalid argument (exit code 64) or after -h (exit code 0)", async () => {
  const run = () => expect.unreachable();
  const refused = { usage: "Usage: x", read: () => ({ ok: false, error: "got y" }) as const, run };
  expect(await runCommand(refused, ["y"])).toBe(EXIT_USAGE);
  expect(await runCommand({ usage: "Usage: x", read: ok, run }, ["y", "-h"])).toBe(0);
});

test("a file error prints one line and exits with 1, whereas a bug prints its stack trace", async () => {
  const ended = (body: string) => {
    const program = `import { runCommand } from "./lib/cli/command"; import { readFileSync } from "node:fs";
      runCommand({ usage: "", read: () => ({ ok: true }), run: () => ${body} }, []).then((code) => process.exit(code));`;
    const args = [toolEntry("tsx"), "--eval", program];
    return promisify(execFile)(process.execPath, args, { cwd: ROOT }).catch((failure: unknown) => failure);
  };
  expect(await Promise.all([ended('readFileSync("none.txt")'), ended("[].none()")])).toMatchObject([
    { code: 1, stderr: "none.txt: no such file or folder\n" },
    { code: 1, stderr: expect.stringMatching(/TypeError.*\n\s+at /) },
  ]);
});

test("a command whose stdout is closed early exits with 0 and prints no error", async () => {
  const child = spawn(process.execPath, [...programArgs("tools/commands/format.ts"), "-h"], { cwd: ROOT });
  child.stdout.destroy();
  const [complaint, [code]] = await Promise.all([text(child.stderr), once(child, "exit")]);
  expect([complaint, code]).toEqual(["", 0]);
});

test.skipIf(process.platform === "win32").each([
  ["", 143],
  ['process.once("SIGTERM", () => setImmediate(end, 7));', 7],
])("as process 1, a waiting command exits at SIGTERM, unless it has its own handler (%#)", async (handler, code) => {
  const program = `const { pid } = process; Object.defineProperty(process, "pid", { value: 1 });
    const run = () => new Promise((end) => { ${handler} process.stdin.resume(); process.kill(pid); });
    require("./lib/cli/command.ts").runCommand({ usage: "", read: () => ({ ok: true }), run }, []).then(process.exit);`;
  const child = spawn(process.execPath, ["--import", "tsx", "--eval", program], { cwd: ROOT });
  expect(await once(child, "exit")).toEqual([code, null]);
});
