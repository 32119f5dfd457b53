/** The rules in which an iPhone differs, imitated in Chromium. */
import { expect, type Locator } from "@playwright/test";
import { JOIN_MS, test } from "@/e2e/helpers/actors";
import { button, notices } from "@/e2e/helpers/visitor";

test.use({ hasTouch: true, isMobile: true, viewport: { width: 390, height: 844 } });

for (const [isGranted, notice] of [
  [true, /^$/],
  [false, /^Keep your screen on/],
] as const)
  test(`a tap requests a screen wake lock, and if the lock is ${isGranted ? "granted" : "denied"}, the page shows ${isGranted ? "no" : "a"} notice`, async ({
    network,
    page,
  }) => {
    await page.addInitScript((isGranted) => {
      const request = async () => {
        if (!isGranted || window.event?.type !== "click") throw new DOMException("", "NotAllowedError");
        return Object.assign(new EventTarget(), { release: async () => undefined });
      };
      Object.assign(navigator.wakeLock, { request });
    }, isGranted);
    await page.goto(`/r/${await network.room({ seats: 4 })}?new`);
    await button(page, "Keep screen on").tap({ timeout: JOIN_MS });
    await expect(notices(page)).toHaveText(notice);
  });

const FINGER = { identifier: 0, clientX: 100, clientY: 100 };

test("a long press opens the menu of a seat without a contextmenu event", async ({ page }) => {
  await page.goto("/sandbox?events=300");
  const seat = page.locator("button[data-seat='1']");
  await seat.dispatchEvent("touchstart", { touches: [FINGER] }, { timeout: JOIN_MS });
  await expect(page.getByRole("menu")).toBeVisible();
  const isClicked = await seat.evaluate((it) =>
    it.dispatchEvent(new TouchEvent("touchend", { bubbles: true, cancelable: true })),
  );
  expect(isClicked).toBe(false);
});

test("a long press needs one stationary finger: a tap, scroll, drag or pinch opens no menu", async ({ page }) => {
  await page.clock.install();
  await page.goto("/sandbox?events=300");
  const seat = page.locator("button[data-seat='1']");
  await seat.waitFor({ timeout: JOIN_MS });
  await page.clock.pauseAt(Date.now() + 600_000);
  for (const [name, type, event, menus] of [
    ["tap", "touchend", {}, 0],
    ["scroll", "pointercancel", {}, 0],
    ["drag", "pointermove", { ...FINGER, clientX: 130 }, 0],
    ["pinch", "touchstart", { touches: [FINGER, { ...FINGER, identifier: 1 }] }, 0],
    ["tremor", "pointermove", { ...FINGER, clientX: 103 }, 1],
  ] as const) {
    await seat.dispatchEvent("touchstart", { touches: [FINGER] });
    await seat.dispatchEvent(type, event);
    await page.clock.runFor(1_000);
    if (menus > 0) await page.clock.resume();
    // The click is suppressed exactly after a long press.
    const isClicked = await seat.evaluate((it) =>
      it.dispatchEvent(new TouchEvent("touchend", { bubbles: true, cancelable: true })),
    );
    expect(isClicked, name).toBe(menus === 0);
    await expect(page.getByRole("menu"), name).toHaveCount(menus);
  }
});

test("releasing the click that opened a seat's menu selects no item", async ({ page }) => {
  await page.goto("/sandbox?events=300");
  const seat = page.locator("button[data-seat='1']");
  const details = page.getByRole("menuitem", { name: "Details" });
  await seat.hover({ timeout: JOIN_MS });
  await page.mouse.down({ button: "right" });
  await details.hover();
  await page.mouse.up({ button: "right" });
  await expect(seat).toHaveAttribute("aria-pressed", "false");
  await details.tap();
  await expect(seat).toHaveAttribute("aria-pressed", "true");
});

test("during IME composition, Enter does not submit a form and Escape does not close a dialog", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 768 });
  await page.goto("/sandbox?events=300");
  async function compose(field: Locator): Promise<void> {
    for (const key of ["Enter", "Escape"])
      for (const mark of [{ isComposing: true }, { keyCode: 229 }]) {
        await field.dispatchEvent("keydown", { key, ...mark });
        await expect(field).toBeFocused();
      }
  }
  const field = page.getByRole("textbox", { name: "A transaction" });
  await field.fill("日本", { timeout: JOIN_MS });
  const submits = await page.evaluateHandle(() => {
    const seen: string[] = [];
    document.addEventListener("submit", ({ type }) => seen.push(type));
    return seen;
  });
  await compose(field);
  expect(await submits.jsonValue()).toEqual([]);
  await field.press("Enter");
  expect(await submits.jsonValue()).toEqual(["submit"]);
  await field.press("Escape");
  await page.keyboard.press("ControlOrMeta+k");
  await compose(page.getByRole("dialog").getByRole("combobox"));
  await page.keyboard.press("Escape");
  await expect(page.getByRole("dialog")).toBeHidden();
});

test("text fields trigger neither iOS zoom nor autocorrect", async ({ page }) => {
  await page.goto("/sandbox?v=events&events=300");
  await expect(page.getByLabel("Query")).toHaveAttribute("autocorrect", "off", { timeout: JOIN_MS });
  for (const field of await page.locator("input, select, textarea").all())
    await expect(field).toHaveCSS("font-size", "16px");
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
});

for (const canParse of [true, false])
  test(`an old browser that ${canParse ? "can" : "cannot"} parse the scripts shows a "too old" message`, async ({
    network,
    page,
  }) => {
    await page.addInitScript(() => Reflect.deleteProperty(window, "DecompressionStream"));
    if (!canParse) await page.route("**/*.js", (route) => route.fulfill({ contentType: "text/javascript", body: "@" }));
    await page.goto(`/r/${await network.room({ seats: 4 })}`, { waitUntil: "commit" });
    await expect(page.getByRole("heading")).toHaveText("This browser is too old");
    await expect(page.getByText("iOS 16.4")).toBeInViewport();
  });

test('a browser without registered CSS properties, like Firefox 127, shows the "too old" message', async ({ page }) => {
  await page.addInitScript(() => Reflect.deleteProperty(CSS, "registerProperty"));
  await page.goto("/", { waitUntil: "commit" });
  await expect(page.getByRole("heading")).toHaveText("This browser is too old");
  await expect(page.getByText("Firefox 128")).toBeInViewport();
});
