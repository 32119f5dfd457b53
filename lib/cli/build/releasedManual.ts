/**
 * The manual and the examples of a checkout without its user's edits, which may hold secrets. They come from the current
 * commit. A source archive and the image's build have no Git, so they use the copy that the first `npm ci` has made.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeDurablySync } from "@/lib/base/files/durable";
import { VERSION } from "@/lib/base/version";
import { MANUAL_PATHS, type ManualFiles, readManualFiles } from "@/lib/server/published/files";

export const COPY = ".released-manual.json";
/** The manual has about 1 MB. */
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

interface Copy {
  readonly version: string;
  readonly files: Readonly<Record<string, string>>;
}

/** A listed file that neither the commit nor the copy has yet is read from the disk. */
export function releasedManual(root: string): ManualFiles {
  const released = committed(root) ?? copied(root);
  const files = new Map([...readManualFiles(root), ...released]);
  return new Map([...files].filter(([path]) => MANUAL_PATHS.includes(path)));
}

/** Makes or updates the copy. It never takes an edit of a file that it already has. */
export function copyReleasedManual(root: string): void {
  const copy: Copy = { version: VERSION, files: Object.fromEntries(releasedManual(root)) };
  writeDurablySync(join(root, COPY), JSON.stringify(copy));
}

/** Returns null without a repository, or if Git is missing or refuses it. */
function committed(root: string): ManualFiles | null {
  if (!existsSync(join(root, ".git"))) return null;
  const input = MANUAL_PATHS.map((path) => `HEAD:${path}\n`).join("");
  const options = { cwd: root, input, maxBuffer: OUTPUT_BYTES_MAX, windowsHide: true };
  const { status, stdout } = spawnSync("git", ["cat-file", "--batch"], options);
  if (status !== 0) return null;
  const files = new Map<string, string>();
  let at = 0;
  // Each answer is "<id> blob <size>\n<content>\n", or "<name> missing\n".
  for (const path of MANUAL_PATHS) {
    const start = stdout.indexOf("\n", at) + 1;
    const size = / blob (\d+)\n/.exec(stdout.toString("utf8", at, start))?.[1];
    if (size !== undefined) files.set(path, stdout.toString("utf8", start, start + Number(size)));
    at = size === undefined ? start : start + Number(size) + 1;
  }
  return files.size > 0 ? files : null;
}

function copied(root: string): ManualFiles {
  if (!existsSync(join(root, COPY))) return new Map();
  const { version, files } = JSON.parse(readFileSync(join(root, COPY), "utf8")) as Copy;
  return new Map(version === VERSION ? Object.entries(files) : []);
}
