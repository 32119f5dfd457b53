/** The sandbox in a real browser: a play to its end, and a moment that its link makes again somewhere else. */

import { createServer } from "node:http";
import { expect, type Frame, type Page } from "@playwright/test";
import { test } from "@/e2e/helpers/actors";
import { present } from "@/lib/base/assert";
import { listenLocally } from "@/lib/network/testing/loopback";

/** A page that is compiled, a worker that starts, and a machine that does other things as well. */
const OPENS_MS = 30_000;

const clock = (page: Page) => page.getByRole("region", { name: "Sandbox clock" });
const digest = (page: Page) => clock(page).locator("[data-digest]").getAttribute("data-digest");

test("a scenario named in the URL runs and passes", async ({ page }) => {
  await page.goto("/sandbox?preset=fast&v=lab&run=committer-silent");
  const play = page.getByRole("region", { name: "Fails to commit" });
  await expect(play).toBeVisible({ timeout: OPENS_MS });
  await expect(play.getByText("PASS")).toBeVisible({ timeout: 60_000 });
  await expect(page.getByRole("region", { name: "Active faults" })).toBeHidden();
});

test("a sandbox URL reproduces the same state in another browser, and rewinding restores an earlier state", {
  tag: "@long",
}, async ({ page, browser }) => {
  await page.goto("/sandbox?seats=7&seed=9&events=3000");
  await expect(clock(page).getByRole("textbox", { name: "Event" })).toHaveValue("3000", { timeout: OPENS_MS });
  const first = await digest(page);
  // The clock takes its room from the views; nothing is below the window's edge.
  expect(await page.evaluate(() => document.documentElement.scrollHeight - window.innerHeight)).toBe(0);
  await clock(page).getByRole("button", { name: "Step one event" }).click();
  await expect(clock(page).getByRole("textbox", { name: "Event" })).toHaveValue("3001");
  expect(await digest(page)).not.toBe(first);
  await clock(page).getByRole("textbox", { name: "Event" }).fill("3000");
  await page.keyboard.press("Enter");
  // The box says what was typed, before the table is there.
  await expect.poll(() => digest(page)).toBe(first);

  const other = await (await browser.newContext()).newPage();
  await other.goto("/sandbox?seats=7&seed=9&events=3000");
  await expect(clock(other).getByRole("textbox", { name: "Event" })).toHaveValue("3000", { timeout: OPENS_MS });
  expect(await digest(other)).toBe(first);

  await other.setViewportSize({ width: 390, height: 844 });
  const width = () => other.evaluate(() => document.documentElement.scrollWidth);
  expect(await width()).toBeLessThanOrEqual(390);
  await clock(other).getByRole("button", { name: "Fork" }).click();
  await expect(other.getByText("The two runs are identical, event by event.")).toBeVisible({ timeout: OPENS_MS });
  expect(await width()).toBeLessThanOrEqual(390);
  // Beside a fork the table is still there to be seen, however low the window.
  await other.setViewportSize({ width: 1_280, height: 720 });
  expect((await other.getByRole("main").boundingBox())?.height).toBeGreaterThan(400);
});

test("for invalid URL parameters, the sandbox shows the values that it uses instead", async ({ page }) => {
  await page.goto("/sandbox?seats=99&preset=slow");
  await expect(clock(page).getByText(/using 64/)).toBeVisible({ timeout: OPENS_MS });
  await expect(clock(page).getByText(/using steady/)).toBeVisible();
});

test("the sandbox has no Share or Leave controls", async ({ page }) => {
  await page.goto("/sandbox");
  const self = page.getByRole("button", { name: /^You:/ });
  await expect(self).toBeVisible({ timeout: OPENS_MS });
  // It runs, and the space bar moves the same clock as its button; the picture has no controls of its own.
  await expect(clock(page).getByRole("button", { name: "Freeze" })).toBeVisible();
  await expect(page.getByRole("group", { name: "Time travel" })).toHaveCount(0);
  await page.keyboard.press("Space");
  await expect(clock(page).getByRole("button", { name: "Run" })).toBeVisible();
  await expect(page.getByRole("button", { name: "Share this table" })).toHaveCount(0);
  await page.keyboard.press("s");
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await self.click();
  await expect(page.getByRole("button", { name: "Pause", exact: true })).toBeVisible();
  await expect(page.getByRole("button", { name: "Leave the network" })).toHaveCount(0);
  await expect(page.getByRole("list", { name: "Joining" })).toHaveCount(0);
});

test("a table without transactions shows idle mode, and a button ends idle mode", async ({ page }) => {
  await page.goto("/sandbox");
  await page.getByRole("switch", { name: "Sample payments", checked: true }).click({ timeout: OPENS_MS });
  const speed = clock(page).getByRole("combobox", { name: "Speed" });
  await speed.selectOption("20×", { timeout: OPENS_MS });
  const sentence = page.getByText("There is nothing to order, and the table is idle");
  await expect(sentence).toBeVisible({ timeout: OPENS_MS });
  await speed.selectOption("1×");
  await page.getByRole("navigation", { name: "Views" }).getByRole("button", { name: "Learn" }).click();
  const phases = page.getByRole("list", { name: "Phases of a round" });
  await expect(phases.getByRole("listitem").filter({ hasText: "Propose" })).toHaveAttribute("aria-current", "step");
  await page.getByRole("button", { name: "Leave idle mode" }).click();
  await expect(sentence).toBeHidden();
  await expect(page.getByText("waits for a transaction. Without one, an empty block is due in")).toBeVisible();

  await page.getByRole("button", { name: "Search" }).click();
  await expect(page.getByRole("option", { name: /Fails to commit|Fails to propose|Too few sig/ })).toHaveCount(3);
  await page.getByRole("option", { name: "Turn Sample payments on" }).click();
  await page.getByRole("navigation", { name: "Views" }).getByRole("button", { name: "Chain" }).click();
  const blocks = page.getByRole("region", { name: "Final blocks, newest first" });
  await blocks.getByRole("button", { name: /^\d\d empty blocks/ }).click();
  await expect(blocks.getByText("#17", { exact: true })).toBeVisible();
});

test("New table keeps the sliders' values, and starts another table each time", async ({ page }) => {
  await page.goto("/sandbox?events=3000");
  const event = clock(page).getByRole("textbox", { name: "Event" });
  await expect(event).toHaveValue("3000", { timeout: OPENS_MS });
  const conditions = clock(page).getByRole("button", { name: /delay and loss/ });
  await conditions.click();
  await page.getByRole("slider", { name: "Loss" }).press("ArrowRight");
  await expect(conditions).toContainText("1 %");
  await page.keyboard.press("Escape");
  for (const time of ["first", "second"]) {
    await clock(page).getByRole("button", { name: "New table" }).click();
    await page.getByRole("spinbutton", { name: "Seed" }).press("Enter");
    await clock(page).getByRole("button", { name: "Freeze" }).click({ timeout: OPENS_MS });
    await clock(page).getByRole("button", { name: "Settings", expanded: false }).click();
    expect(Number(await event.inputValue()), `the ${time} time`).toBeLessThan(3_000);
    await expect(conditions).toContainText("1 %");
    await event.fill("3000");
    await event.press("Enter");
  }
});

test("a scenario says that it waits for the frozen clock", async ({ page }) => {
  await page.goto("/sandbox?v=lab&run=committer-silent");
  await expect(page.getByRole("region", { name: "Fails to commit" })).toBeVisible({ timeout: OPENS_MS });
  await clock(page).getByRole("button", { name: "Freeze" }).click();
  await expect(page.getByText("The clock is frozen. Press Run to go on.")).toBeVisible();
});

async function openSlides(page: Page, html: readonly string[]): Promise<void> {
  const slides = createServer((_, response) => response.setHeader("content-type", "text/html").end(html.join("")));
  const port = await listenLocally(slides);
  await page.goto(`http://127.0.0.1:${port}/`);
  slides.close().closeAllConnections();
}

for (const [signal, hidden] of [
  ["visibility", "opacity: 0"],
  ["intersection", "position: fixed; left: 200vw"],
])
  test(`a scenario in a hidden iframe starts only when the iframe is shown (detected by ${signal})`, async ({
    page,
    baseURL,
  }) => {
    await page.emulateMedia({ reducedMotion: "no-preference" });
    if (signal === "intersection")
      await page.addInitScript(() => Reflect.deleteProperty(IntersectionObserverEntry.prototype, "isVisible"));
    const src = `${baseURL}/sandbox?compact=1&preset=fast&run=proposer-silent`;
    await openSlides(
      page,
      [hidden, ""].map((style) => `<iframe src="${src}" width="600" height="400" style="${style}"></iframe>`),
    );
    const slide = (index: number) => page.frameLocator("iframe").nth(index).getByRole("main");
    await expect(slide(1)).toContainText("no proposal from", { timeout: 60_000 });
    if (signal === "visibility") await expect(slide(0)).toContainText("Press Run to start.");
    else await expect(page.frameLocator("iframe").first().locator("body")).not.toContainText("no proposal from");
    await page
      .locator("iframe")
      .first()
      .evaluate((frame) => frame.removeAttribute("style"));
    await expect(slide(0)).toContainText("no proposal from", { timeout: 60_000 });
  });

test("an iframe whose sandbox attribute blocks scripts shows what to allow", async ({ page, baseURL }) => {
  const outcomes = {
    "": /needs JavaScript/,
    "allow-scripts": /Add allow-same-origin/,
    "allow-scripts allow-same-origin": /Press Run to start/,
  };
  for (const [allowed, words] of Object.entries(outcomes)) {
    await openSlides(page, [`<iframe sandbox="${allowed}" src="${baseURL}/sandbox?compact=1"></iframe>`]);
    await expect(page.frameLocator("iframe").locator("body")).toContainText(words, {
      useInnerText: true,
      timeout: OPENS_MS,
    });
  }
});

test("another site cannot embed the replay page, but can embed the sandbox, which then hides links to other pages", async ({
  page,
  baseURL,
}) => {
  const html = ["/sandbox?v=events&theme=dark", "/replay", "/sandbox?compact=1"].map(
    (path) => `<iframe src="${baseURL}${path}" width="1200" height="700"></iframe>`,
  );
  const refusal = page.waitForEvent("console", (message) => message.text().includes("frame-ancestors"));
  await openSlides(page, html);
  await refusal;
  const frame = page.frameLocator("iframe").first();
  await expect(frame.getByRole("button", { name: "Export" })).toBeVisible({ timeout: OPENS_MS });
  await expect(frame.locator("html")).toHaveAttribute("data-theme", "dark");
  await expect(frame.locator("a[href^='/']")).toHaveCount(0);
  await frame.getByRole("button", { name: "Search" }).click();
  await expect(frame.getByRole("option", { name: /Export the trace/ })).toBeVisible();
  await expect(frame.getByRole("option", { name: /Replay a trace|Share this moment|Present with/ })).toHaveCount(0);
  await page.keyboard.press("Escape");

  // After a click into the compact form, the slides still get the clicker's keys.
  await page.evaluate(() => addEventListener("keydown", ({ key }) => document.body.setAttribute("data-key", key)));
  const compact = page.frameLocator("iframe").last();
  await page.locator("iframe").last().scrollIntoViewIfNeeded();
  await compact.getByRole("button", { name: "Run" }).click();
  await expect(compact.getByRole("button", { name: "Freeze" })).toBeVisible();
  await page.keyboard.press("PageDown");
  await expect(page.locator("body")).toHaveAttribute("data-key", "PageDown");
});

test("only this site can frame a table, also not by way of the sandbox, and no site can frame four side by side", async ({
  page,
  network,
  baseURL,
}) => {
  const code = await network.room();
  const [table, four, sandbox] = [`/r/${code}?watch`, `/four/${code}`, "/sandbox?compact=1"].map((it) => baseURL + it);
  /** Adds a frame to a page, and resolves to the address that the browser has loaded there. */
  async function loadedIn(parent: Frame, src = ""): Promise<string | undefined> {
    const element = await parent.evaluateHandle(async (url) => {
      const frame = Object.assign(document.createElement("iframe"), { src: url });
      await new Promise((done) => document.body.appendChild(frame).addEventListener("load", done));
      return frame;
    }, src);
    return (await element.contentFrame())?.evaluate(() => window.location.href);
  }
  const REFUSED = "chrome-error://chromewebdata/";

  await openSlides(page, [`<iframe src="${sandbox}"></iframe>`]);
  const embedded = present(page.frames()[1], "the sandbox's frame");
  await expect(embedded.getByRole("button", { name: "Run" })).toBeVisible({ timeout: OPENS_MS });
  for (const parent of [page.mainFrame(), embedded])
    for (const src of [table, four]) expect(await loadedIn(parent, src), `${src} in ${parent.url()}`).toBe(REFUSED);

  // A page of this site whose own policy allows any frame, so that only the headers of the framed pages decide.
  const headers = { "cross-origin-embedder-policy": "require-corp" };
  await page.route("**/own-page", (route) => route.fulfill({ headers, contentType: "text/html", body: "<body>" }));
  await page.goto("/own-page");
  expect(await loadedIn(page.mainFrame(), four)).toBe(REFUSED);
  expect(await loadedIn(page.mainFrame(), table)).toBe(table);
});
