/** An edge case on a slow phone that has one seat, and needs another person to pause. */
import { expect } from "@playwright/test";
import { expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { keepBehind } from "@/e2e/helpers/behind";
import { button, EDGE_CASES, lastFailure, notices, press, readHeldRound } from "@/e2e/helpers/visitor";

const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, reducedMotion: "reduce" } as const;

test("a user on a slow phone makes a round fail by asking another validator to pause, and sees why it failed", async ({
  network,
  browser,
}) => {
  const code = await network.room({ seats: 4, preset: "live" });
  const student = await network.tab(code);
  await student.page.setViewportSize(PHONE.viewport);
  await expect(button(student.page, /^Fill with 3/)).toBeVisible({ timeout: JOIN_MS });
  const phone = await browser.newContext(PHONE);
  const host = await network.tab(code, "", phone);
  const { page } = host;
  await press(student.page, /^Fill with 2/);
  for (const actor of [student, host]) await expectRole(actor, "validating");
  await expect.poll(() => page.evaluate(() => window.roundtable?.view().peers.length)).toBe(3);
  await keepBehind(page, false);
  await (await phone.newCDPSession(page)).send("Emulation.setCPUThrottlingRate", { rate: 4 });

  const [, , { label, says }] = EDGE_CASES;
  await press(page, label);
  await expect(notices(student.page)).toContainText("asks you to pause", { timeout: JOIN_MS });
  expect((await student.status()).role).toBe("validating");
  await press(notices(student.page), "Pause");
  await expect(notices(student.page)).toContainText("You can resume now", { timeout: JOIN_MS });
  // After Resume, the student may still attest, and the page then says that the signatures came too late.
  await readHeldRound(page, says);
  await press(notices(student.page), "Resume");
  await expectRole(student, "validating");
  await expect(notices(student.page)).not.toContainText("resume");

  for (const role of ["committer", "proposer"])
    await expect(page.getByRole("main").getByText(role, { exact: true }).first()).toBeInViewport();
  await press(lastFailure(page), "Go live");
  await expect(button(page, /^Last failed/)).toBeVisible();
  await phone.close();
});
