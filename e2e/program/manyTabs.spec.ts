/** An app with the SDK in many tabs of one browser, over HTTP/1.1, with the cache for Back that Playwright turns off. */
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { chromium, expect, type Page } from "@playwright/test";
import { test } from "@/e2e/helpers/actors";
import { launchOptions } from "@/e2e/helpers/launch";
import { startDevnet } from "@/extras/devnet/index";
import { listenLocally } from "@/lib/network/testing/loopback";
import { buildSdk } from "@/tools/build/sdkPackage";

const appOf = (link: string): string => `<!doctype html><script type="module">
  import { createClient } from "/sdk.mjs";
  const client = createClient("${link}");
  const seen = new Set();
  client.watchBlocks({ from: 1, onBlock: ({ txIds }) => txIds.forEach((id) => seen.add(id)) });
  client.waitForReceipt({ id: "ab".repeat(32), timeoutMs: 600000 });
  window.pay = async (text) => (await client.waitForReceipt(await client.submit(text))).txId;
  window.hasSeen = (id) => seen.has(id);
</script>`;

const pay = (page: Page, text: string) => page.evaluate<string>(`pay("${text}")`);
const expectSeen = (page: Page, id: string) => expect.poll(() => page.evaluate(`window.hasSeen?.("${id}")`)).toBe(true);

test("eight tabs and seven left pages that watch and wait keep no payment from becoming final", async ({
  workspace,
}) => {
  await buildSdk(workspace.folder);
  const devnet = await startDevnet({ seats: 1 });
  const sdk = readFileSync(join(workspace.folder, "index.mjs"));
  const site = createServer(({ url }, response) => {
    response.setHeader("content-type", url === "/sdk.mjs" ? "text/javascript" : "text/html");
    response.end(url === "/sdk.mjs" ? sdk : appOf(devnet.link));
  });
  const origin = `http://127.0.0.1:${await listenLocally(site)}`;
  const { executablePath, args } = await launchOptions("");
  const browser = await chromium.launch({
    executablePath,
    args: [...args],
    ignoreDefaultArgs: ["--disable-back-forward-cache"],
  });
  try {
    const context = await browser.newContext();
    const held: string[] = [];
    context.on("request", (request) => /stream\/|wait=/.test(request.url()) && held.push(request.url()));
    const page = await context.newPage();
    let frames = 0;
    page.on("websocket", (socket) => socket.on("framereceived", () => frames++));
    for (let links = 0; links < 8; links++) {
      await page.goto(`${origin}/${links}`);
      await expectSeen(page, await pay(page, `after ${links} links`));
    }
    const others = await Promise.all(Array.from({ length: 7 }, () => context.newPage()));
    for (const other of others) await other.goto(origin);
    const id = await pay(page, "beside seven tabs");
    for (const other of others) await expectSeen(other, id);
    expect([held, frames > 0]).toEqual([[], true]);
  } finally {
    await browser.close();
    site.close();
    await devnet.stop();
  }
});
