/** P22: ids of blocks that were skipped lie together in records, and one of these is damaged. */
import "fake-indexeddb/auto";
import { beforeEach, describe, expect, test } from "vitest";
import type { DurableStore } from "./durable";
import { numberKey } from "./keys";
import { createSeat, openSeat, seatName } from "./seats";
import { finalOf, sampleChain, sampleIdentity, samplePublicKey } from "./testing/samples";
import { flipBits } from "./testing/subjects";

const CHAIN = sampleChain(40, (i) => Array.from({ length: 8 }, (_, at) => `${i}/${at}`));
const FINAL = CHAIN.map(finalOf);
const IDS = CHAIN.flatMap(({ txIds }) => txIds);
const places = FINAL.flatMap(({ header, txIds }) =>
  txIds.map((_, i) => ({ height: header.height, index: header.logSize - txIds.length + i })),
);

let store: DurableStore;

beforeEach(async ({ task }) => {
  const database = seatName(sampleIdentity(task.id).roomCode, samplePublicKey(task.id));
  const shape = { runIds: 64, bucketIds: 32, levels: 3 };
  const first = await createSeat(sampleIdentity(task.id), samplePublicKey(task.id), { shape });
  const skipped = {
    filled: CHAIN.slice(0, 39).map(({ header }) => ({ height: header.height, count: 8 })),
    ids: IDS.slice(0, -8),
  };
  await first.write({ final: { skipped, blocks: FINAL.slice(39), tiles: [] } });
  await first.settled();
  first.close();
  await flipBits(database, "ids", numberKey(0));
  store = await openSeat(database, { shape });
});

describe("a damaged record of transaction IDs", () => {
  test("is repaired when its blocks are backfilled", async () => {
    await expect(store.find(IDS)).rejects.toMatchObject({ code: "failed" });
    await store.fill(FINAL.slice(20, 39), { from: 21, until: 40 });
    await store.fill(FINAL.slice(0, 20), { from: 1, until: 21 });
    expect([await store.missing(), await store.blocks(1, 99, 1e9)]).toEqual([null, FINAL]);
    expect(await store.find(IDS)).toEqual(places);
    expect(await store.log(0, IDS.length)).toEqual({
      filled: CHAIN.map(({ header }) => ({ height: header.height, count: 8 })),
      ids: IDS,
    });
  });

  test("fails the lookup of an ID until the block of that ID is restored", async () => {
    await store.restore(FINAL[0] as (typeof FINAL)[0]);
    expect(await store.find(IDS.slice(0, 8))).toEqual(places.slice(0, 8));
    await expect(store.find(IDS.slice(8, 9))).rejects.toMatchObject({ code: "failed" });
  });
});
