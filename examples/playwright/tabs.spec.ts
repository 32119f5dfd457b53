import { expect, test } from "roundtable/playwright";

test("a payment survives a failed round", async ({ roundtable }) => {
  const [ada, ben, cai, dee] = await roundtable.open(4);
  const { waiting } = await roundtable.failRound("propose", {
    during: () => ada.submit("pay Ben 5"),
  });
  expect(waiting).toHaveLength(1); // the payment waited while the round failed
  for (const id of waiting) await expect(ben).toFinalize(id);
  await expect([ada, ben, cai, dee]).toAgree();
});
