/**
 * Builds `roundtable/playwright` from lib/playwright. The module is CommonJS, because Playwright loads tests with
 * `require` unless their project is an ES module, and `import` can load either kind.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { ROOT } from "@/lib/cli/tools";
import { emitDeclarations } from "./declarations";
import { bundledIn } from "./licenses";
import { reachableTypes } from "./reachableTypes";

const ENTRY = "lib/playwright/index";
const PEER = "@playwright/test";

/** Resolves to the bundled files. */
export async function buildFixture(folder: string): Promise<readonly string[]> {
  const { metafile } = await build({
    metafile: true,
    absWorkingDir: ROOT,
    entryPoints: [`${ENTRY}.ts`],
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
  write("package.json", `${JSON.stringify({ type: "commonjs" })}\n`);
  write("index.d.ts", `export * from "./${ENTRY}.js";\n`);
  const types = emitDeclarations([`${ENTRY}.ts`], (read) => reachableTypes(ENTRY, read, [PEER]));
  for (const [module, text] of types) write(`${module}.d.ts`, text);
  return bundledIn(metafile);
}
