/** The files of the manual, which have the same paths in a checkout and in the package. `files` in package.json names them too. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { anchorOf, HOME, placeOf } from "./addresses";
import PUBLISHED from "./published.json" with { type: "json" };

/** The text of each file, by its path. */
export type ManualFiles = ReadonlyMap<string, string>;

/** Only the files in published.json are published, because users add their own. `npm run docs` writes that list. */
export const MANUAL_PATHS: readonly string[] = PUBLISHED.filter((path) => !path.startsWith("public/"));
export const PUBLIC_PATHS: readonly string[] = PUBLISHED.filter((path) => path.startsWith("public/"));

/** Next's bundle has its own copy of this module, and does not know where it is installed. */
const shared = globalThis as { roundtableManual?: () => ManualFiles };

/** @param read by default, the files are read from the working directory */
export function setManualSource(read: () => ManualFiles): void {
  shared.roundtableManual = read;
}

/** Derives a value from the files at the first request. The development server reads them at every request. */
export function fromFiles<T>(derive: (files: ManualFiles) => T): () => T {
  let value: T | undefined;
  return () => {
    if (value === undefined || process.env.NODE_ENV === "development")
      value = derive((shared.roundtableManual ?? readManualFiles)());
    return value;
  };
}

const addresses = fromFiles((files) => new Set(Array.from(files.keys(), (path) => placeOf(path).address)));

export const isMissingFromManual = (address: string): boolean =>
  address.startsWith(`${HOME}/`) && !addresses().has(address);

const RULE_HEADING = /^#+ (([A-Z]\d+) .+)$/gm;

const rules = fromFiles((files) => {
  const places = new Map<string, string>();
  for (const [path, text] of files)
    for (const [, title = "", id = ""] of path.startsWith("docs/specification/") ? text.matchAll(RULE_HEADING) : [])
      places.set(`${HOME}/rules/${id.toLowerCase()}`, `${placeOf(path).address}#${anchorOf(title)}`);
  return places;
});

/** For an address such as `/docs/rules/P8`, that of the specification's heading which begins with the ID. */
export const ruleAt = (address: string): string | undefined =>
  address.startsWith(`${HOME}/rules/`) ? rules().get(address.toLowerCase()) : undefined;

/** The files as they are on the disk, with any edits. The comment keeps Next from tracing the whole checkout. */
export function readManualFiles(root = "."): ManualFiles {
  const files = new Map<string, string>();
  for (const path of MANUAL_PATHS) {
    const file = join(/* turbopackIgnore: true */ root, path);
    if (existsSync(file)) files.set(path, readFileSync(file, "utf8"));
  }
  return files;
}
