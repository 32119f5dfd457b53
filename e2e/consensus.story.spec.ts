/** The whitepaper's three edge cases in real tabs, through the public fixture. */

import { test } from "@/e2e/helpers/story";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";
import { expect } from "@/lib/playwright/index";

test("each edge case fails one round for its reason, and no transaction is lost (P10)", async ({ roundtable }) => {
  const tabs = await roundtable.open(4);
  const [ada] = tabs;
  const sent: string[] = [];
  for (const [step, wanted] of [
    ["commit", { reason: "no-commitment", commitment: null, proposer: null }],
    ["propose", { reason: "no-proposal", proposer: expect.any(String), attesters: [] }],
    ["sign", { reason: "no-quorum", proposer: expect.any(String), signers: [] }],
  ] as const) {
    for (const tab of tabs) sent.push((await tab.submit(`${tab.name} before ${step}`)).id);
    const during = async () => void sent.push((await ada.submit(`during ${step}`)).id);
    const failed = await roundtable.failRound(step, { during });
    expect(failed.waiting).toContain(sent.at(-1));
    expect(failed).toMatchObject(wanted);
    const next = await ada.round(failed.height);
    expect(await ada.transaction(failed.waiting[0] ?? "")).toMatchObject({ height: failed.height });
    expect(next.round).toBeGreaterThan(failed.round);
    expect(next.signers.length).toBeGreaterThanOrEqual(3);
    for (const tab of tabs) sent.push((await tab.submit(`${tab.name} after ${step}`)).id);
  }
  for (const id of sent) await expect(tabs).toFinalize(id);
  await expect(tabs).toAgree();
  await expect.poll(async () => (await ada.order((await ada.status()).tip.height)).sort()).toEqual(sent.sort());
  await expectOneVotePerSlot(tabs);
});
