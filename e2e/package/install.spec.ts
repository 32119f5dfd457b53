/** The package as a file, outside of the sources. Run by `npm test -- package`; from git it is tried by `npm run chaos`. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { test } from "@/e2e/actors";
import { installCommand } from "@/lib/base/npmCommands";
import { VERSION } from "@/lib/base/version";
import { ROOT } from "@/lib/cli/tools";
import { expectNothingPrivate, expectPastedCommands } from "./offered";
import { submitThroughKills } from "./outside";
import { must, openShell } from "./people";
import { makePackage, NEWEST_NODE, newestNode, packageHome, removePackage } from "./setup";
import { expectToWork } from "./works";

// One after the other, so that the package is made once. An installation takes seconds, on a busy machine a minute or two.
test.describe.configure({ mode: "default", timeout: 600_000 });
test.beforeAll(makePackage);
test.afterAll(removePackage);

test("a program with nothing but the two packages loses nothing while the gateway is killed", async ({ context }) => {
  await submitThroughKills({ packages: packageHome(), context, seats: 1, transactions: 400 });
});

test("npx ./roundtable-X.tgz start", async ({ context }) => {
  await expectToWork(openShell(packageHome()), `npx --yes ./roundtable-${VERSION}.tgz`, context, 2);
});

test("npm i -g from a checkout's server, on the newest Node; then the commands of its start page", {
  tag: "@long",
}, async ({ context, baseURL }) => {
  const prefix = join(packageHome(), "global");
  const shell = openShell(join(packageHome(), "anywhere"), [newestNode(), join(prefix, "bin")]);
  expect(await must(shell, "node --version")).toMatch(new RegExp(`^v${NEWEST_NODE}\\.`));
  await must(shell, `${installCommand(`${baseURL}/packages/roundtable.tgz`)} --global --prefix "${prefix}"`);
  expect(await must(shell, "roundtable --version")).toBe(`${VERSION}\n`);
  expectNothingPrivate(join(prefix, "lib/node_modules/roundtable"));
  await expectToWork(shell, "roundtable", context);
  const server = await shell.serve("roundtable start");
  await expectPastedCommands(openShell(join(packageHome(), "empty")), server.origin, context);
  await server.stop();
});

/** The commands' own tests, on the newest Node too. */
test("the commands do the same on the newest Node", { tag: "@long" }, async () => {
  const shell = openShell(ROOT, [newestNode()]);
  // Whole names, because Vitest takes the beginning of a name for every file below a folder of that name too.
  const tests =
    `address arguments command.system lines commands/start.system commands/verify.system commands/gateway.system
    validator/lines validator/options validator/submitLines validator/alloc.system`.split(/\s+/);
  const files = tests.map((name) => `lib/cli/${name}.test.ts`);
  expect(files.filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
  await must(shell, `node node_modules/vitest/vitest.mjs run ${files.join(" ")}`);
});
