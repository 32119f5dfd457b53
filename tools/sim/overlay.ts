/** Plants a bug in a temporary copy of the sources. The original sources are never changed. */
import { mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { removeTreeSync } from "@/lib/base/files/rename";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT } from "@/lib/cli/tools";
import type { Mutant } from "./mutant";

const NEEDED = ["components", "extras", "lib", "tools", "package.json", "tsconfig.json"];

export interface Overlay {
  readonly root: string;
  remove(): void;
}

export function plant(mutant: Mutant): Overlay {
  const root = mkdtempSync(join(tmpdir(), "roundtable-mutant-"));
  for (const path of NEEDED) copyTree(resolve(ROOT, path), join(root, path));
  symlinkSync(resolve(ROOT, "node_modules"), join(root, "node_modules"), "junction");
  applyEdits(root, mutant);
  return { root, remove: () => removeTreeSync(root) };
}

export function applyEdits(root: string, { name, edits }: Mutant): void {
  for (const { file, find, replace } of edits) {
    const path = join(root, file);
    const parts = readFileSync(path, "utf8").split(find);
    if (parts.length !== 2) throw new Error(`"${name}": got ${parts.length - 1} places in ${file} for: ${find}`);
    writeFileSync(path, parts.join(replace));
  }
}
