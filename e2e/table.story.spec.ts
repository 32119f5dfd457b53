/** The main job on real tabs: join, start, order what is typed, prove it, for as many tabs as a room has seats. */
import { expect } from "@playwright/test";
import { type Actor, expectSameOrder, expectSameTip, test } from "./actors";
import { runInPage } from "./pageProgram";

const CHECKER = "e2e/checker.page.ts";

test("four tabs start a table, finalize transactions in the same order, and verify inclusion proofs", async ({
  network,
}) => {
  const actors = await network.open(4);
  const [ada, ben, cai, dee] = actors as [Actor, Actor, Actor, Actor];
  const sent = await Promise.all([ada.submit("one"), ben.submit("two"), cai.submit("three"), dee.submit("four")]);
  await expectSameOrder(
    actors,
    sent.map(({ id }) => id),
  );
  await expectSameTip(...actors);
  // The same transaction again is the same transaction, wherever it is submitted.
  expect(sent.map(({ duplicate }) => duplicate)).toEqual([false, false, false, false]);
  for (const actor of [ada, ben]) expect(await actor.submit("one")).toEqual({ id: sent[0].id, duplicate: true });
  await runInPage(ada.page, CHECKER);
  await runInPage(dee.page, CHECKER);
  for (const { id } of sent) {
    const file = await ada.page.evaluate((txId) => window.checker.proofOf(txId), id);
    const steps = await dee.page.evaluate((proof) => window.checker.checkProof(proof), file);
    expect(steps.map(({ name, ok }) => [name, ok])).toEqual([
      ["acknowledgements", true],
      ["transaction id", true],
      ["certificate", true],
      ["signatures", true],
      ["inclusion", true],
    ]);
  }
});
