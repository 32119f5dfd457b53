/** Validators that pause, close and join late, through the public fixture. */

import { test } from "@/e2e/helpers/story";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";
import { expect } from "@/lib/playwright/index";

test("the table goes on while a validator is paused or closed, and seats a latecomer", async ({ roundtable }) => {
  const [ada, ben, cai, dee] = await roundtable.open(4);
  await dee.pause();
  expect((await dee.status()).role).toBe("paused");
  await expect(dee.submit("while away")).rejects.toThrow(/paused/);
  // The committer rotates, so Dee has a turn within four heights. It may have sent its next commitment already.
  const from = (await dee.status()).height + 2;
  for (let count = 0; (await ada.status()).tip.height < from + 3; count++)
    await expect([ada, ben, cai]).toFinalize((await ben.submit(`payment ${count}`)).id);
  const missed = (await ada.rounds()).filter(
    ({ height, outcome, committer, proposer }) =>
      height >= from && outcome !== "open" && [committer, proposer].includes("Dee"),
  );
  expect(missed).not.toEqual([]);
  for (const { reason, proposer } of missed) expect(reason).toBe(proposer === "Dee" ? "no-proposal" : "no-commitment");
  expect(await dee.blockId(from)).toBeNull();
  await dee.resume();
  expect((await dee.status()).role).toBe("validating");
  await expect([ada, ben, cai, dee]).toAgree();

  const { seat } = await dee.status();
  await dee.close();
  const { id } = await ada.submit("pay Ben 5");
  await expect(ben).toFinalize(id);
  await dee.reopen();
  expect(await dee.status()).toMatchObject({ role: "validating", seat });
  await expect(dee).toFinalize(id);
  await expectOneVotePerSlot([ada, ben, cai, dee]);

  const eve = await roundtable.join();
  expect(await eve.status()).toMatchObject({ role: "validating", seat: 4 });
  await expect([ada, ben, cai, dee, eve]).toFinalize((await eve.submit("pay Ada 1")).id);
});
