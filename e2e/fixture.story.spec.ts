/** The README's Playwright test, with the fixture's sources. package/ownTests.ts runs it with the installed package. */
import { expect, test } from "@/lib/playwright/index";

test("three of four validators go on", async ({ roundtable }) => {
  const [ada, ben, cai, dee] = await roundtable.open(4);
  await dee.pause();
  const { id } = await ada.submit("pay Ben 5");
  await expect(ben).toFinalize(id);
  await dee.resume();
  await expect(dee).toFinalize(id);
  await expect([ada, ben, cai, dee]).toAgree();
});
