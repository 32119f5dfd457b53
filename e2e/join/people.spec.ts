/** A table outlives a reload and its people, by the page's buttons. `npm run chaos` plays this with a class of twelve. */
import { type BrowserContext, expect } from "@playwright/test";
import { type Actor, choose, expectFinal, expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { button, nameOf, notices, press } from "@/e2e/helpers/visitor";

const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, reducedMotion: "reduce" } as const;
const seatsStored = ({ page }: Actor) =>
  page.evaluate(
    async () => (await indexedDB.databases()).filter(({ name }) => /[0-9a-f]{64}$/.test(name ?? "")).length,
  );
const practiceKept = ({ page }: Actor) =>
  page.evaluate(() => Object.keys(localStorage).filter((item) => item.startsWith("roundtable/practice/")).length);

test("extra validators that run inside a page survive a reload, give up a seat to a real tab, and are deleted with the table", async ({
  network,
}) => {
  const code = await network.room({ seats: 3 });
  const first = await network.tab(code);
  await press(first.page, "Fill with 2 practice validators");
  await expectFinal(first, (await submitted(first)).id);
  await first.reload();
  await expectFinal(first, (await submitted(first)).id);
  // A new tab has no session storage, as after a restart of the browser.
  await first.page.close();
  const ada = await network.tab(code);
  await expectFinal(ada, (await submitted(ada)).id);
  expect(await ada.trace("accused", "halted")).toEqual([]);

  const ben = await network.tab(code);
  await press(ben.page, "Choose a name");
  await ben.page.getByLabel("Your name").fill("Benedikt");
  await press(ben.page, "Ask for a seat");
  await expect(notices(ada.page)).toContainText("Benedikt is waiting for a seat", { timeout: JOIN_MS });
  await press(notices(ada.page), /^Replace /);
  await expectRole(ben, "validating");
  await expectFinal(ada, (await submitted(ben)).id);
  await expect.poll(() => practiceKept(ada), { message: "the replaced one leaves", timeout: JOIN_MS }).toBe(1);

  await ben.page.close();
  await ada.page.getByRole("link", { name: "Roundtable, start page" }).click();
  await press(ada.page, /^Forget /);
  await expect(ada.page.getByRole("main").getByRole("alert")).toContainText(/practice validators? will be deleted/);
  await press(ada.page, "Delete the keys and forget");
  await expect.poll(() => seatsStored(ada)).toBe(0);
});

async function submitted(actor: Actor) {
  await expectRole(actor, "validating");
  return actor.submit(`from ${actor.name} at ${Date.now()}`);
}

const giveName = (context: BrowserContext, name: string) =>
  context.addInitScript((given) => {
    if (location.pathname.startsWith("/r/")) localStorage.setItem("roundtable/name", given);
  }, name);

test("late joiners get new seats, and the remaining users start a new table when the quorum is lost", async ({
  network,
  browser,
}) => {
  // Names with a common word, which a lobby would replace if they were new.
  await giveName(network.context, "Calm Yak");
  const [ada] = (await network.open(1)) as [Actor];
  const { room } = await ada.status();
  const phone = await browser.newContext(PHONE);
  await phone.grantPermissions(["screen-wake-lock"]).catch(() => undefined);
  const ben = await network.tab(room, "", phone);
  await press(ben.page, "Stand in");
  await press(notices(ada.page), "Add a seat");
  await expectRole(ben, "validating");
  // A phone shows one notice at a time, and the news of the added seat comes first.
  await press(notices(ben.page), "Dismiss");
  await expect(notices(ben.page)).not.toContainText("screen on");

  const other = await browser.newContext({ reducedMotion: "reduce" });
  await giveName(other, "Calm Marten");
  const cai = await network.tab(room, "", other);
  await press(cai.page, "Stand in");
  await press(notices(ada.page), "Add a seat");
  await expect(notices(ben.page).getByRole("button").filter({ hasText: /./ })).toHaveText(["Add a seat"], {
    timeout: JOIN_MS,
  });
  await press(ben.page, "Add a seat");
  await expectRole(cai, "validating");
  await expect(button(ada.page, /^Pause ./), "no tab controls another person's").toHaveCount(0);

  const names = await Promise.all([ada, ben, cai].map(nameOf));
  await cai.page.close();
  await expect(button(notices(ada.page), "Start over")).toBeVisible({ timeout: JOIN_MS });
  await expect(notices(ada.page)).not.toContainText("firewall");
  await press(notices(ada.page), "Start over");
  await expect(notices(ben.page)).toContainText(`${names[0]} has started over`, { timeout: JOIN_MS });
  await press(ben.page, "Join the new table");
  await expect(ben.page.getByRole("textbox", { name: "Your name" })).toBeInViewport({ ratio: 1, timeout: JOIN_MS });
  await expect(button(ada.page, "Fill with 1 practice validator")).toBeInViewport({ ratio: 1 });
  // The old table is empty by now.
  const back = await network.tab(room, "", other);
  await press(back.page, "Join the new table");
  for (const actor of [ada, ben, back]) {
    await expect.poll(async () => (await actor.status()).room, { timeout: JOIN_MS }).not.toBe(room);
    await expectRole(actor, "validating");
  }
  expect(await Promise.all([ada, ben, back].map(nameOf))).toEqual(names);

  await choose(ada.page, "Start over");
  await press(ada.page.getByRole("dialog"), "Start over");
  await expect(button(ben.page, "Join the new table")).toBeVisible({ timeout: JOIN_MS });
  await Promise.all([phone.close(), other.close()]);
});
