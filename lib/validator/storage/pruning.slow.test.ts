/** P22: what pruning leaves in the database. The contract (contract/pruned.ts) checks what a pruned store answers. */
import "fake-indexeddb/auto";
import { openDB } from "idb";
import { beforeEach, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { LogRoot } from "@/lib/protocol/chain/ids";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { leafHashOf } from "@/lib/protocol/merkle/hasher";
import { EMPTY_RANGE, rootOf } from "@/lib/protocol/merkle/range";
import { appendToTiles } from "@/lib/protocol/merkle/tiles";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { DurableStore } from "./durable";
import { TABLES } from "./engine";
import { numberKey, tileRecordKey } from "./keys";
import { createSeat, openSeat, seatName } from "./seats";
import { genesisWithWindow, pruned, setAfter, unboundedBlock } from "./testing/prunedSamples";
import { lastOf, sampleIdentity, samplePoolEntry, samplePublicKey } from "./testing/samples";
import { flipBits } from "./testing/subjects";

const options = { shape: { runIds: 8, bucketIds: 4, levels: 5 } };

let database: string;
let store: DurableStore;
let chain: FinalBlock[];

beforeEach(async ({ task }) => {
  const identity = sampleIdentity(task.id);
  database = seatName(identity.roomCode, samplePublicKey(task.id));
  store = await createSeat(identity, samplePublicKey(task.id), options);
  chain = [];
  await store.write({ signedGenesis: genesisWithWindow(8) });
});

/** Appends blocks of `txs` transactions each. */
async function decide(count: number, txs: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const names = Array.from({ length: txs }, (_, j) => `${chain.length}/${j}`);
    chain.push(unboundedBlock(chain.at(-1), names));
  }
  await store.write({ final: { blocks: chain.slice(-count), tiles: [] } });
}

async function countRecords(): Promise<Record<string, number>> {
  const connection = await openDB(database);
  const counts = await Promise.all(TABLES.map(async (table) => [table, await connection.count(table)] as const));
  connection.close();
  return Object.fromEntries(counts);
}

test("with pruning, the number of records in each database table stays constant as the chain grows", async () => {
  const counts = [];
  for (let age = 1; age <= 10; age++) {
    for (let part = 0; part < 4; part++) {
      await decide(2, 16);
      await store.write({ pruneBefore: chain.length - 7 });
      await pruned(store);
    }
    counts.push(await countRecords());
  }
  expect(counts[1]).toMatchObject({ blocks: 8, ids: 8, buckets: 32 });
  expect(counts[9]).toEqual(counts[1]);
});

test("a store that is closed in the middle of pruning reopens consistent, and a new request finishes the pruning", async () => {
  await decide(400, 1);
  await store.write({ pruneBefore: 391 });
  const { height } = await store.kept();
  store.close();
  store = await openSeat(database, options);
  const { kept } = await store.boot();
  expect([height > 1, kept.height < 391]).toEqual([true, true]);
  const rest = chain.slice(kept.height - 1);
  expect([await store.block(kept.height - 1), await store.blocks(kept.height, 400, 1e9)]).toEqual([null, rest]);
  expect(await store.find(rest.flatMap(({ txIds }) => txIds))).not.toContain(null);
  await store.write({ pruneBefore: 391 });
  await pruned(store);
  expect([await store.kept(), (await countRecords()).blocks]).toEqual([{ height: 391, logIndex: 390 }, 10]);
});

test("a damaged record of the first unpruned height is rebuilt", async () => {
  await decide(1, 2);
  const change = unboundedBlock(lastOf(chain), ["change"]);
  chain.push(change);
  await store.write({ final: { blocks: [change], tiles: [], set: setAfter(change) } });
  await decide(10, 2);
  await store.write({ pruneBefore: 7 });
  await pruned(store);
  const kept = await store.kept();
  await flipBits(database, "marks", "kept");
  expect([kept, (await (await openSeat(database, options)).boot()).kept]).toEqual([{ height: 7, logIndex: 11 }, kept]);
});

test("one flipped bit in the Merkle hashes of pruned transactions is corrected, and heavier damage is reported", async () => {
  const names = Array.from({ length: 5 * 256 }, (_, i) => `${i}`);
  const first = unboundedBlock(undefined, names);
  const { range, tiles } = appendToTiles(EMPTY_RANGE, first.txIds.map(leafHashOf), new Map());
  const bytes = present(tiles.get("1/0"), "the tile above the five full ones");
  const empty = unboundedBlock(first, []);
  const anchor = { ...empty, header: { ...empty.header, logRoot: toHex(rootOf(range)) as LogRoot } };
  await store.write({ final: { anchor: true, blocks: [anchor], tiles: [{ tier: 1, column: 0, bytes }] } });
  await flipBits(database, "tiles", tileRecordKey(1, 0), 0b1);
  expect(await store.tile(1, 0)).toEqual(bytes);
  await flipBits(database, "tiles", tileRecordKey(1, 0));
  await expect(store.tile(1, 0)).rejects.toMatchObject({ code: "failed" });
});

test("P19: a mempool record with a flipped bit keeps its other transactions when one of them becomes final", async () => {
  const networkId = networkIdOf(genesisWithWindow(8).genesis);
  const pool = ["final", "pending"].map(samplePoolEntry).map(({ tx }) => ({ id: txIdOf(networkId, tx), tx }));
  await store.write({ pool });
  const connection = await openDB(database);
  const [key] = await connection.getAllKeys("pool");
  connection.close();
  await flipBits(database, "pool", String(key), 0b1);
  const block = { ...unboundedBlock(undefined, ["final"]), txIds: pool.slice(0, 1).map(({ id }) => id) };
  await store.write({ final: { blocks: [block], tiles: [] } });
  expect((await (await openSeat(database, options)).boot()).pool).toEqual(pool.slice(1));
});

test("a damaged block does not stop pruning", async () => {
  await decide(10, 2);
  await flipBits(database, "blocks", numberKey(3));
  await store.write({ pruneBefore: 7 });
  await pruned(store);
  expect(await store.blocks(7, 1, 1e9)).toEqual([present(chain[6], "block 7")]);
  expect((await countRecords()).blocks).toBe(4);
});
