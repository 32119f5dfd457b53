/** More tabs than a small machine draws with ease. */
import { type Actor, expectBlocks, expectSameOrder, JOIN_MS, test } from "@/e2e/helpers/actors";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";

for (const seats of [8, 12])
  test(`${seats} tabs in one browser finalize transactions in the same order`, async ({ network }) => {
    const actors = await network.open(seats, { preset: "live" });
    const sent = await Promise.all(actors.map((actor) => actor.submit(`from ${actor.name}`)));
    await expectSameOrder(
      actors,
      sent.map(({ id }) => id),
    );
    await expectBlocks(actors.at(-1) as Actor, 1, 2 * JOIN_MS);
    await expectOneVotePerSlot(actors);
  });
