/**
 * Makes the production build, and checks whether it matches the current sources. A Git checkout changes modification
 * times, so a build stores a fingerprint of its sources instead.
 */

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";
import { removeFileSync, removeTreeSync } from "@/lib/base/files/rename";
import { copyTree } from "@/lib/cli/copyTree";
import { IS_PACKAGE, NO_ENV_FILES, QUIET_ENV, ROOT, run, toolEntry } from "@/lib/cli/tools";
import { copyReleasedManual } from "./releasedManual";

const NEXT = resolve(ROOT, ".next");
const STAMP = join(NEXT, "roundtable-sources");

/** Everything that can change the bundle: the sources, the compiler settings and the dependencies. */
const SOURCES = [
  "app",
  "components",
  "extras",
  "lib",
  "public",
  "tools/build",
  "next.config.ts",
  "proxy.ts",
  "postcss.config.mjs",
  "tsconfig.json",
  "package.json",
  "package-lock.json",
];

/**
 * Builds the page. The packages that the server offers are made of it later (offers.ts). Resolves to the exit code.
 * @param output receives the standard output of the page's build
 */
export async function buildBundle(output: NodeJS.WriteStream = process.stdout): Promise<number> {
  // Take the fingerprint first and write the stamp last, so that a file changed during the build makes it stale.
  const fingerprint = sourcesFingerprint(ROOT);
  removeFileSync(STAMP);
  copyReleasedManual(ROOT);
  keepParts(NEXT);
  // Next needs this NODE_ENV for a build, and a developer's shell often sets another value.
  const env = { ...QUIET_ENV, ...NO_ENV_FILES, NODE_ENV: "production" } as const;
  const code = await run(process.execPath, [toolEntry("next"), "build"], {
    env,
    stdio: ["inherit", output, "inherit"],
  });
  if (code !== 0) return code;
  addEarlierParts(NEXT);
  writeFileSync(STAMP, fingerprint);
  return 0;
}

/** In the package there are no sources, so its build is always fresh. */
export const isBundleFresh = (): boolean => IS_PACKAGE || builtFingerprint() === sourcesFingerprint(ROOT);

/** The fingerprint of the sources of a checkout's build; null without a finished build. */
export const builtFingerprint = (): string | null => (existsSync(STAMP) ? readFileSync(STAMP, "utf8") : null);

/** SHA-256 of the file names and contents, in hexadecimal. Tests and the type check's caches are skipped because they are not bundled. */
export function sourcesFingerprint(root: string): string {
  const hash = createHash("sha256");
  for (const path of SOURCES.flatMap((source) => filesUnder(join(root, source)))) {
    const name = relative(root, path).split(sep).join("/");
    if (/\.(test\.tsx?|tsbuildinfo)$/.test(name)) continue;
    const content = readFileSync(path);
    hash.update(`${name}\0${content.length}\0`).update(content);
  }
  return hash.digest("hex");
}

/** All files at or below a path, in an order that depends on names only; none when the path does not exist. */
function filesUnder(path: string): readonly string[] {
  if (!existsSync(path)) return [];
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path)
    .toSorted()
    .flatMap((name) => filesUnder(join(path, name)));
}

// Keeps the static files of earlier builds. Pages stay open while a server is upgraded, and a page loads some chunks
// lazily, under the names that they had in its own build.

/** How many builds' files are served, including the current build. Each takes about 4 MB. */
export const BUILDS_MAX = 4;

/** Next empties its folder before a build, except for `cache`. */
const keptIn = (next: string): string => join(next, "cache", "roundtable-parts");

/** Returns a folder with only the current build's files. @param next the `.next` folder, which contains a build */
export function ownParts(next: string): string {
  const id = readFileSync(join(next, "BUILD_ID"), "utf8");
  const builds = keptBuilds(next);
  const known = builds.find((name) => name.endsWith(`-${id}`));
  if (known !== undefined) return join(keptIn(next), known);
  const folder = join(keptIn(next), `${numberOf(builds.at(-1) ?? "0") + 1}-${id}`);
  mkdirSync(keptIn(next), { recursive: true });
  copyTree(join(next, "static"), folder);
  return folder;
}

/** Call before a build: saves the files of the existing build. */
export function keepParts(next: string): void {
  if (existsSync(join(next, "BUILD_ID"))) ownParts(next);
}

/** Call after a build: copies the files of earlier builds next to the new files, and deletes the oldest builds. */
export function addEarlierParts(next: string): void {
  ownParts(next);
  const builds = keptBuilds(next).map((name) => join(keptIn(next), name));
  for (const build of builds.slice(0, -BUILDS_MAX)) removeTreeSync(build);
  for (const build of builds.slice(-BUILDS_MAX, -1))
    copyTree(build, join(next, "static"), (from, to) => statSync(from).isDirectory() || !existsSync(to));
}

/** The folder names of the saved builds, `<number>-<build ID>`, oldest first. */
function keptBuilds(next: string): readonly string[] {
  if (!existsSync(keptIn(next))) return [];
  return readdirSync(keptIn(next)).toSorted((a, b) => numberOf(a) - numberOf(b));
}

const numberOf = (name: string): number => Number.parseInt(name, 10);
