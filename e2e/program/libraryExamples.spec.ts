/** The manual's programs for `roundtable/browser`, and examples/auction under Vite with no settings. */

import { execFile } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, type Page } from "@playwright/test";
import { JOIN_MS } from "@/e2e/helpers/actors";
import { type App, test } from "@/e2e/helpers/app";
import { verifyReceipt } from "@/extras/sdk/receipt";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT } from "@/lib/cli/tools";
import { takePicture } from "@/tools/browser/pictures";
import { blocksIn } from "@/tools/checks/markdown";
import { freePort } from "@/tools/harness/ports";
import { responds } from "@/tools/harness/process";
import type { Workspace } from "@/tools/harness/workspace";

const run = promisify(execFile);
const read = (path: string, { server }: App) =>
  readFileSync(join(ROOT, path), "utf8").replaceAll("http://localhost:3000", server);

test.use({ origins: "loopback" });

test("the examples of the reference run", async ({ app }) => {
  const [create, join, forget, status, replicate, state, subscribe, send, ...rest] = blocksIn(
    read("docs/reference/browser.md", app),
    "js",
  );
  expect(rest).toEqual([]);
  const page = await app.open(await app.person());
  const results = await page.evaluate(`(async ({ createTable, joinTable, forgetTable }) => {
    const useSyncExternalStore = (_, snapshot) => snapshot();
    let render;
    const rendered = new Promise((resolve) => (render = resolve));
    ${create}${join}${status}${replicate}${state}${subscribe}
    await table.start();
    await new Promise((resolve) => table.subscribe(() => table.status().hasQuorum && resolve()));
    ${send}${forget}
    return [status.stage, state, await rendered, id.length, await indexedDB.databases()];
  })(library)`);
  expect(results).toEqual(["lobby", 0, 1, 64, []]);
});

test("the README's app runs", async ({ app }) => {
  const [example = ""] = blocksIn(read("README.md", app), "js");
  const page = await app.open(await app.person());
  const rendered = await page.evaluate(`(async ({ createTable, joinTable }) => {
    const link = await createTable("${app.server}", { seats: 1 });
    const button = {};
    let render;
    const rendered = new Promise((resolve) => (render = (best) => best > 0 && resolve(best)));
    ${example.replace(/^import .*/, "")}
    while (!table.status().hasQuorum) await new Promise((resolve) => table.subscribe(resolve));
    await button.onclick();
    return rendered;
  })(library)`);
  expect(rendered).toBe(55);
});

/** A copy of the example with its packages and the library. Returns a function that serves it with a command of Vite. */
async function install(workspace: Workspace, app: App) {
  const cwd = join(workspace.folder, "auction");
  copyTree(join(ROOT, "examples/auction"), cwd);
  await run("npm", ["install", "--no-audit", "--no-fund"], { cwd, shell: process.platform === "win32" });
  copyTree(join(workspace.folder, "lib"), join(cwd, "node_modules/roundtable/dist/browser"));
  copyFileSync(join(ROOT, "package.json"), join(cwd, "node_modules/roundtable/package.json"));
  writeFileSync(join(cwd, "guide.html"), blocksIn(read("docs/sequencer/app.md", app), "html").join(""));
  const [vite, env] = [join(cwd, "node_modules/vite/bin/vite.js"), { VITE_SERVER: app.server }];
  return async (command: "dev" | "preview"): Promise<string> => {
    if (command === "preview") await run(process.execPath, [vite, "build"], { cwd, env: { ...process.env, ...env } });
    const origin = `http://127.0.0.1:${await freePort()}`;
    workspace.start(process.execPath, [vite, command, "--host", "127.0.0.1", "--port", new URL(origin).port], {
      cwd,
      env,
    });
    await expect.poll(() => responds(origin), { timeout: JOIN_MS }).toBe(true);
    return origin;
  };
}

async function enterName(page: Page, name: string): Promise<Page> {
  await page.getByLabel("Your name").fill(name);
  await page.keyboard.press("Enter");
  await expect(page.getByText(`${name} (you)`)).toBeVisible({ timeout: JOIN_MS });
  return page;
}

async function bid(page: Page, amount: number): Promise<void> {
  await page.getByLabel("Your bid").fill(`${amount}`);
  await page.keyboard.press("Enter");
}

test("the guide's page and the auction work under Vite's dev server, and the auction's build has a winner with a receipt", async ({
  app,
  workspace,
}) => {
  const serve = await install(workspace, app);
  const [dev, developer] = [await serve("dev"), await app.person()];
  const first = await app.open(developer, `${dev}/guide.html`);
  await expect(first.getByText("Waiting for players")).toBeVisible({ timeout: JOIN_MS });
  const second = await app.open(developer, first.url());
  await second.getByRole("button").click();
  await expect(first.getByText("seat 1: hello")).toBeVisible();
  const alone = await enterName(await app.open(developer, dev), "Ada");
  await expect(alone.getByRole("status")).toHaveText(/^Waiting for 3 more/);
  await developer.close();

  const ada = await enterName(await app.open(await app.person(), await serve("preview")), "Ada");
  const others: Page[] = [];
  for (const name of ["Ben", "Cai", "Dee"])
    others.push(await enterName(await app.open(await app.person(), ada.url()), name));
  const [ben, cai, dee] = others as [Page, Page, Page];
  await bid(ada, 40);
  await expect(ben.getByText("Ada leads")).toBeVisible();
  await bid(ben, 55);
  await expect(cai.getByText("Ben leads")).toBeVisible();
  // The README shows this picture.
  await cai.setViewportSize({ width: 900, height: 560 });
  await takePicture(cai, test.info().outputPath("auction.webp"));
  await bid(cai, 50);
  await expect(cai.getByRole("alert")).toHaveText("€50 did not beat €55.");
  await Promise.all([cai.close(), dee.close()]);
  await expect(ada.getByRole("status")).toHaveText(/^Waiting for players/, { timeout: JOIN_MS });
  const returned = await app.open(cai.context(), ada.url());
  await expect(returned.getByText("Cai (you)"), "the page does not ask for the name again").toBeVisible({
    timeout: JOIN_MS,
  });
  await expect(ada.getByText("Ben wins")).toBeVisible({ timeout: 2 * JOIN_MS });
  await expect(ada).toHaveTitle("€55 · Ben wins");
  const [download] = await Promise.all([ben.waitForEvent("download"), ben.getByRole("button").click()]);
  const link = (await ben.getByRole("link", { name: "See the rounds" }).getAttribute("href")) ?? "";
  const { tx } = await verifyReceipt(readFileSync(await download.path(), "utf8"), { networkId: link });
  expect(new TextDecoder().decode(tx.payload)).toMatch(/^\{"bid":55\}\n/);

  await test.step("a wrong address that is pasted into an open tab gets an error and a way out", async () => {
    await ada.goto(new URL("#table=%zz", ada.url()).href);
    await ada.getByLabel("Your name").fill("Ada");
    await ada.keyboard.press("Enter");
    await expect(ada.getByRole("alert")).toContainText("address is incomplete");
    await ada.getByRole("link", { name: "New auction" }).click();
    await expect(ada.getByRole("button")).toHaveText("Start an auction");
  });
});
