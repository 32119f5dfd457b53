/** `roundtable/browser` in the browsers and networks that an app's users bring. */
import { expect, type Page } from "@playwright/test";
import { JOIN_MS } from "@/e2e/helpers/actors";
import { enter, expectLines, expectStatus, seat, send, test } from "@/e2e/helpers/app";
import { findFirefox, startFirefox } from "@/e2e/helpers/firefoxBrowser";
import { plainOf, SWITCHES } from "@/e2e/helpers/plainHttp";
import { withoutUdp } from "@/e2e/helpers/walls";
import { startOwnBrowser } from "@/tools/browser/ownBrowser";

test("players without UDP or a SharedWorker agree over the relay, also after the server has restarted", async ({
  app,
}) => {
  const people = await Promise.all([app.person(), app.person()]);
  await Promise.all(people.map(withoutUdp));
  await people[1].addInitScript("delete window.SharedWorker");
  const pages = await Promise.all(people.map((person) => app.open(person)));
  const [ada, ben] = pages as [Page, Page];
  const link = await seat(pages, app.server);
  await send(ada, "relayed");
  await app.stopServer();
  await expectStatus(ben, { hasQuorum: false });
  const waiting = send(ben, "waited");
  await app.startServer();
  await waiting;
  await expectLines(pages, ["Ada: relayed", "Ben: waited"]);
  await expectStatus(ben, { error: null });

  await Promise.all(pages.map((page) => page.close()));
  const spectator = await app.open(await app.person());
  await enter(spectator, link, { watch: true });
  await expectStatus(spectator, { isCaughtUp: false, error: "no-peer" });
});

test("on plain HTTP, a table starts early, and a player returns with Back", async ({ app }) => {
  const browser = await startOwnBrowser(undefined, SWITCHES);
  try {
    const [ada, ben] = [
      await app.open(browser.context, plainOf(app.origin)),
      await app.open(browser.context, plainOf(app.origin)),
    ];
    expect(await ada.evaluate(() => isSecureContext)).toBe(false);
    const link = await ada.evaluate((server) => library.createTable(server), plainOf(app.server));
    await enter(ada, link, { name: "Ada", seatPerTab: true });
    await enter(ben, link, { name: "Ben", seatPerTab: true });
    await ada.evaluate(() => table.start());
    await expectStatus(ben, { hasQuorum: true });
    await send(ben, "before");
    await ben.goto(`${plainOf(app.origin)}/elsewhere`);
    await expectStatus(ada, { hasQuorum: false });
    await ben.goBack({ waitUntil: "commit" });
    // A page that the browser has not kept loads again, and its app then joins again.
    await expect.poll(() => ben.evaluate(() => "library" in window)).toBe(true);
    if (await ben.evaluate(() => !("table" in window))) await enter(ben, link, { seatPerTab: true });
    await send(ben, "after");
    await expectLines([ada, ben], ["Ben: before", "Ben: after"]);
  } finally {
    await browser.close();
  }
});

test("a full disk is named as the cause", async ({ app }) => {
  const page = await app.open(await app.person());
  const devtools = await page.context().newCDPSession(page);
  const allow = (quotaSize: number) =>
    devtools.send("Storage.overrideQuotaForOrigin", { origin: app.origin, quotaSize });
  // Chromium notices a smaller quota only when the space that it last saw is used up.
  await allow(4_000_000);
  await seat([page], app.server);
  await allow(1);
  await page.evaluate(() => {
    for (let count = 0; count < 100; count++) chat.send("x".repeat(60_000)).catch(() => undefined);
  });
  await expectStatus(page, { error: "storage-full" });
});

test("Firefox and Chromium play at one table", async ({ app }) => {
  const path = findFirefox();
  // biome-ignore lint/suspicious/noSkippedTests: `.ci/install firefox` brings it.
  test.skip(path === undefined, "needs Firefox");
  const firefox = await startFirefox(path ?? "");
  try {
    const [ada, ben] = [await app.open(await app.person()), await firefox.open(app.origin)];
    const link = await ada.evaluate((server) => library.createTable(server, { seats: 2 }), app.server);
    await enter(ada, link, { name: "Ada" });
    await expect.poll(() => ben.evaluate(() => "library" in window, null)).toBe(true);
    await ben.evaluate((given) => enterTable(given, { name: "Ben" }), link);
    await expectStatus(ada, { hasQuorum: true });
    await send(ada, "from Chromium");
    await ben.evaluate(() => chat.send("from Firefox"), null);
    const lines = ["Ada: from Chromium", "Ben: from Firefox"];
    await expectLines([ada], lines);
    await expect.poll(() => ben.evaluate(() => chat.state(), null), { timeout: JOIN_MS }).toEqual(lines);
  } finally {
    await firefox.close();
  }
});
