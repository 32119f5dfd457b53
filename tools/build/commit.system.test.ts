import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { CHART_PATH } from "@/tools/bench/pages";
import { commitNow } from "./commit";

test("the current commit is reported as 'unknown' in a folder without Git history", () => {
  const folder = testFolder();
  expect(commitNow(folder)).toBe("unknown");
});

test("changed source marks the commit as dirty, and the files that a benchmark writes do not", () => {
  const folder = testFolder();
  const settings = ["user.name=Test", "user.email=test@example.com", "commit.gpgsign=false"];
  const git = (...args: readonly string[]) =>
    execFileSync("git", [...settings.flatMap((setting) => ["-c", setting]), ...args], { cwd: folder, stdio: "ignore" });
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  const generated = ["tools/bench/results/beside.json", "README.md", "docs/internals/benchmarks.md", CHART_PATH];
  for (const path of [...generated, "lib/source.ts"]) write(path, "committed");
  git("init");
  git("add", ".");
  git("commit", "--message", "First commit");

  for (const path of generated) write(path, "changed");
  expect(commitNow(folder)).toMatch(/^[0-9a-f]+$/);
  write("lib/source.ts", "changed");
  expect(commitNow(folder)).toMatch(/^[0-9a-f]+-dirty$/);
});
