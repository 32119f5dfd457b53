/** A part of the page that is still loading says so, one that fails to load says so, and an address may be typed. */
import { expect, type Page, type Route } from "@playwright/test";
import { createNetwork, expectRole, test } from "@/e2e/helpers/actors";

const SCRIPTS = "**/_next/static/**/*.js";
const loading = (page: Page, what: string) => page.getByRole("status").filter({ hasText: `Loading ${what} …` });

/** Holds back the page's further scripts. After the returned function is called, they and all later ones fail. */
async function holdScripts(page: Page): Promise<() => void> {
  let fail = (): void => {};
  const failing = new Promise<void>((resolve) => {
    fail = resolve;
  });
  await page.route(SCRIPTS, (route) => failing.then(() => route.abort()));
  return fail;
}

test("views and dialogs say that they are loading, and that loading failed", async ({ context, baseURL }) => {
  // A network of its own, because the console reports the scripts that failed.
  const network = createNetwork(context, baseURL ?? "");
  const code = await network.room({ seats: 2 });
  // In the lobby the page loads no part ahead.
  const ada = await network.tab(code, "?new");
  const { page } = ada;
  await expect(page.getByRole("img", { name: /^QR code/ })).toBeVisible();
  const fail = await holdScripts(page);
  await expectRole(await network.tab(code, "?new"), "validating");
  const open = (name: string) =>
    page.getByRole("navigation", { name: "Views" }).getByRole("button", { name, exact: true }).click();
  for (const name of ["Timeline", "Chain", "Pool", "Validators", "Events", "Lab", "Learn"]) {
    await open(name);
    await expect(page.getByRole("main", { name }).getByRole("status")).toHaveText("Loading the view …");
  }
  await page.keyboard.press("ControlOrMeta+k");
  await expect(loading(page, "the list of actions")).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(loading(page, "the list of actions")).toBeHidden();
  await page.keyboard.press("ControlOrMeta+k");
  await expect(loading(page, "the list of actions")).toBeVisible();

  fail();
  await expect(page.getByText("The list of actions did not open")).toBeVisible();
  await expect(page.getByRole("main").getByRole("alert")).toContainText("the server did not deliver it");
  await page.unrouteAll({ behavior: "wait" });
  await page.getByRole("button", { name: "Retry" }).click();
  await expect(page.getByRole("main").getByRole("heading").first()).not.toHaveText("This view has crashed");
  await expect(loading(page, "the view")).toBeHidden();
});

test("the page requests the worker's scripts at once, and a block needs no WebAssembly", async ({ page, network }) => {
  const code = await network.room({ seats: 1 });
  const fetched: string[] = [];
  page.on("request", (request) => request.resourceType() === "fetch" && fetched.push(new URL(request.url()).pathname));
  let held: Route | undefined;
  await page.route("**/_next/static/**/*.json", (route) => {
    held = route;
  });
  const spawned = page.waitForEvent("worker");
  await page.goto(`/r/${code}`);
  const worker = await spawned;
  await page.waitForFunction(() => window.roundtable?.status().tip.height);
  const imported = await worker.evaluate(() =>
    performance.getEntriesByType("resource").map(({ name }) => new URL(name).pathname),
  );
  expect(imported.length).toBeGreaterThan(1);
  expect(fetched).toEqual(expect.arrayContaining(imported));

  await expect.poll(() => held !== undefined).toBe(true);
  const calls = await worker.evaluateHandle(() => {
    const used = new Set<string | symbol>();
    const { instantiate } = WebAssembly;
    Reflect.set(WebAssembly, "instantiate", async (bytes: BufferSource, imports: WebAssembly.Imports) => {
      const { exports } = (await instantiate(bytes, imports)).instance;
      return {
        instance: { exports: new Proxy(exports, { get: (all, name) => used.add(name) && Reflect.get(all, name) }) },
      };
    });
    return used;
  });
  await held?.continue();
  await expect.poll(() => calls.evaluate((used) => [...used])).toEqual(expect.arrayContaining(["sha256", "multiply"]));
});

test("a page shows a loading message until its scripts arrive", async ({ page, network }) => {
  const code = await network.room();
  await page.route(SCRIPTS, (route) => route.abort());
  for (const [path, what] of [
    [`/r/${code}`, "the table"],
    ["/sandbox", "the sandbox"],
    ["/m/0123456789abcdef", "the moment"],
  ] as const) {
    await page.goto(path);
    await expect(loading(page, what)).toBeVisible();
  }
});

test("before its scripts arrive, no page takes input that it would lose", async ({ page, network }) => {
  const code = await network.room();
  let release = (): void => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  await page.route(SCRIPTS, (route) => released.then(() => route.continue()));
  async function open(path: string): Promise<void> {
    await page.goto(path, { waitUntil: "commit" });
    await page.waitForFunction(() => document.readyState !== "loading");
  }
  // A form with an action needs no script.
  const enabled = page.locator(
    ":is(button, input, select, textarea):enabled:not([aria-disabled=true], form[action] *)",
  );
  const others = ["/sandbox", "/replay", "/m/0123456789abcdef", `/remote/${"ab".repeat(16)}`, "/nothing-here"];
  for (const path of [`/r/${code}`, `/r/${code}/block/1`, `/four/${code}`, ...others, "/docs"]) {
    await open(path);
    await expect(enabled, path).toHaveCount(0);
  }
  await page.getByRole("searchbox").fill("quorum");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("searchbox")).toHaveAttribute("value", "quorum");

  await open("/");
  await expect(enabled).toHaveCount(0);
  await expect(page.getByLabel("Join with a code")).toBeDisabled();
  release();
  await page.getByLabel("Join with a code").fill(code);
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(new RegExp(`/r/${code}`));
});

test("after Back, the options show what a new table would get", async ({ page }) => {
  await page.goto("/");
  const ethereum = page.getByRole("checkbox", { name: /^Ethereum chain/ });
  await ethereum.check();
  await page.getByRole("link", { name: "Manual" }).click();
  await page.waitForURL("/docs");
  await page.goBack();
  await expect(ethereum).toBeEnabled();
  await expect(page.getByText("Wallets and Ethereum tools can use")).toHaveCount(Number(await ethereum.isChecked()));
});

test("the server tolerates spaces, dashes, case and trailing punctuation in a typed URL", async ({
  request,
  baseURL,
}) => {
  for (const path of ["/r/7QK4%20MZ2X", "/r/7qk4-mz2x", "/R/7QK4MZ2X", "/r/%E2%80%8E7QK4%C2%A0MZ2X."])
    expect((await request.get(`${path}?watch=1`)).url()).toBe(`${baseURL}/r/7QK4MZ2X?watch=1`);
  expect(await (await request.get(`/remote/${"AB".repeat(16)}).`)).text()).toContain("Ready to begin");
});
