/**
 * Writes the Compose file and the systemd units for users who have only the package. Operators write secrets into these
 * files, and a checkout's server offers its package to every visitor. So a file is packed only with its known content.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

export const HASHES_FILE = "tools/build/templates.ts";

/** The start of each file's SHA-256. `npm run docs -- --templates` rewrites these values. */
const HASHES = {
  Dockerfile: "758d325a7abd824b",
  "examples/compose/compose.yaml": "5ba6aad0e7a6abc6",
  "examples/compose/createTable.mjs": "d884bca18a9d6090",
  "examples/systemd/roundtable-gateway.service": "3f013795235205cd",
  "examples/systemd/roundtable-server.service": "f503a36b47e713df",
  "examples/systemd/roundtable-validator.service": "203823bcff1189f1",
};

/**
 * @param root the checkout
 * @returns a warning for each file that was left out
 */
export function writeTemplates(root: string, folder: string): readonly string[] {
  const warnings: string[] = [];
  for (const [source, known] of Object.entries(HASHES)) {
    const text = existsSync(join(root, source)) ? readTemplate(root, source) : "";
    const hash = hashOf(text);
    if (hash !== known) {
      warnings.push(
        `The package omits ${source}, because an edit may have added a secret. Its hash is now ${hash}. To include the file, undo the edit and run \`npm run build\`.`,
      );
      continue;
    }
    const isImage = source === "Dockerfile";
    const target = join(folder, isImage ? "compose/Dockerfile" : source.replace("examples/", ""));
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, isImage ? fromTarball(text) : text.replaceAll("build: ../..", "build: ."));
  }
  return warnings;
}

/**
 * Makes the present content of each template the known one. No build may call this, or it would pack an operator's secrets.
 * @returns the templates whose hash has changed
 */
export function acceptTemplates(root: string): readonly string[] {
  const path = join(root, HASHES_FILE);
  let code = readFileSync(path, "utf8");
  const changed: string[] = [];
  for (const [source, known] of Object.entries(HASHES)) {
    const hash = hashOf(readTemplate(root, source));
    if (hash === known) continue;
    code = code.replace(known, hash);
    changed.push(source);
  }
  writeFileSync(path, code);
  return changed;
}

const readTemplate = (root: string, source: string): string =>
  readFileSync(join(root, source), "utf8").replaceAll("\r\n", "\n");

const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 16);

/** Replaces the first paragraph, whose stage builds the package from the sources. */
const fromTarball = (dockerfile: string): string =>
  `# Put the package into this folder, as roundtable.tgz.
FROM scratch AS package
COPY roundtable.tgz /package/${dockerfile.slice(dockerfile.indexOf("\n\n"))}`;
