/**
 * Copies the files of Next.js and React that a server loads, from Next's standalone output, and adds their licenses. With
 * its compiler and its image library, Next.js would be three quarters of an installation.
 */
import { copyFileSync, mkdirSync, readdirSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { ROOT } from "@/lib/cli/tools";

const STANDALONE = resolve(ROOT, ".next", "standalone");
/** The image optimiser, which is off, and a tracing API that Next only uses if a project has it. */
const UNUSED = /^node_modules\/(sharp|@img|detect-libc|semver|@opentelemetry|@next\/safe-image[^/]*)\/|\.map$/;
const LICENSE = /^(licen[cs]e|notice)|\.(LICENSE|LEGAL)\.txt$/i;

/** Returns the copied files, relative to the repository's root. @param dist receives `node_modules` */
export function copyNext(dist: string): readonly string[] {
  const needed = readdirSync(join(STANDALONE, "node_modules"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(STANDALONE, join(parentPath, name)).replaceAll(sep, "/"))
    .filter((path) => !UNUSED.test(path));
  const licenses = [...new Set(needed.flatMap(foldersAbove))].flatMap((folder) =>
    readdirSync(join(ROOT, folder), { withFileTypes: true })
      .filter((entry) => entry.isFile() && LICENSE.test(entry.name))
      .map(({ name }) => `${folder}/${name}`),
  );
  const files = [...new Set([...needed, ...licenses])];
  for (const path of files) {
    mkdirSync(dirname(join(dist, path)), { recursive: true });
    copyFileSync(join(ROOT, path), join(dist, path));
  }
  return files;
}

function foldersAbove(path: string): readonly string[] {
  const folder = dirname(path);
  return folder === "node_modules" ? [] : [folder, ...foldersAbove(folder)];
}
