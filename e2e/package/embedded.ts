/** The exported sandbox on a plain file server, in a frame of another site. */
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { type BrowserContext, expect } from "@playwright/test";
import { must, type Shell } from "./people";

const TYPES: Readonly<Record<string, string>> = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };
const COMPRESSED_BYTES_MAX = 700_000;
const FAILURES = {
  "Fails to commit": /no commitment from/i,
  "Fails to propose": /no proposal from/i,
  "Too few signatures": /only 2 of 3/i,
};

/** @param shell in a project that has the package */
export async function expectEmbeddedSandbox(shell: Shell, context: BrowserContext): Promise<void> {
  await must(shell, 'npx roundtable export-sandbox "site/week 3"');
  const sizes = new Map<string, number>();
  let blog = "";
  const server = createServer(({ url = "" }, response) => {
    if (url === "/blog") return response.setHeader("content-type", "text/html").end(blog);
    const path = join(shell.folder, "site", decodeURI(url).replace(/\?.*/, "").replace(/\/$/, "/index.html"));
    if (!existsSync(path)) return response.writeHead(404).end();
    sizes.set(path, gzipSync(readFileSync(path)).length);
    response.setHeader("content-type", TYPES[extname(path)] ?? "application/octet-stream").end(readFileSync(path));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const folder = `http://127.0.0.1:${port}/week%203/`;
  try {
    await context.grantPermissions(["clipboard-read", "clipboard-write"]);
    const page = await context.newPage();
    const strays: string[] = [];
    page.on("pageerror", ({ message }) => strays.push(message));
    page.on("request", (request) => request.url().startsWith(folder) || strays.push(request.url()));
    // The page loads its other views after a while, so the download is measured with the table's clock alone.
    await page.addInitScript(() => {
      const { setTimeout } = window;
      Object.assign(window, { setTimeout: (run: () => void, ms = 0) => (ms === 5_000 ? 0 : setTimeout(run, ms)) });
    });
    await page.goto(`${folder}?preset=fast&theme=dark`);
    await expect(page.getByRole("group", { name: "Edge cases" })).toBeVisible();
    await page.waitForFunction(() => (window.roundtable?.status().tip.height ?? 0) > 0);
    expect([...sizes.values()].reduce((sum, bytes) => sum + bytes)).toBeLessThan(COMPRESSED_BYTES_MAX);
    await page.getByRole("button", { name: "Embed" }).click();
    blog = await page.evaluate(() => navigator.clipboard.readText());

    await page.goto(`http://localhost:${port}/blog`);
    const frame = page.frameLocator("iframe");
    await expect(frame.locator("html")).toHaveAttribute("data-theme", "dark");
    // The tests prefer reduced motion, so the frame waits for a button.
    await expect(frame.getByRole("button", { name: "Run" })).toBeVisible();
    for (const [name, words] of Object.entries(FAILURES)) {
      await frame.getByRole("button", { name }).click();
      await expect(frame.getByRole("region", { name: "Last failed round" })).toContainText(words, { timeout: 60_000 });
      await expect(frame.getByRole("button", { name: "Go live" })).toBeInViewport();
    }
    expect(await frame.locator("html").evaluate((html) => [html.scrollWidth, html.scrollHeight])).toEqual([640, 400]);
    expect(strays).toEqual([page.url()]);
    await page.close();
  } finally {
    server.close().closeAllConnections();
  }
}
