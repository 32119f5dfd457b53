/**
 * Builds `roundtable/devnet` and `roundtable/playwright`. They are CommonJS, because Playwright loads tests with
 * `require` unless their project is an ES module, and `import` can load either kind.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { ROOT } from "@/lib/cli/tools";
import { emitDeclarations } from "./declarations";
import { bundledIn } from "./licenses";
import { reachableTypes } from "./reachableTypes";

const MODULES = { devnet: "extras/devnet/index", playwright: "lib/playwright/index" };
const ENTRIES = Object.values(MODULES);
const SOURCES = ENTRIES.map((entry) => `${entry}.ts`);
const PEER = "@playwright/test";

/** Resolves to the bundled files. */
export async function buildTestModules(folder: string): Promise<readonly string[]> {
  const { metafile } = await build({
    metafile: true,
    absWorkingDir: ROOT,
    entryPoints: Object.entries(MODULES).map(([name, entry]) => ({ in: `${entry}.ts`, out: `${name}/index` })),
    outdir: folder,
    bundle: true,
    format: "cjs",
    platform: "node",
    target: "node20.19",
    define: { "import.meta.dirname": "__dirname" },
    external: [PEER],
    logLevel: "warning",
  });
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  for (const name of [...Object.keys(MODULES), "types"])
    write(`${name}/package.json`, `${JSON.stringify({ type: "commonjs" })}\n`);
  for (const [name, entry] of Object.entries(MODULES))
    write(`${name}/index.d.ts`, `/// <reference lib="esnext.disposable" />\nexport * from "../types/${entry}.js";\n`);
  // With one copy of the types, a devnet of one module fits the other.
  const types = emitDeclarations(SOURCES, (read) => reachableTypes(ENTRIES, read, [PEER]));
  for (const [module, text] of types) write(`types/${module}.d.ts`, text);
  return bundledIn(metafile);
}
