/**
 * The files of `roundtable/browser` (lib/browser). An app's bundler reads only index.js, and copies the three files that it
 * names. Those import nothing, because their names change in the copy.
 */

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { loadBindings } from "next/dist/build/swc/index.js";
import { ROOT } from "@/lib/cli/tools";
import { declarations } from "./declarations";
import { bundledIn, licensesOf } from "./licenses";

const COMMON = {
  absWorkingDir: ROOT,
  bundle: true,
  format: "esm",
  target: "es2023",
  metafile: true,
  logLevel: "warning",
} as const satisfies BuildOptions;

const fetchedCurve: Plugin = {
  name: "curve",
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/wasmCurve$/ }, () => ({ path: resolve(ROOT, "lib/browser/bundle/curve.ts") })),
};

/** What simple-peer uses of the packages that imitate Node. */
const PEER_PARTS: Readonly<Record<string, string>> = {
  debug: "module.exports = () => () => {};",
  buffer: "exports.Buffer = { from: (buffer) => new Uint8Array(buffer) };",
  // Only for the names of a peer and its channel.
  randombytes:
    "module.exports = (length) => ({ toString: () => crypto.getRandomValues(new Uint8Array(length)).join('') });",
};

const slimPeer: Plugin = {
  name: "peer",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^simple-peer\// }, () => ({ path: resolve(ROOT, "node_modules/simple-peer/index.js") }));
    onResolve({ filter: /^readable-stream$/ }, () => ({ path: resolve(ROOT, "lib/browser/bundle/duplex.ts") }));
    onResolve({ filter: /^(debug|buffer|randombytes)$/ }, ({ path }) => ({ path, namespace: "peer" }));
    onLoad({ filter: /./, namespace: "peer" }, ({ path }) => ({ contents: PEER_PARTS[path] ?? "" }));
  },
};

/** Resolves to the bundled files. */
export async function buildBrowser(folder: string): Promise<readonly string[]> {
  mkdirSync(folder, { recursive: true });
  const entry = { ...COMMON, entryPoints: ["lib/browser/index.ts"] };
  const [validator] = await Promise.all([
    build({
      ...COMMON,
      entryPoints: ["lib/browser/bundle/validator.ts"],
      outfile: join(folder, "validator.js"),
      plugins: [fetchedCurve, slimPeer],
      define: { global: "globalThis" },
      minify: true,
    }),
    // Not minified, because bundlers need its comments.
    build({ ...entry, outfile: join(folder, "index.js") }),
    // For Jest, which loads a component that imports the module. No validator runs there.
    build({
      ...entry,
      outfile: join(folder, "index.cjs"),
      format: "cjs",
      logOverride: { "empty-import-meta": "silent" },
    }),
  ]);
  await compress(join(folder, "validator.js"));
  copyFileSync(resolve(ROOT, "public/stream.js"), join(folder, "stream.js"));
  copyFileSync(resolve(ROOT, "lib/protocol/crypto/wasm/module.json"), join(folder, "curve.json"));
  const types = declarations(["lib/browser/index.ts"], {}).get("index") ?? "";
  for (const name of ["index.d.ts", "index.d.cts"]) writeFileSync(join(folder, name), types);
  const bundled = [...bundledIn(validator.metafile), ...STREAM_PACKAGES];
  writeFileSync(join(folder, "LICENSES.txt"), licensesOf(bundled));
  return bundled;
}

/** Next's minifier saves 10 kB more of the download than esbuild's. */
async function compress(path: string): Promise<void> {
  const { minify } = await loadBindings();
  // simple-peer's `_debug` calls print nothing here (`PEER_PARTS`), and statements gzip better than comma sequences.
  const options = { passes: 3, pure_funcs: ["this._debug"], sequences: false };
  const { code } = await minify(readFileSync(path, "utf8"), { compress: options, mangle: true, module: true });
  writeFileSync(path, `/*! The licenses of this file are in LICENSES.txt of roundtable/dist/browser. */\n${code}`);
}

/** What public/stream.js and curve.json contain. */
const STREAM_PACKAGES = ["node_modules/eventsource-parser/package.json", "lib/protocol/crypto/wasm/module.json"];
