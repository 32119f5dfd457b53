/**
 * Stops Yarn 1 and pnpm before they download a checkout's dependencies. pnpm runs this file as `pnpm:devPreinstall`. Yarn
 * runs it in place of itself, in every folder of the checkout (.yarnrc). `devEngines` cannot do this job: without an exact
 * version of npm in it, Corepack 0.34 refuses every package manager.
 */
import { spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";

const args = process.argv.slice(2);
const [command = "install"] = args.filter((arg) => /^([^-]|-[vh]$|--(version|help|cwd))/.test(arg));
const isRoot = realpathSync(".") === realpathSync(`${import.meta.dirname}/../..`);

if (isRoot && ["install", "add"].includes(command)) {
  console.error("A checkout of Roundtable uses npm, not pnpm or Yarn. Run `npm ci`.");
  process.exitCode = 1;
} else {
  // Yarn has set YARN_IGNORE_PATH, so it does not come back here. On Windows it is a batch file, which needs a shell.
  const line = ["yarn", ...args];
  const [program, ...rest] = process.platform === "win32" ? ["cmd.exe", "/d", "/c", ...line] : line;
  const { status, error } = spawnSync(program, rest, { stdio: "inherit" });
  if (error) console.error(`Cannot start Yarn: ${error.message}`);
  process.exitCode = status ?? 1;
}
