/**
 * The package roundtable-sdk, made of extras/sdk: one ES module that needs no other package, its types and its manual. The
 * module runs in Node and in browsers. A second module, `roundtable-sdk/viem`, imports the first and viem. A third file has
 * the WebAssembly for envelopes. The first module imports it with the first envelope, and uses JavaScript if it is missing.
 * The verifying transport imports a fourth file with its first read, and a fifth, which has the EVM, with its first call.
 * Only a chain with a Layer 1 loads the last two files. The package roundtable exports the same files as `roundtable/sdk`.
 * Each file has a copy in CommonJS, for loaders that cannot `require` an ES module, such as Jest's.
 */

import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { build, type Plugin, transform } from "esbuild";
import { removeTreeSync } from "@/lib/base/files/rename";
import { VERSION } from "@/lib/base/version";
import { tarballOf } from "@/lib/cli/build/offers";
import { releasedManual } from "@/lib/cli/build/releasedManual";
import { ROOT } from "@/lib/cli/tools";
import { declarations } from "./declarations";
import { bundledIn, licensesOf } from "./licenses";

/** The source of each file of the package. */
const MODULES = {
  "index.mjs": "extras/sdk/index",
  "curve.mjs": "lib/protocol/crypto/wasm/wasmCurve",
  "viem.mjs": "extras/sdk/ethereum/viem",
  "verifying.mjs": "extras/sdk/ethereum/verifying/reader",
  "engine.mjs": "extras/sdk/ethereum/verifying/localCall",
  "bridge.mjs": "extras/bridge/user/actions",
  "portal.mjs": "extras/sdk/ethereum/verifying/portal",
};

/** Resolves to the tarball, and the size of the module when it is compressed. */
export async function packSdk(): Promise<{ readonly tarball: Buffer; readonly moduleBytes: number }> {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-sdk-"));
  try {
    const tarball = await buildSdk(folder);
    return { tarball, moduleBytes: gzipSync(readFileSync(join(folder, "index.mjs"))).length };
  } finally {
    removeTreeSync(folder);
  }
}

/** Writes the package's files into a new or empty folder. Resolves to their tarball. */
export async function buildSdk(folder: string): Promise<Buffer> {
  const bundled = await Promise.all(Object.entries(MODULES).map((module) => buildModule(folder, ...module)));
  writeFileSync(join(folder, "LICENSES.txt"), licensesOf(bundled.flat()));
  for (const [name, text] of declarations(["extras/sdk/index.ts", "extras/sdk/ethereum/viem.ts"], TYPE_IMPORTS))
    writeFileSync(join(folder, `${name}.d.ts`), text);
  // TypeScript's node16 mode does not let a CommonJS file use the types of an ES module.
  for (const name of ["index", "viem"]) {
    const types = readFileSync(join(folder, `${name}.d.ts`), "utf8");
    writeFileSync(join(folder, `${name}.d.cts`), types.replaceAll('"./index.js"', '"./index.cjs"'));
  }
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest(), null, 2)}\n`);
  writeFileSync(join(folder, "README.md"), manual());
  writeFileSync(join(folder, "LICENSE"), readFileSync(resolve(ROOT, "LICENSE")));
  return tarballOf(folder, readdirSync(folder).toSorted());
}

const TYPE_IMPORTS = { viem: "viem", "@/extras/sdk/index": "./index.js" };

/** The files import each other, so all share one client and one error class. They use the program's own viem. */
const importsOf = (own: string): Plugin => ({
  name: "imports",
  setup({ onResolve }) {
    const sources = [...Object.entries(MODULES), ["index.mjs", "lib/client/error"] as const];
    onResolve({ filter: /^viem(\/op-stack)?$/ }, () => ({ external: true }));
    onResolve({ filter: /^[@.]\// }, ({ path, resolveDir, kind }) => {
      const source = resolve(path.startsWith("@") ? ROOT : resolveDir, path.slice(2));
      const [file = own] = sources.find(([, entry]) => resolve(ROOT, entry) === source) ?? [];
      return file === own || kind === "entry-point"
        ? undefined
        : { path: `./${file}`, external: true, sideEffects: false };
    });
  },
});

/** Resolves to the bundled files. */
async function buildModule(folder: string, file: string, entry: string): Promise<readonly string[]> {
  const { metafile } = await build({
    metafile: true,
    absWorkingDir: ROOT,
    entryPoints: [`${entry}.ts`],
    outfile: join(folder, file),
    plugins: [importsOf(file)],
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
  await copyAsCommonJs(join(folder, file));
  return bundledIn(metafile);
}

async function copyAsCommonJs(path: string): Promise<void> {
  const source = readFileSync(path, "utf8").replace(/("\.\/\w+)\.mjs"/g, '$1.cjs"');
  const options = { format: "cjs", minify: true, lineLimit: 800, legalComments: "eof" } as const;
  const { code } = await transform(source, { ...options, supported: { "dynamic-import": false } });
  writeFileSync(path.replace(/mjs$/, "cjs"), code);
}

/** Where `require` can load an ES module, it gets the one that `import` gets, so that a program has one error class. */
const exportOf = (name: string) => ({
  types: { require: `./${name}.d.cts`, default: `./${name}.d.ts` },
  "module-sync": `./${name}.mjs`,
  module: `./${name}.mjs`,
  require: `./${name}.cjs`,
  default: `./${name}.mjs`,
});

function manifest(): object {
  const { description, license } = JSON.parse(readFileSync(resolve(ROOT, "package.json"), "utf8")) as Readonly<
    Record<string, string>
  >;
  return {
    name: "roundtable-sdk",
    version: VERSION,
    description: `Reads and writes tables of Roundtable, and verifies every response. ${description}`,
    license,
    type: "module",
    engines: { node: ">=20" },
    exports: { ".": exportOf("index"), "./viem": exportOf("viem") },
    peerDependencies: { viem: "^2.58.0" },
    peerDependenciesMeta: { viem: { optional: true } },
    types: "./index.d.ts",
    sideEffects: false,
    files: ["*.mjs", "*.cjs", "*.d.ts", "*.d.cts", "LICENSES.txt"],
  };
}

/** The SDK's reference page as the package's README, without its links to other files of the repository. */
function manual(): string {
  return (releasedManual(ROOT).get("docs/reference/sdk.md") ?? "").replace(/\[([^\]]+)\]\((?!https?:|#)[^)]+\)/g, "$1");
}
