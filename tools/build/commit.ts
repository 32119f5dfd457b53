/** Identifies the commit that a result was measured on. */
import { execFileSync } from "node:child_process";
import { ROOT } from "@/lib/cli/tools";

/**
 * The current commit, with `-dirty` appended if there are uncommitted changes. Stored results, Markdown files and the README's
 * pictures do not count, because each benchmark of a series changes them. Returns `unknown` without git or a repository.
 */
export function commitNow(folder = ROOT): string {
  try {
    const git = (...args: readonly string[]): string =>
      execFileSync("git", args, { cwd: folder, encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }).trim();
    const changes = git(
      "status",
      "--porcelain",
      "--untracked-files=no",
      "--",
      ":!tools/bench/results",
      ":!*.md",
      ":!public/shots",
    );
    return `${git("rev-parse", "--short", "HEAD")}${changes === "" ? "" : "-dirty"}`;
  } catch {
    return "unknown";
  }
}
