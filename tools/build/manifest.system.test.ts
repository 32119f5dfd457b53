/** Real `npm pack` and `npm install`, on a small package with the checkout's `postpack`. */

import { execSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { copyReleasedManual } from "@/lib/cli/build/releasedManual";
import { ROOT } from "@/lib/cli/tools";

const PROGRAM = "tools/commands/postpack.ts";
const TARBALL = "sample-1.0.0.tgz";

function makeSample() {
  const home = testFolder();
  const checkout = join(home, "checkout");
  for (const folder of ["checkout", "out", "project"]) mkdirSync(join(home, folder), { recursive: true });
  const tsx = pathToFileURL(join(ROOT, "node_modules/tsx/dist/loader.mjs"));
  const scripts = { prepare: "node -e 0", postpack: `node --import "${tsx}" "${join(ROOT, PROGRAM)}"` };
  const manifest = join(checkout, "package.json");
  writeFileSync(manifest, JSON.stringify({ name: "sample", version: "1.0.0", scripts }));
  writeFileSync(join(checkout, "index.js"), "// content");
  writeFileSync(join(home, "project", "package.json"), "{}");
  // Without the variables of the npm that runs the tests.
  const outer = Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD$)/i.test(name));
  const own = { TSX_TSCONFIG_PATH: join(ROOT, "tsconfig.json"), npm_config_cache: join(home, "cache") };
  const env: NodeJS.ProcessEnv = { ...Object.fromEntries(outer), ...own, NODE_ENV: "test" };
  const npm = (folder: string, args: string): string =>
    execSync(`npm ${args} --offline --no-update-notifier 2>&1`, { cwd: join(home, folder), env, encoding: "utf8" });
  return { home, manifest, npm };
}

test("the checkout runs the program as postpack", () => {
  expect(JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).scripts.postpack).toContain(PROGRAM);
});

test.each([
  ["checkout", "", "checkout"],
  ["project", "../checkout --pack-destination ../out", "out"],
])(
  "`npm pack` in %s %s makes a package without scripts, and never writes package.json",
  (folder, args, destination) => {
    const { home, manifest, npm } = makeSample();
    const { ctimeMs } = statSync(manifest);
    npm(folder, `pack ${args}`);
    expect(statSync(manifest).ctimeMs).toBe(ctimeMs);
    // An npm that lacks the option ignores it.
    const said = npm("project", `install --no-audit --strict-allow-scripts=true ../${destination}/${TARBALL}`);
    expect(said).not.toMatch(/warn (?!Unknown)/);
    const installed = (name: string): string => readFileSync(join(home, "project/node_modules/sample", name), "utf8");
    expect(JSON.parse(installed("package.json"))).toEqual({ name: "sample", version: "1.0.0" });
    expect(installed("index.js")).toBe("// content");
  },
);

test("`npm pack` leaves out the user's files and edits", () => {
  const { home, npm } = makeSample();
  const checkout = join(home, "checkout");
  mkdirSync(join(checkout, "docs"));
  writeFileSync(join(checkout, "docs/README.md"), "released");
  copyReleasedManual(checkout);
  for (const name of ["docs/README.md", "docs/notes.md", "README.old.md"]) writeFileSync(join(checkout, name), "mine");
  npm("checkout", "pack --pack-destination ../out");
  npm("project", `install --no-audit ../out/${TARBALL}`);
  const installed = join(home, "project/node_modules/sample");
  expect(readdirSync(join(installed, "docs"))).toEqual(["README.md"]);
  expect(readdirSync(installed)).not.toContain("README.old.md");
  expect(readFileSync(join(installed, "docs/README.md"), "utf8")).toBe("released");
});

test("a dry run leaves an earlier tarball alone", () => {
  const { home, npm } = makeSample();
  npm("checkout", "pack --ignore-scripts --pack-destination ../out");
  const before = readFileSync(join(home, "out", TARBALL));
  npm("checkout", "pack --dry-run --pack-destination ../out");
  expect(readdirSync(join(home, "out"))).toEqual([TARBALL]);
  expect(readFileSync(join(home, "out", TARBALL))).toEqual(before);
});
