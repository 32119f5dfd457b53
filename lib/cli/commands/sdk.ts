/**
 * `npm run sdk`: makes `roundtable-sdk-<version>.tgz` of lib/sdk: one ES module that needs no other package, its types and
 * its manual. The module runs in Node and in browsers.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { VERSION } from "@/lib/base/version";
import { declarations } from "@/lib/cli/build/declarations";
import { runWith } from "@/lib/cli/command";
import { ROOT, run } from "@/lib/cli/tools";

const OPTIONS = {
  out: { type: "text", what: "folder for the package (default this one)", default: "" },
} as const;

process.exitCode = await runWith("sdk", OPTIONS, async ({ out }) => {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-sdk-"));
  try {
    const bytes = await buildModule(join(folder, "index.mjs"));
    writeFileSync(join(folder, "index.d.ts"), declarations("lib/sdk/index.ts"));
    writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest(), null, 2)}\n`);
    writeFileSync(join(folder, "README.md"), manual());
    writeFileSync(join(folder, "LICENSE"), readFileSync(resolve(ROOT, "LICENSE")));
    console.log(`index.mjs: ${(bytes / 1024).toFixed(1)} KiB compressed`);
    return await npm(["pack", folder, "--pack-destination", resolve(out)]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

/** Resolves to its size when compressed. */
async function buildModule(outfile: string): Promise<number> {
  await build({
    absWorkingDir: ROOT,
    entryPoints: ["lib/sdk/index.ts"],
    outfile,
    bundle: true,
    minify: true,
    // Node prints the whole line that threw an error which nobody catches.
    lineLimit: 800,
    format: "esm",
    platform: "neutral",
    mainFields: ["module", "main"],
    target: ["es2022"],
    // The licences of the packages inside ask to be named.
    legalComments: "eof",
    logLevel: "warning",
  });
  return gzipSync(readFileSync(outfile)).length;
}

function manifest(): object {
  const { description, license } = JSON.parse(readFileSync(resolve(ROOT, "package.json"), "utf8")) as Readonly<
    Record<string, string>
  >;
  return {
    name: "roundtable-sdk",
    version: VERSION,
    description: `Reads and writes tables of Roundtable, and verifies every answer. ${description}`,
    license,
    type: "module",
    engines: { node: ">=20" },
    exports: { ".": { types: "./index.d.ts", default: "./index.mjs" } },
    types: "./index.d.ts",
    sideEffects: false,
    files: ["index.mjs", "index.d.ts"],
  };
}

/** The page of docs/ without links to other files, which the package does not have. */
function manual(): string {
  return readFileSync(resolve(ROOT, "docs/sdk.md"), "utf8").replace(/\[([^\]]+)\]\((?!https?:|#)[^)]+\)/g, "$1");
}

/** npm tells its scripts where it is. */
function npm(args: readonly string[]): Promise<number> {
  const { npm_execpath: entry } = process.env;
  return entry === undefined
    ? run("npm", args, { shell: process.platform === "win32" })
    : run(process.execPath, [entry, ...args]);
}
