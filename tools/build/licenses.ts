/** The LICENSES.txt of both packages: the licenses of the npm packages and crates that the bundler has built into them. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { build, type Metafile } from "esbuild";
import multicall3 from "@/extras/ethereum/chain/multicall3.json" with { type: "json" };
import { ROOT } from "@/lib/cli/tools";
import { WASM_MODULES } from "./wasm";

const SQLITE = "@sqlite.org/sqlite-wasm";
/** What reaches the page without an import: the framework's runtime, the base styles, the fonts, and two files of SQLite. */
const UNIMPORTED = ["next", "@swc/helpers", "react", "react-dom", "scheduler", "tailwindcss", "geist", SQLITE];
/** The imported file of each of these packages is a bundle of its dependencies. */
const PREBUNDLED = ["@dagrejs/dagre", "simple-peer", "tar"];
/** The compiler links these into every WebAssembly module, and Cargo does not list them. */
const RUST_LIBRARY = `===== The Rust standard library and its allocator, dlmalloc =====

License: MIT OR Apache-2.0
Copyright (c) The Rust Project Developers
Copyright (c) 2014 Alex Crichton`;
/** The Solidity compiler links parts of it into the portal's code. */
const PORTAL_LIBRARY = `===== @openzeppelin/contracts =====

License: MIT
Copyright (c) 2016-2026 Zeppelin Group Ltd`;
/** The builds of sodium-native contain it, and that package has only its own license. */
const SODIUM_LIBRARY = `===== libsodium =====

License: ISC, whose terms other entries of this file state
Copyright (c) Frank Denis`;
/** The MIT-licensed code that a package has copied or compiled in without a license file, by the package's name. */
const EMBEDDED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  next: {
    "core-js": "2014-2024 Denis Pushkarev",
    "object-assign": "Sindre Sorhus",
    "whatwg-fetch": "2014-2016 GitHub, Inc.",
  },
  undici: {
    "formdata-polyfill": "Jimmy Wärting",
    llhttp: "2018 Fedor Indutny",
    ws: "2011 Einar Otto Stangvik, 2013 Arnout Kazemier and contributors, 2016 Luigi Pinca and contributors",
  },
};
/** The names of license files. Below a package's root, code can have such a name too. */
const NOTICE = /^(licen[cs]e|copying|notice)(?!.*\.([cm]?[jt]sx?|json|map)$)|\.(license|legal)\.txt$/i;

/** @param files the bundled files, relative to the repository's root. A folder stands for all that it contains. */
export function licensesOf(files: readonly string[]): string {
  const folders = files.flatMap((file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []);
  const all = new Set(folders.map((folder) => resolve(ROOT, folder)));
  const prebundled = PREBUNDLED.map((name) => installed(name)).filter((folder) => all.has(folder));
  for (const folder of prebundled.flatMap(withDependencies)) all.add(folder);
  const crates = Object.values(WASM_MODULES)
    .filter(({ folder }) => files.some((file) => resolve(ROOT, file) === join(folder, "module.json")))
    .map(({ folder }) => readText(join(folder, "LICENSES.txt")));
  if (crates.length > 0) crates.push(RUST_LIBRARY);
  if (files.some((file) => file.endsWith("/multicall3.json")))
    crates.push(`===== ${multicall3.source} =====\n\n${multicall3.license}`);
  if (files.some((file) => file.endsWith("/compiledPortal.ts"))) crates.push(PORTAL_LIBRARY);
  if (all.has(installed("sodium-native"))) crates.push(SODIUM_LIBRARY);
  const terms = readText(join(ROOT, "LICENSE")).replace(/^.*?(?=Permission)/s, "");
  const mit = `===== The MIT license, for the entries above that only name it =====\n\n${terms}`;
  const used = new Set(files.filter((file) => file.includes("node_modules/")).flatMap(foldersOf));
  const entries = [...all].toSorted().map((folder) => [entryOf(folder), ...innerNotices(folder, used)].join("\n\n"));
  return `${[...new Set(entries), ...crates, mit].join("\n\n")}\n`;
}

/** The files of which a bundle has code. */
export const bundledIn = ({ outputs }: Metafile): readonly string[] =>
  Object.values(outputs).flatMap(({ inputs }) => Object.keys(inputs).filter((file) => inputs[file]?.bytesInOutput));

/** The files in the page and its workers. Next.js lists them only in source maps, so esbuild follows the same imports. */
export async function pageFiles(): Promise<readonly string[]> {
  const files = new Set(UNIMPORTED.map((name) => `node_modules/${name}`));
  const entries = new Set<string>();
  for (let entryPoints = ["app/**/*.tsx", "app/**/route.ts", "proxy.ts"]; entryPoints.length > 0; ) {
    const { metafile } = await build({
      absWorkingDir: ROOT,
      entryPoints,
      outdir: "unwritten",
      write: false,
      metafile: true,
      bundle: true,
      splitting: true,
      format: "esm",
      external: ["next", "node:*", "pg", "*.css"],
      logLevel: "error",
    });
    for (const file of bundledIn(metafile)) files.add(file);
    entryPoints = [...new Set(bundledIn(metafile).flatMap(workersOf))].filter((worker) => !entries.has(worker));
    for (const worker of entryPoints) entries.add(worker);
  }
  return [...files];
}

function workersOf(file: string): readonly string[] {
  if (file.includes("node_modules/") || !/\.tsx?$/.test(file)) return [];
  const started = readText(join(ROOT, file)).matchAll(/new Worker\(\s*new URL\(\s*"([^"]+)"/g);
  return Array.from(started, ([, path = ""]) => resolve(ROOT, dirname(file), path));
}

const installed = (name: string, parent = ROOT): string => join(parent, "node_modules", name);
const readText = (path: string): string => readFileSync(path, "utf8").replaceAll("\r\n", "\n").trim();
const manifestOf = (folder: string) => JSON.parse(readText(join(folder, "package.json")));

function withDependencies(folder: string): readonly string[] {
  const names = Object.keys(manifestOf(folder).dependencies ?? {});
  const own = names.map((name) => (existsSync(installed(name, folder)) ? installed(name, folder) : installed(name)));
  return [folder, ...own.flatMap(withDependencies)];
}

/** @throws if the package has neither a license text nor the MIT license */
function entryOf(folder: string): string {
  const { name, version, license, author } = manifestOf(folder);
  const read = (pattern: RegExp): readonly string[] => filesIn(folder, pattern).map(readText);
  const text =
    read(NOTICE).join("\n\n") ||
    (name === SQLITE ? sqliteNotice() : /^#+ *licen[cs]e\b.*Permission.*/ims.exec(read(/^readme/i).join())?.[0]);
  if (!text && license !== "MIT") throw new Error(`The bundled package ${name} has no license text.`);
  const facts = [`License: ${license}`, ...(author ? [`Author: ${author.name ?? author}`] : [])].join("\n");
  return `===== ${name} ${version} =====\n\n${[facts, text].filter(Boolean).join("\n\n")}`;
}

/** The subfolders of its package that contain a bundled file, or that a bundled package contains. */
function foldersOf(file: string): readonly string[] {
  const path = resolve(ROOT, file);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory())
    return readdirSync(path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map((entry) => join(entry.parentPath, entry.name));
  const folders: string[] = [];
  for (let folder = dirname(path); folder.includes("node_modules"); folder = dirname(folder)) folders.push(folder);
  return folders;
}

/** The notices of others' code within a package. Files with the same text share one notice. */
function innerNotices(folder: string, used: ReadonlySet<string>): readonly string[] {
  const nameOf = (path: string): string => relative(folder, path).replaceAll(sep, "/");
  const inner = [...used].filter((it) => it.startsWith(folder + sep) && !nameOf(it).includes("node_modules"));
  const names = new Map<string, readonly string[]>();
  for (const path of inner.toSorted().flatMap((it) => filesIn(it, NOTICE))) {
    const text = readText(path);
    names.set(text, [...(names.get(text) ?? []), nameOf(path)]);
  }
  for (const known of ["", ...filesIn(folder, NOTICE).map(readText)]) names.delete(known);
  const embedded = Object.entries(EMBEDDED[manifestOf(folder).name] ?? {});
  return [
    ...Array.from(names, ([text, paths]) => `----- ${paths.join(", ")} -----\n\n${text}`),
    ...embedded.map(([name, holders]) => `----- ${name} -----\n\nLicense: MIT\nCopyright (c) ${holders}`),
  ];
}

const filesIn = (folder: string, pattern: RegExp): readonly string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && pattern.test(entry.name))
    .map((entry) => join(folder, entry.name));

/** The npm package has no license file. The notice for the two files that the page serves stands at the top of the module. */
function sqliteNotice(): string | undefined {
  const module = readText(join(installed(SQLITE), "sqlite-wasm", "jswasm", "sqlite3.mjs"));
  return /^\/\*(\s+\*\* LICENSE.*?)\*\//s
    .exec(module)?.[1]
    ?.replace(/^ \*\* ?/gm, "")
    .trim();
}
