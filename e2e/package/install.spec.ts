/** The package as a file, outside of the sources. Run by `npm test -- package`; from git it is tried by `npm run chaos`. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { test } from "@/e2e/helpers/actors";
import { expectWholeManual } from "@/e2e/helpers/manualLinks";
import { installCommands } from "@/lib/base/npmCommands";
import { VERSION } from "@/lib/base/version";
import { ROOT } from "@/lib/cli/tools";
import { readManualFiles } from "@/lib/server/published/files";
import { linksIn } from "@/tools/checks/markdown";
import { expectEmbeddedSandbox } from "./embedded";
import { expectNothingPrivate, expectPastedCommands } from "./offered";
import { submitThroughKills } from "./outside";
import { expectOwnDevnets } from "./ownDevnets";
import { expectOldestPlaywright, expectOwnTests } from "./ownTests";
import { must, openShell } from "./people";
import { installNode, makePackage, NODES, packageHome, removePackage } from "./setup";
import { expectToWork } from "./works";

const INSTALLED_BYTES_MAX = 110e6;

const versionOf = (name: string): string =>
  JSON.parse(readFileSync(join(ROOT, "node_modules", name, "package.json"), "utf8")).version;

const bytesIn = (folder: string): number =>
  readdirSync(folder, { recursive: true, encoding: "utf8" }).reduce(
    (sum, path) => sum + statSync(join(folder, path)).size,
    0,
  );

// One after the other, so that the package is made once. An installation takes seconds, on a busy machine a minute or two.
test.describe.configure({ mode: "default", timeout: 600_000 });
test.beforeAll(makePackage);
test.afterAll(removePackage);

test("a client of the packages loses no transaction when the gateway is killed", { tag: "@long" }, async ({
  context,
}) => {
  await submitThroughKills({ packages: packageHome(), context, seats: 1, transactions: 400 });
});

test("an empty project runs its own Playwright tests, and embeds the sandbox", async ({ context, page }) => {
  const shell = openShell(join(packageHome(), "tests"));
  const own = ["@playwright/test", "@types/node"].map((name) => `${name}@${versionOf(name)}`).join(" ");
  await must(shell, `npm init --yes && npm install --save-dev ../roundtable-${VERSION}.tgz`);
  expect(bytesIn(join(shell.folder, "node_modules"))).toBeLessThan(INSTALLED_BYTES_MAX);
  await must(shell, `npm install --save-dev ${own}`);
  await must(shell, `node -e 'require("roundtable/package.json")'`);
  await expectOwnTests(shell, page);
  await expectEmbeddedSandbox(shell, context);
});

test("the guide's tests pass on the oldest Playwright that the package accepts", async () => {
  const shell = openShell(join(packageHome(), "oldest"));
  await must(shell, `npm init --yes && npm install --save-dev ../roundtable-${VERSION}.tgz`);
  await expectOldestPlaywright(shell);
});

test("a project without Playwright tests its app against a sequencer that fails", async () => {
  const shell = openShell(join(packageHome(), "devnets"));
  const own = ["viem", "@types/node"].map((name) => `${name}@${versionOf(name)}`).join(" ");
  await must(shell, `npm init --yes && npm install --save-dev ../roundtable-${VERSION}.tgz ${own}`);
  await expectOwnDevnets(shell);
});

test("the installed package serves the whole manual, and its README has no dead link", async () => {
  const shell = openShell(join(packageHome(), "reader"));
  await must(shell, `npm init --yes && npm install ../roundtable-${VERSION}.tgz`);
  const folder = join(shell.folder, "node_modules/roundtable");
  expect([...readManualFiles(folder).keys()]).toEqual([...readManualFiles(ROOT).keys()]);
  const links = linksIn(readFileSync(join(folder, "README.md"), "utf8"));
  expect(links.filter((link) => !existsSync(join(folder, link.replace(/#.*/, ""))))).toEqual([]);
  const server = await shell.serve("npx --no-install roundtable start");
  await expectWholeManual(server.origin);
  await server.stop();
});

test("npx starts a working app directly from the package's tarball", async ({ context }) => {
  await expectToWork(openShell(packageHome()), `npx --yes ./roundtable-${VERSION}.tgz`, context, 2);
});

for (const version of Object.values(NODES))
  test(`on Node ${version}, a globally installed package works, as do the commands shown on the start page`, {
    tag: "@long",
  }, async ({ context, baseURL }) => {
    const prefix = join(packageHome(), `global-${version}`);
    const shell = openShell(join(packageHome(), `anywhere-${version}`), [
      await installNode(version),
      join(prefix, "bin"),
    ]);
    expect(await must(shell, "node --version")).toBe(`v${version}\n`);
    await must(
      shell,
      `${installCommands(`${baseURL}/packages/roundtable.tgz`).join(" && ")} --global --prefix "${prefix}"`,
    );
    expect(await must(shell, "roundtable --version")).toBe(`${VERSION}\n`);
    expectNothingPrivate(join(prefix, "lib/node_modules/roundtable"));
    await expectToWork(shell, "roundtable", context);
    const server = await shell.serve("roundtable start");
    await expectWholeManual(server.origin);
    await expectPastedCommands(openShell(join(packageHome(), `empty-${version}`)), server.origin, context);
    await server.stop();
  });

/** The commands' own tests, on the newest Node too. */
test("the CLI tests pass on the newest Node", { tag: "@long" }, async () => {
  const shell = openShell(ROOT, [await installNode(NODES.newest)]);
  // Whole names, because Vitest takes the beginning of a name for every file below a folder of that name too.
  const files = [
    ...["address", "arguments", "command.system", "lines"].map((name) => `lib/cli/${name}`),
    ...["lines", "options", "submitLines"].map((name) => `extras/headless/cli/validator/${name}`),
    "lib/commands/start.system",
    "extras/sdk/commands/verify.system",
    "extras/gateway/commands/gateway.system",
    "extras/headless/ethereum/alloc.system",
  ].map((name) => `${name}.test.ts`);
  expect(files.filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
  await must(shell, `node node_modules/vitest/vitest.mjs run ${files.join(" ")}`);
});
