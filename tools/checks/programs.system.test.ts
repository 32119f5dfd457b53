/**
 * Three type-checking programs: pure code sees the language only, worker code no page, the rest everything. Each fence
 * is broken once, with the real configurations and the real compiler.
 */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { ROOT, toolEntry } from "@/lib/cli/tools";

const PROGRAMS = { core: "lib/tsconfig.core.json", worker: "lib/tsconfig.worker.json", page: "tsconfig.json" } as const;

/** [file, its text, whether its program must refuse it]. */
const PLANTS: readonly (readonly [string, string, boolean])[] = [
  ["lib/protocol/chain/a1.ts", "export const x: Uint8Array = new Uint8Array(1);", false],
  ["lib/protocol/chain/b1.ts", "export const x = setTimeout(() => {}, 1);", true],
  ["lib/protocol/chain/b2.ts", "export const x = performance.now();", true],
  ["lib/protocol/chain/b3.ts", "export const x = crypto.subtle;", true],
  ["lib/protocol/chain/b4.ts", "export const x = process.env;", true],
  ["lib/protocol/chain/b5.ts", "export const x: number = [1][0];", true],
  ["lib/protocol/chain/b6.ts", "export const x: { y?: number } = { y: undefined };", true],
  ["lib/protocol/chain/b7.ts", "export enum X { Y }", true],
  ["lib/protocol/chain/b8.ts", 'import { Y } from "./y";\nexport type X = Y;', true],
  ["lib/protocol/chain/y.ts", "export interface Y {}", false],
  ["lib/validator/runtime/a2.ts", "export const x = setTimeout(() => {}, 1);", false],
  ["lib/validator/runtime/b9.ts", "export const x = document.title;", true],
];

const tree = suiteFolder();
let refused: ReadonlySet<string>;

beforeAll(() => {
  for (const [path, text] of PLANTS) {
    mkdirSync(dirname(join(tree, path)), { recursive: true });
    writeFileSync(join(tree, path), text);
  }
  for (const name of Object.values(PROGRAMS)) copyFileSync(resolve(ROOT, name), join(tree, name));
  refused = new Set([...compile(PROGRAMS.core), ...compile(PROGRAMS.worker)]);
});

test.each(PLANTS.map((plant) => [plant[2] ? "rejects" : "accepts", ...plant] as const))(
  "the type checker %s a file %s with the code `%s`",
  (_, path, _text, expected) => {
    expect(refused.has(path)).toBe(expected);
  },
);

/** The files in which the compiler finds an error. */
function compile(config: string): readonly string[] {
  const args = [toolEntry("typescript"), "-p", join(tree, config), "--pretty", "false"];
  try {
    execFileSync(process.execPath, args, { cwd: tree, encoding: "utf8" });
    return [];
  } catch (failure) {
    const { stdout } = failure as { stdout: string };
    return stdout.split("\n").flatMap((line) => /^(\S+)\(\d+,\d+\): error/.exec(line)?.[1] ?? []);
  }
}
