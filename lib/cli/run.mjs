// @ts-check
/**
 * `node lib/cli/run.mjs FILE [argument ...]` runs a TypeScript program like `node --import tsx FILE`, at a tenth of the
 * cost: esbuild bundles the sources and their packages into one file, which is cached until a source changes. This file
 * is plain JavaScript because Node 20 cannot run TypeScript by itself.
 */
import { mkdirSync, readFileSync, realpathSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";

const AS_LOADED = resolve(import.meta.dirname, "../..");
const ROOT = truePath(AS_LOADED);
/** Below the root folder, so that a program finds packages and the nearest package.json as its sources do. */
const KEPT = join(ROOT, ".cache");
/** Files that invalidate every bundle: this program, the compiler settings, and the list of installed packages. */
const ALWAYS = ["lib/cli/run.mjs", "tsconfig.json", "node_modules/.package-lock.json"];
/** Packages that look for files beside their own, one that may be missing, and those that are rarely loaded. */
const EXTERNAL = [
  "tar",
  "undici",
  "next",
  "esbuild",
  "tsx",
  "typescript",
  "playwright",
  "vitest",
  "libsql",
  "sharp",
  "postcss",
  "@tailwindcss/postcss",
  "@roamhq/wrtc",
  "pg-native",
];
/** Some packages are CommonJS and load Node's built-in modules with `require`. */
const REQUIRE = 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);';

const program = resolve(ROOT, relative(AS_LOADED, resolve(process.argv[2] ?? "")));
process.argv.splice(1, 2, program);
/**
 * Only with `--enable-source-maps`. A source map slows every start, and Node parses all of it for the first stack trace,
 * which blocks a validator for up to a second and doubles its memory.
 */
const isMapped = process.sourceMapsEnabled;
const bundle = join(KEPT, `${relative(ROOT, program).replaceAll(/[^\w.-]/g, "_")}${isMapped ? ".mapped" : ""}.mjs`);
if (isFresh() || (await make())) await import(pathToFileURL(bundle).href);
else {
  const { register } = await import("tsx/esm/api");
  register({ tsconfig: join(ROOT, "tsconfig.json") });
  await import(pathToFileURL(program).href);
}

/**
 * The same spelling as `ROOT` of tools.ts, so that a program and the tools that it starts load each package once.
 * @param {string} path
 */
function truePath(path) {
  try {
    const real = realpathSync.native(path);
    return real.startsWith("\\\\") ? path : real;
  } catch {
    return path;
  }
}

/** The last line of a bundle records the size and modification time of every file that it was built from. */
function isFresh() {
  try {
    const text = readFileSync(bundle, "utf8");
    /** @type {Record<string, string>} */
    const marks = JSON.parse(text.slice(text.lastIndexOf("\n//") + 3));
    return Object.entries(marks).every(([path, mark]) => mark === markOf(path));
  } catch {
    return false;
  }
}

/**
 * Size and time of the last change.
 * @param {string} path from the root folder
 * @param {number} [beforeMs] a file that changed later has no mark yet
 */
function markOf(path, beforeMs = Number.POSITIVE_INFINITY) {
  const file = statSync(join(ROOT, path), { throwIfNoEntry: false });
  return file === undefined || file.mtimeMs > beforeMs ? "" : `${file.size} ${file.mtimeMs}`;
}

/**
 * Builds the bundle. Resolves to false if the cache is not writable, or if a source has an error, which tsx will
 * report.
 */
async function make() {
  const startedMs = Date.now();
  try {
    const { buildSync } = await import("esbuild");
    const { metafile, outputFiles } = buildSync({
      absWorkingDir: ROOT,
      entryPoints: [program],
      outfile: bundle,
      write: false,
      metafile: true,
      bundle: true,
      format: "esm",
      platform: "node",
      target: "node20",
      external: EXTERNAL,
      banner: { js: REQUIRE },
      sourcemap: isMapped && "inline",
      sourcesContent: false,
      logLevel: "silent",
    });
    const sources = Object.keys(metafile.inputs).filter((path) => !path.includes("node_modules/"));
    const marks = Object.fromEntries([...ALWAYS, ...sources].map((path) => [path, markOf(path, startedMs)]));
    mkdirSync(KEPT, { recursive: true });
    // Write to a temporary name and rename, so that a program starting concurrently never reads a partial bundle.
    const own = `${bundle}.${process.pid}`;
    writeFileSync(own, `${outputFiles[0]?.text}//${JSON.stringify(marks)}`);
    renameSync(own, bundle);
    return true;
  } catch {
    return false;
  }
}
