/** Reads the repository's source files as text, for tests of conventions that the linter cannot check. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";
import { ROOT } from "@/lib/cli/tools";
import * as described from "@/lib/server/settings/variables";
import type { SourceFile } from "@/tools/checks/citations";

const FOLDERS = ["app", "components", "lib", "extras", "tools", "e2e", "public"];

export function readSources(): readonly SourceFile[] {
  const inFolders = FOLDERS.filter((folder) => existsSync(resolve(ROOT, folder))).flatMap((folder) =>
    readdirSync(resolve(ROOT, folder), { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
  );
  return [...readdirSync(ROOT), ...inFolders]
    .filter((path) => /\.(tsx?|m?js|css)$/.test(path))
    .map((path) => resolve(ROOT, path))
    .map((path) => ({ path: relative(ROOT, path).split(sep).join("/"), text: readFileSync(path, "utf8") }));
}

const DESCRIBED_VARIABLES = Object.values(described).flatMap((group) => Object.keys(group));

/** The environment variables that the sources read or set for their own processes. */
export const environmentIn = (sources: readonly SourceFile[]): ReadonlySet<string> =>
  new Set(
    sources
      .filter(({ path }) => !/\.test\.tsx?$/.test(path))
      .flatMap(({ text }) =>
        Array.from(text.matchAll(/\b(?:process\.env\.|env\.(?=[A-Z]))([A-Za-z_]\w*)/g), ([, name]) => name as string),
      )
      .concat(DESCRIBED_VARIABLES),
  );
