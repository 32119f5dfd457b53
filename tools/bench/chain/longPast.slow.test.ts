import { afterEach, expect, test } from "vitest";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNetwork,
  finalHeight,
  type TestHost,
  type TestNetwork,
} from "@/lib/validator/runtime/testing/testNetwork";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import type { Store } from "@/lib/validator/storage/store";
import { copyTables, type MemoryTables } from "@/lib/validator/storage/tables";
import { createChainWriter } from "./signedChain";

const HEIGHT = 2_400;

let network: TestNetwork;
let whole: MemoryTables;

/**
 * Four validators at height 2,400. Dan has been offline since the first block and Ada has left, so no block can be
 * finalized without Dan.
 */
async function meetAgain(wrap?: (store: Store) => Store, danAt = 0): Promise<readonly [TestHost, TestHost, TestHost]> {
  network = await createTestNetwork(4);
  const [ada, ...others] = network.hosts as [TestHost, TestHost, TestHost, TestHost];
  for (const { runner } of network.hosts) runner.stop();
  const keys = network.hosts.map((host) => host.keys.signing);
  const shape = { txBytes: 20, certifiedEvery: 16, atOnce: 80 };
  whole = copyTables(ada.tables);
  const writer = createChainWriter({ ...network, keys, vrfSecrets: [] }, shape);
  if (danAt > 0) {
    await writer.growTo(createMemoryStore(whole), danAt);
    others[2].tables = copyTables(whole);
  }
  await writer.growTo(createMemoryStore(whole), HEIGHT);
  for (const host of others.slice(0, 2)) host.tables = danAt > 0 ? withoutPast(whole) : copyTables(whole);
  for (const { seat } of others) network.restart(seat, seat === 1 ? wrap : undefined);
  ada.runner.stop();
  return others;
}

/** Returns the tables as they would be after syncing an outline of all but the newest blocks. */
function withoutPast(tables: MemoryTables): MemoryTables {
  const missing = { from: 1, until: HEIGHT - 256 };
  const blocks = tables.blocks.map((block) => block);
  for (let height = missing.from; height < missing.until; height++) delete blocks[height - 1];
  return { ...copyTables(tables), blocks, missing };
}

const idsOf = ({ blocks }: MemoryTables) => blocks.slice(0, HEIGHT).map((block) => block?.blockId);

afterEach(() => network.stop());

test("P22: a validator that returns 2,400 blocks behind skips ahead, votes again, and backfills every block", async () => {
  const [, , dan] = await meetAgain();
  expect([finalHeight(dan), dan.tables.missing]).toEqual([0, null]);
  await network.until(() => dan.tables.missing !== null);
  await network.until(() => finalHeight(dan) > HEIGHT + 2);
  expect((await dan.runner.submit(txOf("dan was here"))).ok).toBe(true);
  await network.until(() => dan.tables.ids.length > whole.ids.length);
  expect(await dan.runner.whole.block(77)).toMatchObject({ blockId: whole.blocks[76]?.blockId });
  await network.until(() => dan.tables.missing === null);
  expect(idsOf(dan.tables)).toEqual(idsOf(whole));
  expect(network.hosts.flatMap(({ stops, blamed }) => [...stops, ...blamed])).toEqual([]);
});

test("P22: a syncing validator detects a peer that lies about old transaction IDs, and completes its backfill across restarts", {
  tags: "long",
}, async () => {
  /** Reports a wrong ID for the last transaction of an outline. */
  const liar = (store: Store): Store => ({
    ...store,
    async log(from, until) {
      const part = await store.log(from, until);
      return { ...part, ids: [...part.ids.slice(0, -1), ...part.ids.slice(0, 1)] };
    },
  });
  const [, , dan] = await meetAgain(liar);
  network.cut(2, 3);
  await network.until(() => dan.blamed.length > 0);
  expect([dan.blamed[0]?.code, dan.tables.ids]).toEqual(["duplicate-transaction", []]);
  network.link(2, 3);
  await network.until(() => dan.tables.missing !== null);
  expect(dan.tables.missing).toEqual({ from: 1, until: 2_144 });
  network.restart(3);
  await network.until(() => finalHeight(dan) > HEIGHT);
  network.restart(3);
  await network.until(() => dan.tables.missing === null);
  expect(idsOf(dan.tables)).toEqual(idsOf(whole));
  expect(dan.tables.ids.slice(0, whole.ids.length)).toEqual(whole.ids);
  expect(network.hosts.flatMap(({ stops }) => stops)).toEqual([]);
});

test("P22: a table continues even if no peer has the old blocks that a returning validator has missed", async () => {
  const [ben, , dan] = await meetAgain(undefined, 1_000);
  expect([finalHeight(dan), ben.tables.blocks[1_000]]).toEqual([1_000, undefined]);
  await network.until(() => finalHeight(dan) > HEIGHT);
  expect(dan.tables.ids.slice(0, whole.ids.length)).toEqual(whole.ids);
  expect(network.hosts.flatMap(({ stops, blamed }) => [...stops, ...blamed])).toEqual([]);
});
