/** A practice validator proposes late while transactions wait, and the page names it. */
import { expect } from "@playwright/test";
import { expectBlocks, expectRole, openView, test } from "@/e2e/helpers/actors";
import type { RoundtableApi } from "@/lib/validator/session/api";

/** Eight proposals of the late seat take about 20 seconds, and longer if it is seldom drawn. */
const NAMED_MS = 60_000;

test("the page names a proposer that is consistently late, and no other", { tag: "@long" }, async ({ network }) => {
  const ada = await network.tab(await network.room({ seats: 4, preset: "live" }), "?new");
  const { page } = ada;
  await page.getByRole("button", { name: /^Fill with \d practice validators?$/ }).click();
  await expectRole(ada, "validating");
  await expectBlocks(ada, 2);
  await openView(page, "Validators");
  const delays = page.getByRole("list", { name: "Proposal delays" }).getByRole("listitem");
  await expect(delays).toHaveText(Array(4).fill(/no samples yet/));

  const seat = await page.evaluate(async () => {
    const api = window.roundtable as RoundtableApi;
    const fault = await api.faults.inject({ type: "lie", how: "propose late" }, api.faults.practiceSeats()[0]);
    let count = 0;
    setInterval(() => void api.submit(`payment ${count++}`), 200);
    return fault.seat;
  });
  const notices = page.getByRole("region", { name: "Notices" });
  await expect(notices).toContainText(/proposes consistently late.*slow link/, { timeout: NAMED_MS });
  await expect(delays.nth(seat)).toContainText(/late · \d+ ms · \d+ samples/);
  await expect(delays.filter({ hasText: "late ·" })).toHaveCount(1);
  // The injected fault is the more urgent notice.
  await notices.getByRole("button", { name: "Details and other notices" }).click();
  await notices.getByRole("button", { name: "Dismiss" }).first().click();
  await expect(notices).not.toContainText("consistently late");
  await expect(page.getByRole("region", { name: "Validators" })).toContainText("proposes consistently late");
});
