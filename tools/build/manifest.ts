/**
 * Removes from a package's `package.json` what only a checkout needs. npm warns of a package with a `prepare` script, and refuses
 * it under `--strict-allow-scripts`. Also removes the user's files and edits, which npm packs with the manual.
 * The checkout's own file is never written, so an interrupted `npm pack` cannot change it.
 */

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { extract } from "tar";
import { writeDurably } from "@/lib/base/files/durable";
import { tarballOf } from "@/lib/cli/build/offers";
import { releasedManual } from "@/lib/cli/build/releasedManual";

/** npm also packs every file at the top whose name begins with README. */
const MAY_BE_USERS = /^(docs\/|examples\/|readme)/i;

/** @param folder a copy of the package's files */
export function stripManifest(folder: string): void {
  const path = join(folder, "package.json");
  const manifest = { ...JSON.parse(readFileSync(path, "utf8")), scripts: undefined, devDependencies: undefined };
  writeFileSync(path, `${JSON.stringify(manifest, null, 2)}\n`);
}

/**
 * Replaces the tarball that `npm pack` has just written. A dry run and `npm publish` write none.
 * @param env the variables that npm gives to `postpack`
 * @returns the tarball's path, or null if npm wrote none
 */
export async function stripPacked(env: Readonly<Record<string, string | undefined>>): Promise<string | null> {
  const { INIT_CWD = "", npm_config_pack_destination: destination = "", npm_package_integrity: integrity } = env;
  const path = resolve(INIT_CWD, destination, `${env.npm_package_name}-${env.npm_package_version}.tgz`);
  if (env.npm_config_dry_run === "true" || !existsSync(path)) return null;
  if (integrity !== `sha512-${createHash("sha512").update(readFileSync(path)).digest("base64")}`) return null;
  const folder = mkdtempSync(join(tmpdir(), "roundtable-pack-"));
  try {
    const files: string[] = [];
    const onReadEntry = (entry: { path: string }): void => void files.push(entry.path.replace(/^package\//, ""));
    extract({ file: path, cwd: folder, sync: true, strict: true, onReadEntry });
    const content = join(folder, "package");
    stripManifest(content);
    // npm runs `postpack` in the checkout.
    const manual = releasedManual(".");
    for (const [name, text] of manual) {
      mkdirSync(dirname(join(content, name)), { recursive: true });
      writeFileSync(join(content, name), text);
    }
    const others = files.filter((name) => !manual.has(name) && !MAY_BE_USERS.test(name));
    await writeDurably(path, await tarballOf(content, [...others, ...manual.keys()]));
    return path;
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}
