/**
 * Turns the table of layers into Biome overrides: the allowed imports of each folder and, for pure folders, bans on
 * clocks, randomness and timers. Biome applies the last matching override, so the more permissive overrides for test
 * files come after those for sources. `npm ci` and each lint write the overrides to a file that biome.json extends.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { LAYERS } from "@/tools/layers/layers";
import type { Layer } from "@/tools/layers/protocolLayers";

type Severity = "error" | "off";
type Rule = Severity | { readonly level: Severity; readonly options: Readonly<Record<string, unknown>> };
interface Override {
  readonly includes: readonly string[];
  readonly linter: { readonly rules: Readonly<Record<string, Readonly<Record<string, Rule>>>> };
}

/** Generated, and ignored by Git. */
const FENCES_FILE = "tools/layers/layers.biome.json";

const FOLDERS: readonly (readonly [string, Layer])[] = Object.entries(LAYERS);
const ANY_TEST = "**/*.test.{ts,tsx}";
const TEST_PACKAGES = [
  "vitest",
  "fast-check",
  "@noble/curves",
  "fake-indexeddb",
  "culori",
  "viem",
  "ethers",
  "libsql",
  "ws",
  "node:*",
];
const SOLIDITY = "@/tools/testing/solidity";

const fencesText = (): string => JSON.stringify({ overrides: fences() }, null, 2);

export const writeFences = (root: string): void => writeFileSync(join(root, FENCES_FILE), fencesText());

function fences(): readonly Override[] {
  const pure = FOLDERS.filter(([, layer]) => layer.program === "core").map(([folder]) => folder);
  return [
    override(within(pure), {
      style: { noRestrictedGlobals: NO_WORLD },
      nursery: { noJsRestrictedProperties: NO_CHANCE },
    }),
    ...FOLDERS.map(([folder, layer]) => sourceFence(folder, layer)),
    // Tests may use clocks and files, but must also seed their random numbers. A function that groups tests may be
    // long.
    override([ANY_TEST, "e2e/**"], {
      complexity: { noExcessiveLinesPerFunction: "off" },
      style: { noRestrictedGlobals: "off" },
      nursery: { noJsRestrictedProperties: NO_CHANCE },
    }),
    ...FOLDERS.map(([folder, layer]) => testFence(folder, layer)),
    // Next.js and other tools require default exports in these files.
    override(["app/**"], { style: { noDefaultExport: "off" } }),
    // A tool's configuration belongs to no layer, wherever it lies.
    override(["**/*.config.{ts,mjs}"], { style: { noDefaultExport: "off", noRestrictedImports: "off" } }),
    // Commands may write to the console.
    override(["lib/cli/**", "tools/**", "examples/**"], { suspicious: { noConsole: "off" } }),
  ];
}

function sourceFence(folder: string, layer: Layer): Override {
  const may = [...layer.folders, ...layer.packages].join(", ");
  const message = `${folder} may import ${may || "nothing outside itself"}: see tools/layers/layers.ts.`;
  const denied = layer.program === "core" ? ["@/lib/base/sleep"] : [];
  return override(within([folder]), {
    style: { noRestrictedImports: restrictImports(folder, layer.folders, layer.packages, message, denied) },
  });
}

/** A test may also import its folder's transitive dependencies, and the test libraries. */
function testFence(folder: string, layer: Layer): Override {
  const message = `Tests of ${folder} may import only the folder's transitive dependencies and test libraries: see tools/layers/layers.ts.`;
  const packages = [...layer.packages, ...TEST_PACKAGES];
  return override([`${folder}/${ANY_TEST}`], {
    style: { noRestrictedImports: restrictImports(folder, foundations(layer), packages, message, [`!${SOLIDITY}`]) },
  });
}

const within = (folders: readonly string[]): readonly string[] => folders.map((folder) => `${folder}/**`);
const override = (includes: readonly string[], rules: Override["linter"]["rules"]): Override => ({
  includes,
  linter: { rules },
});

/**
 * Denies all imports and then allows the listed ones, using gitignore patterns in which the last match wins. A package
 * name matches at any depth, so the project's own paths are denied again after the packages. Paths with `..` are always
 * denied, because they could leave the folder without matching a pattern.
 */
function restrictImports(
  folder: string,
  folders: Layer["folders"],
  packages: readonly string[],
  message: string,
  exceptions: readonly string[] = [],
): Rule {
  const group = [
    "**",
    ...packages.flatMap((name) => [`!${name}`, `!${name}/**`]),
    "@/**",
    "!./**",
    ...[folder, ...folders.map(folderOf)].map((path) => `!@/${path}/**`),
    ...exceptions,
    "**/../**",
  ];
  return { level: "error", options: { patterns: [{ group, message }] } };
}

const NO_WORLD: Rule = {
  level: "error",
  options: {
    deniedGlobals: Object.fromEntries(
      [
        "Date",
        "performance",
        "setTimeout",
        "setInterval",
        "setImmediate",
        "queueMicrotask",
        "crypto",
        "globalThis",
      ].map((name) => [
        name,
        "Pure code must not use clocks, timers or randomness. Receive them as inputs, or request them as effects.",
      ]),
    ),
  },
};

const NO_CHANCE: Rule = {
  level: "error",
  options: {
    entries: [
      { object: "Math", property: "random", message: "Use a seeded random generator, so that runs can be repeated." },
    ],
  },
};

function foundations({ folders, tests = [] }: Layer): Layer["folders"] {
  const reached = new Set<string>();
  const visit = (name: string): void => {
    if (reached.has(name)) return;
    reached.add(name);
    const below = FOLDERS.find(([folder]) => folder === folderOf(name))?.[1].folders;
    below?.forEach(visit);
  };
  [...folders, ...tests].forEach(visit);
  return [...reached];
}

const folderOf = (name: string): string => (name === "lib" || name in LAYERS ? name : `lib/${name}`);
