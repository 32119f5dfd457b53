/** The types of a package as one file for each entry: what TypeScript declares for the entry and the files that it names, beside it or in lib/client. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix, resolve } from "node:path";
import { removeTreeSync } from "@/lib/base/files/rename";
import { ROOT, toolEntry } from "@/lib/cli/tools";

/** `import … from "./x"` and `export … from "./x"`, over as many lines as they take. */
const FROM_BESIDE = /^(?:import|export)\b[^;]*?\bfrom "((?:\.|@\/lib\/client)\/\w+)";\n/gm;

/** The imports that stay imports, each with the name that it has in the package. */
type Kept = Readonly<Record<string, string>>;

/**
 * Returns the text for each entry, by the entry's file name without `.ts`.
 * @throws Error if a declaration needs a file of another folder
 */
export const declarations = (entries: readonly string[], kept: Kept): ReadonlyMap<string, string> =>
  emitDeclarations(entries, (read) => {
    const modules = entries.map((entry) => entry.replace(/\.ts$/, ""));
    return new Map(modules.map((module) => [posix.basename(module), importedOnce(joined(module, read, kept))]));
  });

/** Two joined files may import the same name from a package, which TypeScript refuses as a duplicate. */
function importedOnce(text: string): string {
  const seen = new Set<string>();
  return text.replace(/^(import (?:type )?)\{ ([^}]+) \} from ("[^"]+");/gm, (_, start, list: string, from) => {
    const key = (name: string): string => `${from} ${name.replace(/^type /, "")}`;
    const names = list.split(", ").filter((name) => !seen.has(key(name)));
    for (const name of names) seen.add(key(name));
    return `${start}{ ${names.join(", ")} } from ${from};`;
  });
}

/** Returns what TypeScript declares for a module, such as `extras/sdk/index`. */
export type ReadDeclarations = (module: string) => string;

/** Runs TypeScript on the entries and all that they import. */
export function emitDeclarations<T>(entries: readonly string[], use: (read: ReadDeclarations) => T): T {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-types-"));
  try {
    const config = join(folder, "tsconfig.json");
    const compilerOptions = {
      noEmit: false,
      // `npm run lint` checks them. Every build makes these declarations, and a type error must not fail a build.
      noCheck: true,
      declaration: true,
      emitDeclarationOnly: true,
      incremental: false,
      plugins: [],
      outDir: join(folder, "out"),
      rootDir: ROOT,
      paths: { "@/*": [join(ROOT, "*")] },
      types: ["node"],
      typeRoots: [resolve(ROOT, "node_modules/@types")],
    };
    const project = {
      extends: resolve(ROOT, "tsconfig.json"),
      compilerOptions,
      files: entries.map((entry) => resolve(ROOT, entry)),
      include: [],
    };
    writeFileSync(config, JSON.stringify(project));
    execFileSync(process.execPath, [toolEntry("typescript"), "-p", config], { stdio: "inherit" });
    return use((module) => readFileSync(join(folder, "out", `${module}.d.ts`), "utf8"));
  } finally {
    removeTreeSync(folder);
  }
}

/** A file after those that it names. */
function joined(path: string, read: ReadDeclarations, kept: Kept, seen = new Set<string>()): string {
  if (seen.has(path)) return "";
  seen.add(path);
  const text = read(path).replace(/(?<=\bfrom ")[^"]+(?=")/g, (name) => kept[name] ?? name);
  const others = Array.from(text.matchAll(/\bfrom "(?!(?:\.|@\/lib\/client)\/\w+")([^"]+)"/g), ([, name = ""]) => name);
  const foreign = others.find((name) => !Object.values(kept).includes(name));
  if (foreign !== undefined) throw new Error(`got a type of ${foreign} in ${path}, want those of the package alone`);
  const needed = Array.from(text.matchAll(FROM_BESIDE), ([, file = ""]) =>
    joined(file.startsWith("@") ? file.slice(2) : posix.join(path, "..", file), read, kept, seen),
  );
  return `${needed.join("")}${text.replace(FROM_BESIDE, "")}`;
}
