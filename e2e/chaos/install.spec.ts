/** The package installed from the repository, where it is packed on the way. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { test } from "@playwright/test";
import { must, openShell } from "@/e2e/package/people";
import { expectToWork } from "@/e2e/package/works";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT } from "@/lib/cli/tools";

test("the package installs from a git URL, and npx roundtable start serves a working app", async ({ context }) => {
  const home = mkdtempSync(join(tmpdir(), "roundtable-git-"));
  const checkout = openShell(join(home, "checkout"));
  // The build is committed with the sources: making it once more would take a minute and show nothing.
  const left = /^(\.git|node_modules|dist|\.data|test-results|\.next[/\\](cache|dev))$/;
  copyTree(ROOT, checkout.folder, (path) => !left.test(relative(ROOT, path)));
  await must(checkout, "git init --quiet && git add --all && git add --force .next");
  await must(checkout, 'git -c user.name=ada -c user.email=ada@example.org commit --quiet --message "all of it"');
  const shell = openShell(join(home, "project"));
  await must(shell, `npm init --yes && npm install "git+${pathToFileURL(checkout.folder)}"`);
  await expectToWork(shell, "npx roundtable", context);
  rmSync(home, { recursive: true, force: true });
});
