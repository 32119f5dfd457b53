import { expect } from "@playwright/test";
import { type Actor, expectRole, expectTrouble, JOIN_MS } from "@/e2e/helpers/actors";
import { test } from "@/e2e/helpers/ownBrowsers";

test("a tab without WebRTC reports an error while the server's relay is off, and validates once the relay is back", async ({
  network,
  browser,
}) => {
  const without = await browser.newContext();
  await without.addInitScript(() => Reflect.deleteProperty(window, "RTCPeerConnection"));
  let isBlocked = true;
  await without.routeWebSocket(/\/relay/, (socket) =>
    isBlocked ? socket.close({ code: 4_000, reason: "The relay is off." }) : void socket.connectToServer(),
  );
  const code = await network.room({ seats: 2 });
  const [ada, ben] = [await network.tab(code, "?new", without), await network.tab(code, "?new")];
  await expectTrouble(ada, "no-webrtc");
  await expect(ada.page.getByRole("button", { name: "Open the sandbox" })).toBeVisible();
  isBlocked = false;
  for (const tab of [ada, ben]) await expectRole(tab, "validating");
  expect((await ada.status()).trouble).toBeNull();
  await without.close();
});

test("a page works even if an extension changes the DOM before hydration", { tag: "@long" }, async ({
  network,
  page,
}) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await page.addInitScript(() => {
    const change = new MutationObserver(() => {
      if (document.body?.firstElementChild == null) return;
      change.disconnect();
      document.body.prepend(document.createElement("some-extension"));
    });
    change.observe(document, { childList: true, subtree: true });
  });
  for (const [path, there] of [
    ["/", page.getByRole("button", { name: "Start a table" })],
    [`/r/${await network.room({ seats: 1 })}?new`, page.getByRole("main", { name: "Live" })],
  ] as const) {
    await page.goto(path);
    // Set once React runs the page.
    await expect(page.locator("html")).toHaveAttribute("data-motion");
    await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
    await expect(there).toBeVisible({ timeout: JOIN_MS });
    await expect(page.getByRole("heading", { name: "This page has an error" })).toHaveCount(0);
  }
});

test("if the server is unreachable, starting a table shows an error and can be retried", async ({ page, context }) => {
  await page.goto("/");
  await page.waitForLoadState("networkidle");
  await context.setOffline(true);
  await page.getByRole("button", { name: "Start a table" }).click();
  await expect(page.getByRole("alert").getByText("The server cannot be reached")).toBeVisible();
  await context.setOffline(false);
  await page.getByRole("button", { name: "Try again" }).click();
  await expect(page).toHaveURL(/\/r\//, { timeout: JOIN_MS });
});

test("a tab shows an error if Web Workers are blocked, but validates if IndexedDB is blocked only on the main thread", async ({
  network,
  browser,
}) => {
  const [idle, forbidding] = [await browser.newContext(), await browser.newContext()];
  await idle.addInitScript(() => {
    window.Worker = class {
      constructor() {
        throw new DOMException("got a worker", "SecurityError");
      }
    } as never;
  });
  await forbidding.addInitScript(() => {
    Object.defineProperty(window, "indexedDB", {
      get() {
        throw new DOMException("got a database", "SecurityError");
      },
    });
  });
  const code = await network.room({ seats: 1 });
  const without = await network.tab(code, "?new", idle);
  expect(await expectTrouble(without, "no-worker")).toMatchObject({ action: "reload" });
  await expect(without.page.getByRole("heading", { name: "Your validator did not load" })).toHaveCount(1);
  await expect(without.page.getByRole("button", { name: "You: not seated" })).toBeVisible();
  // The page's own archive is a comfort; the validator has a database of its own, which its worker opens.
  await expectRole(await network.tab(code, "?new", forbidding), "validating");
  for (const context of [idle, forbidding]) await context.close();
});

test("the lobby shows a user's new name, and a URL with the wrong network ID joins no table", async ({
  network,
  browser,
}) => {
  const ada = await network.tab(await network.room({ seats: 2 }), "?new");
  await expectRole(ada, "waiting");
  await ada.page.getByRole("button", { name: "Change your name" }).click();
  await ada.page.getByLabel("Your name").fill("Grace");
  await ada.page.getByRole("button", { name: "Save" }).click();
  await expect(ada.page.getByRole("list", { name: "Seats" })).toContainText("Grace");

  const [ben] = (await network.open(1)) as [Actor];
  const elsewhere = await browser.newContext();
  const lost = await network.tab((await ben.status()).room, `#${"ab".repeat(32)}`, elsewhere);
  await expectTrouble(lost, "wrong-network");
  await expect(lost.page.getByRole("heading", { name: "This is not the table your link names" })).toBeVisible();
  await expect(lost.page.getByRole("list", { name: "Seats" })).toHaveCount(0);
  await elsewhere.close();
});

test("the lobby offers to run at most 7 extra validators inside one page", { tag: "@long" }, async ({ network }) => {
  const ada = await network.tab(await network.room({ seats: 16 }), "?new");
  await expectRole(ada, "waiting");
  await expect(ada.page.getByRole("button", { name: "Seat 7 practice validators" })).toBeEnabled();
  const ben = await network.tab(await network.room({ seats: 8 }), "?new");
  await expect(ben.page.getByRole("button", { name: /^Fill with \d practice validators?$/ })).toBeEnabled();
});
