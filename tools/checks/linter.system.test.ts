/**
 * Violates each import rule and each ban once, in a temporary folder, and checks that Biome with the real biome.json
 * reports it.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT, toolEntry } from "@/lib/cli/tools";

const longFunction = `export function long() {\n${"  void 0;\n".repeat(81)}}`;
const importing = (path: string): string => `import { x } from "${path}";\nexport const y = x;`;

/** Each entry has a file's path, its text, and the rule that must reject it, if any. */
const PLANTS: readonly (readonly [string, string, string | undefined])[] = [
  ["lib/page/b1.ts", importing("@/extras/sdk/x"), "noRestrictedImports"],
  ["lib/page/b2.ts", importing("../../extras/sdk/x"), "noRestrictedImports"],
  ["lib/page/b3.ts", 'import type { X } from "@/extras/sdk/x";\nexport type Y = X;', "noRestrictedImports"],
  ["components/b4.tsx", 'export const x = () => import("@/extras/sdk/x");', "noRestrictedImports"],
  ["lib/protocol/chain/b5.ts", importing("@/extras/sdk/x"), "noRestrictedImports"],
  ...["app/a1.ts", "lib/commands/a2.ts", "lib/playwright/a3.ts", "lib/page/a4.test.ts", "extras/gateway/a5.ts"].map(
    (path) => [path, importing("@/extras/sdk/x"), undefined] as const,
  ),
  ["lib/protocol/chain/sleeps.ts", importing("@/lib/base/sleep"), "noRestrictedImports"],
  ["lib/protocol/consensus/c1.ts", "export const now = Date.now();", "noRestrictedGlobals"],
  ["lib/protocol/consensus/c2.ts", "export const now = new Date();", "noRestrictedGlobals"],
  ["lib/protocol/consensus/c3.ts", "export const now = globalThis.Date.now();", "noRestrictedGlobals"],
  ["lib/protocol/consensus/c4.ts", "setTimeout(() => {}, 1);", "noRestrictedGlobals"],
  ["lib/protocol/consensus/c5.ts", "export const now = performance.now();", "noRestrictedGlobals"],
  ["lib/protocol/consensus/a10.test.ts", "Date.now();", undefined],
  ["lib/protocol/consensus/c7.ts", "export const dice = Math.random();", "noJsRestrictedProperties"],
  ["lib/protocol/consensus/c8.ts", "export const { random } = Math;", "noJsRestrictedProperties"],
  ["lib/validator/runtime/c9.test.ts", "Math.random();", "noJsRestrictedProperties"],
  ["lib/validator/runtime/a9.ts", "export const now = Date.now();", undefined],
  ["lib/validator/machine/new/c12.ts", "export const now = performance.now();", "noRestrictedGlobals"],
  ["lib/validator/port/d1.ts", 'import type { Y } from "./d2";\nexport type X = Y | 1;', "noImportCycles"],
  [
    "lib/validator/port/d2.ts",
    'import type { X } from "@/lib/validator/port/d1";\nexport type Y = X | 2;',
    "noImportCycles",
  ],
  ["lib/validator/port/e1.ts", longFunction, "noExcessiveLinesPerFunction"],
  ["lib/validator/port/e3.ts", "export const x = (y: any) => y;", "noExplicitAny"],
  ["lib/validator/port/e4.ts", "console.log(1);", "noConsole"],
  ["lib/validator/port/e5.ts", 'export * from "./a";', "noReExportAll"],
  ["lib/validator/port/e6.ts", "async function f() {}\nf();", "noFloatingPromises"],
  ["lib/validator/port/e7.test.ts", 'import { test } from "vitest";\ntest.only("x", () => {});', "noFocusedTests"],
  ["lib/validator/port/e8.test.ts", 'import { test } from "vitest";\ntest.skip("x", () => {});', "noSkippedTests"],
  ["components/g1.ts", importing("@/lib/validator/session/node"), "plugin"],
  ["lib/page/g2.ts", "export const x = (session: { node(): void }) => session.node();", "plugin"],
  ["components/g3.ts", importing("@/lib/validator/session/inspection"), undefined],
  ["components/g4.ts", 'import type { X } from "@/lib/validator/port/x";\nexport type Y = X;', undefined],
  ["lib/cli/f1.test.ts", importing("node:child_process"), "plugin"],
  ["lib/cli/f2.slow.test.ts", importing("node:net"), "plugin"],
  ["lib/cli/f3.system.test.ts", importing("node:net"), undefined],
];

const tree = suiteFolder();
let refused: ReadonlyMap<string, readonly string[]>;

beforeAll(() => {
  for (const name of [
    "biome.json",
    "tools/testing/inProcess.grit",
    "tools/testing/boundary.grit",
    "package.json",
    "tsconfig.json",
  ])
    copyTree(resolve(ROOT, name), join(tree, name));
  for (const [path, text] of PLANTS) {
    mkdirSync(dirname(join(tree, path)), { recursive: true });
    writeFileSync(join(tree, path), text);
  }
  refused = lint(tree);
});

describe("the Biome configuration", () => {
  test.each(PLANTS.map((plant) => [plant[2] ?? "no error", ...plant] as const))(
    "reports %s for the sample file %s",
    (_, path, _text, rule) => {
      const rules = refused.get(path) ?? [];
      if (rule === undefined) expect(rules).toEqual([]);
      else expect(rules).toContain(rule);
    },
  );
});

/** Path → the rules that Biome reports as errors there. */
function lint(folder: string): ReadonlyMap<string, readonly string[]> {
  const args = [
    toolEntry("@biomejs/biome"),
    "lint",
    "--vcs-enabled=false",
    "--max-diagnostics=none",
    "--reporter=json",
  ];
  let report: string;
  try {
    report = execFileSync(process.execPath, args, {
      cwd: folder,
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    });
  } catch (failure) {
    report = (failure as { stdout: string }).stdout;
  }
  const rules = new Map<string, string[]>();
  for (const { category, severity, location } of (JSON.parse(report) as Report).diagnostics) {
    if (severity === "error")
      rules.set(location.path, [...(rules.get(location.path) ?? []), category.split("/").at(-1) ?? ""]);
  }
  return rules;
}

interface Report {
  readonly diagnostics: readonly {
    readonly category: string;
    readonly severity: string;
    readonly location: { readonly path: string };
  }[];
}
