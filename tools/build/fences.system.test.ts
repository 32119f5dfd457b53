/**
 * Violates each import rule and each ban once, in a temporary folder, and checks that Biome with the real biome.json
 * reports it.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT, toolEntry } from "@/lib/cli/tools";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { LAYERS } from "@/tools/layers/layers";
import type { Layer } from "@/tools/layers/protocolLayers";
import { writeFences } from "./fences";

const longFunction = `export function long() {\n${"  void 0;\n".repeat(81)}}`;
const importing = (path: string): string => `import { x } from "${path}";\nexport const y = x;`;

const MACHINE = Object.keys(LAYERS).filter((folder) => folder.startsWith("lib/validator/machine"));

/** Each entry has a file's path, its text, and the rule that must reject it, if any. */
const PLANTS: readonly (readonly [string, string, string | undefined])[] = [
  ["lib/protocol/chain/a1.ts", importing("./a2"), undefined],
  ["lib/protocol/chain/a2.ts", importing("@/lib/protocol/merkle/x"), undefined],
  ["lib/protocol/chain/a3.ts", importing("@scure/base"), undefined],
  ["lib/protocol/chain/deep/a4.ts", importing("@/lib/protocol/chain/a2"), undefined],
  ["lib/protocol/chain/b1.ts", importing("@/lib/protocol/consensus/x"), "noRestrictedImports"],
  ["lib/protocol/chain/b2.ts", importing("../consensus/x"), "noRestrictedImports"],
  ["lib/protocol/chain/b3.ts", importing("./../consensus/x"), "noRestrictedImports"],
  ["lib/protocol/chain/b4.ts", importing("@/lib/base/../consensus/x"), "noRestrictedImports"],
  ["lib/protocol/chain/b5.ts", importing("idb"), "noRestrictedImports"],
  ["lib/protocol/chain/b6.ts", importing("node:fs"), "noRestrictedImports"],
  ["lib/protocol/chain/b7.ts", importing("@/app/page"), "noRestrictedImports"],
  [
    "lib/protocol/chain/b8.ts",
    'import type { X } from "@/lib/validator/runtime/x";\nexport type Y = X;',
    "noRestrictedImports",
  ],
  ["lib/protocol/chain/b9.ts", 'export { x } from "@/lib/validator/runtime/x";', "noRestrictedImports"],
  ["lib/protocol/chain/b10.ts", 'export const x = () => import("@/lib/validator/runtime/x");', "noRestrictedImports"],
  ["lib/protocol/chain/b11.ts", importing("@/lib/page/state/@scure/base"), "noRestrictedImports"],
  ["lib/protocol/chain/sleeps.ts", importing("@/lib/base/sleep"), "noRestrictedImports"],
  ["lib/base/b12.ts", importing("@/lib/protocol/chain/x"), "noRestrictedImports"],
  ["lib/network/links/b13.ts", importing("zod"), "noRestrictedImports"],
  ["components/b14.tsx", importing("@/lib/network/links/x"), "noRestrictedImports"],
  ["app/b15.ts", importing("@/lib/validator/runtime/x"), "noRestrictedImports"],
  ["app/a5.ts", importing("@/components/x"), undefined],
  ["extras/simulator/a6.ts", importing("@/lib/protocol/consensus/x"), undefined],
  ["extras/simulator/b16.ts", importing("@/components/x"), "noRestrictedImports"],
  ["lib/protocol/consensus/a7.test.ts", importing("@/lib/protocol/crypto/x"), undefined],
  ["lib/protocol/consensus/a8.test.ts", importing("vitest"), undefined],
  ["lib/protocol/consensus/a14.test.ts", importing("@/tools/testing/solidity"), undefined],
  ["lib/protocol/consensus/b25.test.ts", importing("@/tools/testing/tiers"), "noRestrictedImports"],
  ["lib/protocol/consensus/b17.test.ts", importing("@/lib/validator/runtime/x"), "noRestrictedImports"],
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
  ...MACHINE.flatMap((folder) => [
    [`${folder}/c10.ts`, "export const now = Date.now();", "noRestrictedGlobals"] as const,
    [`${folder}/c11.ts`, "export const dice = Math.random();", "noJsRestrictedProperties"] as const,
    [`${folder}/b18.ts`, importing("@/lib/validator/runtime/x"), "noRestrictedImports"] as const,
  ]),
  ["lib/validator/machine/new/c12.ts", "export const now = performance.now();", "noRestrictedGlobals"],
  ["lib/validator/machine/sync/a11.ts", importing("@/lib/validator/machine/state/x"), undefined],
  ["lib/validator/machine/state/b19.ts", importing("@/lib/validator/machine/sync/x"), "noRestrictedImports"],
  ["lib/validator/machine/sync/b20.ts", importing("@/lib/validator/machine/validator"), "noRestrictedImports"],
  ["lib/validator/machine/sync/b21.ts", importing("@/lib/validator/storage/store"), "noRestrictedImports"],
  ["extras/gateway/server/b24.ts", importing("@/lib/server/hub"), "noRestrictedImports"],
  ["extras/gateway/server/a13.ts", importing("@/lib/server/http/body"), undefined],
  ["lib/cli/b22.ts", importing("playwright"), "noRestrictedImports"],
  ["lib/cli/b23.ts", importing("@/tools/browser/browser"), "noRestrictedImports"],
  ["tools/a12.ts", importing("playwright"), undefined],
  ["lib/validator/port/d1.ts", 'import type { Y } from "./d2";\nexport type X = Y | 1;', "noImportCycles"],
  ["lib/validator/port/d2.ts", 'import type { X } from "@/lib/validator/port/d1";\nexport type Y = X | 2;', "noImportCycles"],
  ["lib/validator/port/e1.ts", longFunction, "noExcessiveLinesPerFunction"],
  ["lib/validator/port/e2.ts", "export const x = 1;\n".repeat(401), "noExcessiveLinesPerFile"],
  ["lib/validator/port/e3.ts", "export const x = (y: any) => y;", "noExplicitAny"],
  ["lib/validator/port/e4.ts", "console.log(1);", "noConsole"],
  ["lib/validator/port/e5.ts", 'export * from "./a";', "noReExportAll"],
  ["lib/validator/port/e6.ts", "async function f() {}\nf();", "noFloatingPromises"],
  ["lib/validator/port/e7.test.ts", 'import { test } from "vitest";\ntest.only("x", () => {});', "noFocusedTests"],
  ["lib/validator/port/e8.test.ts", 'import { test } from "vitest";\ntest.skip("x", () => {});', "noSkippedTests"],
  ["lib/cli/f1.test.ts", importing("node:child_process"), "plugin"],
  ["lib/cli/f2.slow.test.ts", importing("node:net"), "plugin"],
  ["lib/cli/f3.system.test.ts", importing("node:net"), undefined],
];

const tree = suiteFolder();
let refused: ReadonlyMap<string, readonly string[]>;

beforeAll(() => {
  for (const name of ["biome.json", "tools/testing/inProcess.grit", "package.json", "tsconfig.json"])
    copyTree(resolve(ROOT, name), join(tree, name));
  mkdirSync(join(tree, "tools/layers"));
  writeFences(tree);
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

describe("the list of allowed imports (LAYERS)", () => {
  const layers: readonly (readonly [string, Layer])[] = Object.entries(LAYERS);

  test("refers only to folders that have their own entry", () => {
    const named = layers.flatMap(([, layer]) => layer.folders.filter((name) => name !== "lib"));
    expect(named.filter((name) => !(name in LAYERS || `lib/${name}` in LAYERS))).toEqual([]);
  });

  test("has every folder after the folders that it imports", () => {
    const at = (name: string): number => layers.findIndex(([folder]) => folder === name || folder === `lib/${name}`);
    const upward = layers.flatMap(([folder, { folders }], i) =>
      folders.filter((name) => at(name) >= i).map((name) => `${folder} → ${name}`),
    );
    expect(upward).toEqual([]);
  });

  test("lets no folder of extras/ethereum import extras/bridge", () => {
    const named = layers.flatMap(([folder, { folders, tests = [] }]) =>
      folder.startsWith("extras/ethereum/") ? [...folders, ...tests] : [],
    );
    expect(named.filter((name) => name === "lib" || name.startsWith("bridge/"))).toEqual([]);
  });

  /** The packages that several folders may import: the schema library, three for SQL, IndexedDB, two for Ethereum, WebSockets, and Vitest for test support. */
  const SHARED = ["@scure/base", "zod", "kysely", "pg", "libsql", "idb", "ox", "viem", "ws", "vitest"];

  test("allows each npm package in only one folder of lib, apart from the listed exceptions", () => {
    const homes = layers
      .filter(([folder]) => folder.startsWith("lib/") && folder !== "lib/cli")
      .flatMap(([, layer]) => layer.packages.filter((name) => !name.startsWith("node:") && !SHARED.includes(name)));
    expect(homes.filter((name, i) => homes.indexOf(name) !== i)).toEqual([]);
  });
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
