/** P16: contract checks for concurrent writes, and for two stores that share one seat's data. */
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import { check } from "./check";
import { holds, rejects, same } from "./expect";
import { attestation, finalOf, sampleBlock, signedGenesisOf } from "./samples";

const RACES = 1_000;

export const sharingChecks = [
  check("applies concurrent writes in their order, and returns to each write its own result", async ({ store }) => {
    const asked = Array.from({ length: 60 }, (_, i) => attestation(1 + (i % 20), 0, `${i}`));
    const responses = await Promise.all(asked.map((message) => store.write({ slots: [message] })));
    same(
      responses.map(({ slots }) => slots[0]),
      asked.map((_, i) => asked[i % 20]),
      "the first of each slot",
    );
  }),

  check("refuses one of several writes without harm to the others", async ({ store, crash }) => {
    const first = sampleBlock(null, ["a"]);
    const block = finalOf(first);
    const sibling = finalOf(sampleBlock(null, ["b"]));
    const results = await Promise.allSettled([
      store.write({ slots: [attestation(1, 0, "a")] }),
      store.write({ final: { blocks: [block], tiles: [] } }),
      store.write({ final: { blocks: [sibling], tiles: [] }, slots: [attestation(1, 1, "b")] }),
      store.write({ signedGenesis: signedGenesisOf("one", 0), slots: [attestation(1, 2, "c")] }),
      store.write({ signedGenesis: signedGenesisOf("two", 0) }),
      store.write({ final: { blocks: [finalOf(sampleBlock(first, ["c"]))], tiles: [] } }),
    ]);
    same(
      results.map(({ status }) => status === "fulfilled"),
      [true, true, false, true, false, true],
      "who succeeds",
    );
    const image = await (await crash()).boot();
    same(image.slots, [attestation(1, 0, "a"), attestation(1, 2, "c")], "slots");
    same([image.tip?.header.height, image.signedGenesis?.genesis.name], [2, "one"], "tip and network");
  }),

  check("never lets two connections store conflicting votes", async ({ store, second }, { exclusive }) => {
    if (exclusive) return rejects(second(), "blocked", "a second store");
    const rivals = [store, await second()];
    const race = (name: string, rival: (typeof rivals)[number] | undefined): Promise<(SlotMessage | null)[]> =>
      Promise.all(
        Array.from({ length: RACES }, async (_, i) => {
          const response = await rival?.write({ slots: [attestation(1 + i, 0, `${name}/${i}`)] });
          return response?.slots[0] ?? null;
        }),
      );
    const [one, other] = await Promise.all([race("one", rivals[0]), race("other", rivals[1])]);
    same(one, other, "what the two were told");
    for (const message of one ?? []) holds(message !== null, "each slot has a winner");
    const durable = new Map((await store.boot()).slots.map((message) => [message.height, message]));
    same(
      one,
      Array.from({ length: RACES }, (_, i) => durable.get(1 + i)),
      "what the slots hold",
    );
    for (const rival of rivals) rival.close();
  }),

  check(
    "does not let a second connection write blocks that would fork the chain",
    async ({ store, second }, { exclusive }) => {
      if (exclusive) return rejects(second(), "blocked", "a second store");
      const late = await second();
      await store.write({ final: { blocks: [finalOf(sampleBlock(null, ["a"]))], tiles: [] } });
      const sibling = { blocks: [finalOf(sampleBlock(null, ["b"]))], tiles: [] };
      await rejects(late.write({ final: sibling }), "conflict", "a sibling of the tip");
      await store.write({ voteFloor: 2 });
      same((await late.write({ slots: [attestation(1, 0, "a")] })).slots, [null], "the floor another store raised");
      late.close();
    },
  ),

  check("rejects reads and writes with `lost` after it is closed", async ({ store }) => {
    store.close();
    await rejects(store.boot(), "lost", "boot");
    await rejects(store.write({ voteFloor: 1 }), "lost", "write");
    await rejects(store.block(1), "lost", "block");
  }),
];
