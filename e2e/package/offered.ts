/** The commands of the start page, pasted in an empty folder, and the content of the package that they download. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type BrowserContext, expect } from "@playwright/test";
import { createNetwork, expectRole } from "@/e2e/helpers/actors";
import { ROOT } from "@/lib/cli/tools";
import { must, type Shell } from "./people";

const PROGRAM = `import { createClient } from "roundtable-sdk";
const client = createClient({ url: process.argv[2], table: process.argv[3] });
const { id } = await client.submit("from the SDK");
console.log(id);`;

/** @param shell in an empty folder, without the package on its path */
export async function expectPastedCommands(shell: Shell, origin: string, context: BrowserContext): Promise<void> {
  const network = createNetwork(context, origin);
  const code = await network.room({ seats: 2, api: true });
  const page = await context.newPage();
  await page.goto(origin);
  async function shown(title: string): Promise<string> {
    const command = await page.getByRole("listitem").filter({ hasText: title }).locator("pre").textContent();
    return command?.replace("7QK4MZ2X", code) ?? "";
  }
  const [seat, install] = [await shown("Run a validator without a browser"), await shown("Install the SDK")];
  await page.close();

  const validator = shell.start(`(echo from npx; sleep 600) | ${seat}`);
  const hasEnded = validator.ended.then(() => "ended");
  await expect.poll(() => Promise.race([hasEnded, validator.said()]), { timeout: 300_000 }).toMatch(/joined|ended/i);
  const ada = await network.tab(code, "?new");
  await expectRole(ada, "validating");
  await expect.poll(async () => (await ada.status()).final, validator.said()).toBe(1);

  await must(shell, `npm init --yes && ${install}`);
  writeFileSync(join(shell.folder, "program.mjs"), PROGRAM);
  const said = await must(shell, `node program.mjs ${origin} ${code}`);
  expect(said).toMatch(/^[0-9a-f]{64}\nroundtable-sdk: got no network ID .*\n$/);
  await expect.poll(async () => (await ada.status()).final).toBe(2);
  await validator.end("SIGTERM");
  await ada.page.close();
}

/** @param folder of a package that was installed from the checkout's server */
export function expectNothingPrivate(folder: string): void {
  const manifest = (path: string) => JSON.parse(readFileSync(join(ROOT, ".next", path), "utf8"));
  const secrets: readonly string[] = [
    ROOT,
    ...Object.values<string>(manifest("prerender-manifest.json").preview),
    manifest("server/server-reference-manifest.json").encryptionKey,
  ];
  expect(readdirSync(folder).toSorted()).toEqual(
    "CHANGELOG.md CONTRIBUTING.md LICENSE README.md SECURITY.md dist docs examples node_modules package.json public".split(
      " ",
    ),
  );
  const templates = (name: string) => readdirSync(join(folder, "dist/templates", name)).toSorted();
  expect(templates("compose")).toEqual(["Dockerfile", "compose.yaml", "createTable.mjs"]);
  expect(templates("systemd")).toEqual(["gateway", "server", "validator"].map((name) => `roundtable-${name}.service`));
  const files = readdirSync(join(folder, "dist"), { recursive: true, withFileTypes: true }).filter((it) => it.isFile());
  const telling = files
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => secrets.some((secret) => readFileSync(path).includes(secret)));
  expect(telling).toEqual([]);
}
