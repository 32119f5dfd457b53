/** The exported sandbox in slides: on file servers, in a frame without an origin, and from a disk. */
import { copyFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { type BrowserContext, expect, type Page } from "@playwright/test";
import { listenLocally } from "@/lib/network/testing/loopback";
import { must, type Shell } from "./people";

const TYPES: Readonly<Record<string, string>> = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };
const COMPRESSED_BYTES_MAX = 710_000;
const SINGLE_FILE = "roundtable-sandbox.html";
const FAILURES = {
  "Fails to commit": /no commitment from/i,
  "Fails to propose": /no proposal from/i,
  "Too few signatures": /only 2 of 3/i,
};

/** @param shell in a project that has the package */
export async function expectEmbeddedSandbox(shell: Shell, context: BrowserContext): Promise<void> {
  await must(shell, 'npx roundtable export-sandbox "site/week 3"');
  const folder = join(shell.folder, "site", "week 3");
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const page = await context.newPage();
  const strays: string[] = [];
  page.on("pageerror", ({ message }) => strays.push(message));
  const sizes = new Map<string, number>();
  let blog = "";
  let isStrict = true;
  const server = createServer(({ url = "" }, response) => {
    if (url === "/blog") return response.setHeader("content-type", "text/html").end(blog);
    const path = join(
      shell.folder,
      "site",
      decodeURI(url)
        .replace(/\?.*/, "")
        .replace(/week 3\/?$/, "week 3/index.html"),
    );
    if (isStrict) response.setHeader("content-security-policy", "script-src 'self' 'wasm-unsafe-eval'");
    if (!existsSync(path)) return response.writeHead(404).end();
    sizes.set(path, gzipSync(readFileSync(path)).length);
    response.setHeader("content-type", TYPES[extname(path)] ?? "application/octet-stream").end(readFileSync(path));
  });
  const port = await listenLocally(server);
  const site = `http://127.0.0.1:${port}/week%203`;
  const slides = `http://localhost:${port}/blog`;
  try {
    page.on(
      "request",
      (it) => isStrict && !it.url().startsWith(`${site}/`) && it.url() !== slides && strays.push(it.url()),
    );
    // The page loads its other views after a while, so the download is measured with the table's clock alone.
    await page.addInitScript(() => {
      const { setTimeout } = window;
      Object.assign(window, { setTimeout: (run: () => void, ms = 0) => (ms === 5_000 ? 0 : setTimeout(run, ms)) });
    });
    const code = await embedCodeAt(page, `${site}/`);
    await page.waitForFunction(() => (window.roundtable?.status().tip.height ?? 0) > 0);
    expect([...sizes.values()].reduce((sum, bytes) => sum + bytes)).toBeLessThan(COMPRESSED_BYTES_MAX);
    blog = code;
    await page.goto(slides);
    await expectEdgeCases(page, [640, 400]);

    blog = ["opacity: 0", "scale: 0.8"]
      .map((style) => `<div style="${style}; float: left">${code.replace("?", "?run=proposer-silent&amp;")}</div>`)
      .join("");
    await expectOnlyShownSlidePlays(await context.newPage(), new URL("/blog", site).href);

    isStrict = false;
    const disk = pathToFileURL(folder).href;
    for (const [from, to] of [
      [site, site],
      [`${disk}/index.html`, disk],
    ]) {
      await page.goto(`${from}?compact=1#part`, { waitUntil: "commit" });
      await expect(page.getByRole("group", { name: "Edge cases" })).toBeVisible();
      expect(page.url()).toBe(`${to}/${SINGLE_FILE}?compact=1#part`);
    }
    blog = code.replace("<iframe", '<iframe sandbox="allow-scripts"');
    await page.setViewportSize({ width: 390, height: 844 });
    await page.goto(slides);
    await expectEdgeCases(page, [374, 720]);
  } finally {
    server.close().closeAllConnections();
  }

  page.on("request", (it) => it.isNavigationRequest() || it.url().startsWith("blob:") || strays.push(it.url()));
  await page.setViewportSize({ width: 1366, height: 768 });
  const alone = join(shell.folder, "renamed.html");
  copyFileSync(join(folder, SINGLE_FILE), alone);
  const code = await embedCodeAt(page, pathToFileURL(alone).href);
  expect(code).toContain('src="./renamed.html?');
  writeFileSync(join(shell.folder, "slides.html"), code);
  await page.goto(pathToFileURL(join(shell.folder, "slides.html")).href);
  await expectEdgeCases(page, [640, 400]);
  expect(strays).toEqual([]);
  await page.close();
}

async function expectOnlyShownSlidePlays(page: Page, address: string): Promise<void> {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await page.goto(address);
  const slide = (index: number) => page.frameLocator("iframe").nth(index).getByRole("main");
  await expect(slide(1)).toContainText("no proposal from", { timeout: 60_000 });
  await expect(slide(0)).toContainText("Press Run to start.");
  await page.close();
}

async function embedCodeAt(page: Page, address: string): Promise<string> {
  await page.goto(`${address}?preset=fast&theme=dark`);
  await expect(page.getByRole("group", { name: "Edge cases" })).toBeVisible();
  await page.getByRole("button", { name: "Embed" }).click();
  return page.evaluate(() => navigator.clipboard.readText());
}

async function expectEdgeCases(page: Page, size: readonly [number, number]): Promise<void> {
  const frame = page.frameLocator("iframe");
  await expect(frame.locator("html")).toHaveAttribute("data-theme", "dark");
  // The tests prefer reduced motion, so the frame waits for a button.
  await expect(frame.getByRole("button", { name: "Run" })).toBeVisible();
  for (const [name, words] of Object.entries(FAILURES)) {
    await frame.getByRole("button", { name }).click();
    await expect(frame.getByRole("region", { name: "Last failed round" })).toContainText(words, { timeout: 60_000 });
    await expect(frame.getByRole("button", { name: "Go live" })).toBeInViewport();
    expect(await frame.locator("html").evaluate((html) => [html.scrollWidth, html.scrollHeight])).toEqual(size);
  }
}
