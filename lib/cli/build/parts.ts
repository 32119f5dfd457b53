/**
 * Keeps the static files of earlier builds. Pages stay open while a server is upgraded, and a page loads some chunks
 * lazily, under the names that they had in its own build.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { removeTreeSync } from "@/lib/base/files/rename";
import { copyTree } from "@/lib/cli/copyTree";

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
