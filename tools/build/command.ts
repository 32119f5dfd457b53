/**
 * Bundles the `roundtable` command for the package: modules that the commands share, and one script for each thread of a devnet.
 * V8 can cache a script's code (lib/commands/entry.ts), and Node takes over a millisecond to load each module.
 */
import { writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { ROOT } from "@/lib/cli/tools";
import type { DevnetThread } from "@/lib/commands/entry";
import { bundledIn } from "./licenses";

/** The server and the validators have one entry, which imports the code of only one of them. */
const SCRIPTS: Record<DevnetThread, BuildOptions> = {
  server: { entryPoints: ["extras/devnet/commands/devnet.ts"], external: ["@/extras/devnet/cli/validators"] },
  validators: { entryPoints: ["extras/devnet/commands/devnet.ts"], external: ["@/extras/devnet/cli/devnet"] },
  gateway: { entryPoints: ["extras/gateway/commands/gateway.ts"] },
  chain: { entryPoints: ["extras/headless/ethereum/worker.ts"] },
};
/** Next.js is copied beside the bundle. WebRTC and SQLite are native code. pg-native is an optional dependency of pg. */
const EXTERNAL = ["next", "@roamhq/wrtc", "libsql", "pg-native"];
/** Only a process behind a proxy loads undici, which would add 0.8 MB to the modules and to three of the scripts. */
const UNDICI = "./undici.cjs";
const FOR_NODE = {
  absWorkingDir: ROOT,
  bundle: true,
  format: "esm",
  platform: "node",
  target: "node20.19",
  minifyWhitespace: true,
  // Node prints the line of an uncaught exception.
  lineLimit: 160,
  logLevel: "warning",
} satisfies BuildOptions;

/** Resolves to the bundled files. */
export async function bundleCommand(dist: string): Promise<readonly string[]> {
  const { metafile } = await build({
    ...FOR_NODE,
    metafile: true,
    entryPoints: { cli: "lib/commands/entry.ts" },
    outdir: dist,
    outExtension: { ".js": ".mjs" },
    splitting: true,
    plugins: [ONLY_ENGLISH, SHARED_UNDICI],
    external: EXTERNAL,
    // Some bundled packages are CommonJS, and load Node's built-in modules with `require`.
    banner: { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' },
  });
  for (const [name, options] of Object.entries(SCRIPTS)) await bundleScript(join(dist, `devnet-${name}.js`), options);
  const undici = await build({
    ...FOR_NODE,
    metafile: true,
    format: "cjs",
    entryPoints: ["undici"],
    outfile: join(dist, UNDICI),
  });
  return [metafile, undici.metafile].flatMap(bundledIn);
}

async function bundleScript(outfile: string, options: BuildOptions): Promise<void> {
  const { outputFiles } = await build({
    ...FOR_NODE,
    ...options,
    outfile,
    plugins: [ONLY_ENGLISH, BY_REQUIRE],
    define: { "import.meta": "importMeta" },
    banner: { js: '(async function (require, importMeta) { "use strict";' },
    footer: { js: "})" },
    write: false,
  });
  for (const { path, text } of outputFiles) writeFileSync(path, inAscii(text));
}

/** V8 holds an ASCII source in half the memory. esbuild escapes strings, but not comments and regular expressions. */
const inAscii = (source: string): string =>
  source.replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** A dependency imports all of zod, so every process and thread would parse its messages in over fifty languages. */
const ONLY_ENGLISH: Plugin = {
  name: "only-english",
  setup: ({ onLoad }) =>
    onLoad({ filter: /zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({
      contents: 'export { default as en } from "./en.js";',
    })),
};

const SHARED_UNDICI: Plugin = {
  name: "shared-undici",
  setup: ({ onResolve }) => onResolve({ filter: /^undici$/ }, () => ({ path: UNDICI, external: true })),
};

/** A script cannot import, so it loads the modules outside the bundle with `require`. */
const BY_REQUIRE: Plugin = {
  name: "by-require",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^undici$/ }, () => ({ path: UNDICI, namespace: "required" }));
    onResolve({ filter: /^\.\/undici\.cjs$/ }, ({ path }) => ({ path, external: true }));
    onResolve({ filter: /^(\w|@\w)/ }, ({ path, kind }) => {
      if (!isBuiltin(path) && !EXTERNAL.some((name) => `${path}/`.startsWith(`${name}/`))) return undefined;
      return kind === "require-call" ? { path, external: true } : { path, namespace: "required" };
    });
    onLoad({ filter: /./, namespace: "required" }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
  },
};
