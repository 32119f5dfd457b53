/** The files of the manual, which have the same paths in a checkout and in the package. `files` in package.json names them too. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { anchorOf, HOME, placeOf } from "./addresses";

/**
 * Only these folders and kinds of files are published. Running an example leaves keys and dependencies in its folder, and
 * operators write secrets into the Compose file and the systemd units.
 */
const FOLDER = /^(docs(\/[\w-]+)?|examples(\/(?!compose|systemd)[\w-]+(\/src|\/script)?)?)$/;
const FILES = [
  /^(README|SECURITY|CONTRIBUTING|CHANGELOG)\.md$/,
  /^docs\/.*\.(md|yml|json)$/,
  /^examples\/.*\/(\w[\w.-]*\.(md|mjs|ts|sol|html)|package\.json|foundry\.toml)$/,
];

/** Next's bundle has its own copy of this module, and does not know where it is installed. */
const shared = globalThis as { roundtableManual?: string };

/** @param folder contains README.md and docs; the working directory by default */
export function setManualFolder(folder: string): void {
  shared.roundtableManual = folder;
}

/** Derives a value from the files at the first request. The development server reads them at every request. */
export function fromFiles<T>(derive: (files: ReadonlyMap<string, string>) => T): () => T {
  let value: T | undefined;
  return () => {
    if (value === undefined || process.env.NODE_ENV === "development") value = derive(readManualFiles());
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

/** The text of each file, by its path. The comments keep Next from tracing the whole checkout. */
export function readManualFiles(root = shared.roundtableManual ?? "."): ReadonlyMap<string, string> {
  const under = (prefix: string): readonly string[] =>
    readdirSync(join(/* turbopackIgnore: true */ root, prefix), { withFileTypes: true }).flatMap((entry) => {
      const path = prefix + entry.name;
      if (entry.isDirectory()) return FOLDER.test(path) ? under(`${path}/`) : [];
      return FILES.some((pattern) => pattern.test(path)) ? [path] : [];
    });
  const read = (path: string): string => readFileSync(join(/* turbopackIgnore: true */ root, path), "utf8");
  return new Map(
    under("")
      .toSorted()
      .map((path) => [path, read(path)]),
  );
}
