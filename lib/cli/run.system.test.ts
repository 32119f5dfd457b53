/** The launcher of all commands, in a small folder of its own: what it keeps, and when it does not trust that. */
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { suiteFolder, testFolder } from "@/lib/base/files/testing/folders";
import { runNode } from "./testing/runNode";
import { programArgs, ROOT } from "./tools";

const root = suiteFolder();
const kept = join(root, ".cache");
const write = (path: string, text: string): void => writeFileSync(join(root, path), text);

const PROGRAM = `import { basename } from "node:path";
import { WORD } from "@/lib/word";

interface Wanted {
  readonly word: string;
}

const say = ({ word }: Wanted): void => {
  if (process.argv[2] === "fail") throw new Error(word);
  console.log(word, basename(process.argv[1] ?? ""), ...process.argv.slice(2));
  process.exitCode = 3;
};

say({ word: WORD });
`;

beforeAll(() => {
  mkdirSync(join(root, "lib/cli"), { recursive: true });
  for (const path of ["lib/cli/run.mjs", "tsconfig.json", "package.json"])
    copyFileSync(resolve(ROOT, path), join(root, path));
  symlinkSync(resolve(ROOT, "node_modules"), join(root, "node_modules"), "junction");
  write("lib/program.ts", PROGRAM);
  write("lib/word.ts", 'export const WORD: string = "one";\n');
});

const run = (...args: readonly string[]) =>
  runNode([...programArgs("lib/program.ts", root), ...args], { cwd: tmpdir() });

test("the launcher passes on a program's arguments and exit code, also if two launches run at once", async () => {
  const both = await Promise.all([run("a", "--b"), run("a", "--b")]);
  const ended = { code: 3, out: "one program.ts a --b\n", err: "" };
  expect(both).toEqual([ended, ended]);
});

test("the launcher reuses its cached bundle until a source file changes", async () => {
  await run();
  const [name = "", ...more] = readdirSync(kept);
  expect(more).toEqual([]);
  const { mtimeMs } = statSync(join(kept, name));
  await run();
  expect(statSync(join(kept, name)).mtimeMs).toBe(mtimeMs);
  write("lib/word.ts", 'export const WORD: string = "two";\n');
  expect((await run()).out).toBe("two program.ts\n");
});

test("a stack trace names the function, and with --enable-source-maps also the source line", async () => {
  expect((await run("fail")).err).toContain("at say (");
  vi.stubEnv("NODE_OPTIONS", "--enable-source-maps");
  onTestFinished(() => void vi.unstubAllEnvs());
  const { code, err } = await run("fail");
  expect([code, err]).toEqual([1, expect.stringContaining(`at say (${join(root, "lib/program.ts")}:9:`)]);
});

test("if its cache cannot be written, the launcher still runs the program, and reports syntax errors", async () => {
  rmSync(kept, { recursive: true });
  writeFileSync(kept, "no folder");
  expect((await run("x")).out).toMatch(/^\w+ program\.ts x\n$/);
  write("lib/word.ts", "export const WORD: string = ;\n");
  const { code, err } = await run();
  expect([code, err]).toEqual([1, expect.stringContaining('word.ts:1:28: ERROR: Unexpected ";"')]);
});

test("a program gets the true path of its checkout, however the path was typed", async () => {
  // Like a small drive letter on Windows, a link that Node does not resolve is a second spelling.
  const typed = join(testFolder(), "as-typed");
  symlinkSync(root, typed, "junction");
  write("lib/where.ts", "console.log(import.meta.dirname);");
  const options = ["--preserve-symlinks", "--preserve-symlinks-main"];
  const { out } = await runNode([...options, ...programArgs("lib/where.ts", typed)], { cwd: typed });
  expect(dirname(out)).toBe(realpathSync.native(root));
});
