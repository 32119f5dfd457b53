/** The whitepaper's three edge cases and a paused tab at a table of four: what the screen says, and how the table goes on. */
import { expect } from "@playwright/test";
import { type Actor, expectBlocks, expectFinal, expectRole, expectSameOrder, expectSameTip, test } from "./actors";
import { FAILED_ROUND_MS, failedRound, inject, roundsFailedBy } from "./failedRounds";
import { openOneTable } from "./oneTable";
import { expectOneVotePerSlot } from "./votes";

type Four = [Actor, Actor, Actor, Actor];

/** A second for an empty block and two for a round: much of what is done here waits for a seat to have its turn. */
const table = openOneTable(4, { preset: "live" });

/** Heights that a table may finish while two tabs are told: with work to do it makes ten a second. */
const AHEAD = 8;

const CASES = [
  { what: "commitment", who: 1, reason: 1, says: /no commitment from/ },
  { what: "proposal", who: 1, reason: 2, says: /no proposal from/ },
  // Two of four attest nothing in one round: the two others are one voice short of a quorum. How many of them this tab had
  // heard when it gave up depends on the machine.
  { what: "attestation", who: 2, reason: 5, says: /only \d of 3 attestations|attestations came too late/ },
] as const;

test("a message is missing in one round: it fails for that reason, the next decides, nothing is lost (P10)", async () => {
  const { actors, height: begun } = await table.begin();
  const [ada] = actors as Four;
  const sent: string[] = [];
  const submitAll = async (when: string): Promise<void> => {
    const submitted = await Promise.all(actors.map((actor, i) => actor.submit(`${when} ${i}`)));
    sent.push(...submitted.map(({ id }) => id));
  };
  for (const { what, who, reason, says } of CASES)
    await test.step(`no ${what}`, async () => {
      await submitAll(`before no ${what}`);
      // It stays on the screen until another round fails.
      const said = ada.page
        .getByRole("button", { name: "Last failed" })
        .filter({ hasText: says })
        .waitFor({ timeout: FAILED_ROUND_MS });
      const { height } = await ada.status();
      // Two seats shall keep quiet in the same round, so both begin at a height that is still ahead of them.
      const from = height + (who === 1 ? 0 : AHEAD);
      await Promise.all(
        actors.slice(0, who).map((actor) => inject(actor, { type: "withhold", what, rounds: 1, from })),
      );
      await submitAll(`with no ${what}`);
      const failed = await failedRound(ada, reason, height);
      // What a round costs is a figure of a quiet machine; lib/lab/sandbox asserts it in virtual time.
      test.info().annotations.push({ type: "failed round", description: JSON.stringify(failed) });
      await said;
      await Promise.all(actors.map((actor) => actor.page.evaluate(() => window.roundtable?.faults.healAll())));
    });
  await expectSameOrder(actors, sent, begun);
  await expectSameTip(...actors);
  await expectOneVotePerSlot(actors);
});

test("with one of four paused a round fails for the reason it says, and the network goes on", async () => {
  const { actors, height: begun } = await table.begin();
  const [ada, ben, cai, dee] = actors as Four;
  const away = (await dee.status()).seat as number;
  await dee.pause();
  await expectRole(dee, "paused");
  const since = (await ada.trace("entered")).length;
  await expect(dee.submit("while away")).rejects.toThrow(/paused/);
  const frozen = (await dee.status()).tip;

  await expect.poll(() => roundsFailedBy(ada, away, since), { timeout: FAILED_ROUND_MS }).not.toEqual([]);
  for (const { said, want } of await roundsFailedBy(ada, away, since)) expect(said).toBe(want);
  const sent = await Promise.all([ada.submit("one"), ben.submit("two"), cai.submit("three")]);
  for (const { id } of sent) for (const actor of [ada, ben, cai]) await expectFinal(actor, id);
  await expectBlocks(ada, 2);
  expect((await dee.status()).tip).toEqual(frozen);

  await dee.resume();
  await expectRole(dee, "validating");
  await expectSameOrder(
    actors,
    sent.map(({ id }) => id),
    begun,
  );
  await expectBlocks(dee, 2);
  await expectSameTip(...actors);
  await expectOneVotePerSlot(actors);
});
