/** A real Git repository in a temporary folder. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { testFolder } from "./folders";

const SETTINGS = ["user.name=Ada", "user.email=ada@example.org", "commit.gpgsign=false", "core.quotepath=false"];

export function testRepository() {
  const root = testFolder();
  const git = (...args: readonly string[]): string =>
    execFileSync("git", [...SETTINGS.flatMap((each) => ["-c", each]), ...args], { cwd: root, encoding: "utf8" });
  git("init", "--quiet", "--initial-branch=main");
  return {
    root,
    git,
    write(path: string, text = ""): void {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    },
    /** Runs `git add -A`, and returns the files that a commit would have. */
    addAll(): readonly string[] {
      git("add", "-A");
      return git("ls-files").split("\n").slice(0, -1);
    },
  };
}
