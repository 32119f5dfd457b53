/**
 * Keeps keys and data folders out of a Git repository that surrounds them, by adding lines to a `.gitignore`. Outside a
 * repository, and where Git already ignores the path, nothing is written.
 */
import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";

/** The files of a data folder that hold secrets or a table's data. */
const DATA_FILES = ["????????-*.db*", "evm-*.db*", "archive.db*", "memory.json*"];

/** Call this before the file is created. @throws the errors of the file system */
export function ignoreFile(path: string): void {
  const [folder, name] = [realpathSync(dirname(path)), basename(path)];
  if (isExposed(folder, name)) addLines(folder, [`/${name.replace(/[\\*?[ ]/g, "\\$&")}`]);
}

/** Ignores a whole folder, or only the data in it if it is also the user's project. Does not throw. */
export function ignoreFolder(path: string): void {
  try {
    const folder = realpathSync(path);
    if (!isExposed(folder, "archive.db")) return;
    const isProject =
      existsSync(join(folder, ".git")) ||
      (realpathSync(".") + sep).startsWith(folder + sep) ||
      Boolean(git(folder, "ls-files").stdout);
    addLines(folder, isProject ? DATA_FILES : ["*"]);
  } catch {
    // The folder is unwritable or the disk is full, which the caller reports when it writes its data.
  }
}

/** Also true if Git is missing or refuses the repository. */
const isExposed = (folder: string, name: string): boolean =>
  isInRepository(folder) && git(folder, "check-ignore", "--quiet", "--no-index", `./${name}`).status !== 0;

const isInRepository = (folder: string): boolean =>
  existsSync(join(folder, ".git")) || (dirname(folder) !== folder && isInRepository(dirname(folder)));

const git = (folder: string, ...args: readonly string[]) =>
  spawnSync("git", args, { cwd: folder, encoding: "utf8", windowsHide: true });

function addLines(folder: string, lines: readonly string[]): void {
  const path = join(folder, ".gitignore");
  const text = existsSync(path) ? readFileSync(path, "utf8") : "";
  const missing = lines.filter((line) => !text.split(/\r?\n/).includes(line));
  if (missing.length > 0) appendFileSync(path, `${/[^\n]$/.test(text) ? "\n" : ""}${missing.join("\n")}\n`);
}
