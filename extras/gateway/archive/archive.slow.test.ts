/** What is written is what is read, after opening again too; and one height has one block. */
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { fromHex } from "@/lib/base/bytes";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import type { NetworkId, TxId } from "@/lib/protocol/chain/ids";
import { type GrowingChain, growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { planInclusion } from "@/lib/protocol/merkle/proof";
import { verifyInclusion } from "@/lib/protocol/merkle/verify";
import { prove } from "@/lib/validator/runtime/proofs";
import { type Archive, Contradiction, openArchive, type TableArchive } from "./archive";

/** The same in a Postgres database, for those who have one at hand: by default in a file. */
const POSTGRES = process.env.ROUNDTABLE_POSTGRES;
/** Enough for the log to fill a tile. */
const COUNTS = [0, 3, 300, 1, 0, 7];

let chain: GrowingChain;
let blocks: readonly Awaited<ReturnType<GrowingChain["add"]>>[];
beforeAll(async () => {
  chain = await growingChain();
  const made = [];
  for (const [i, count] of COUNTS.entries())
    made.push(await chain.add(Array.from({ length: count }, (_, k) => txOf(`${i}/${k}`, k % 3))));
  blocks = made;
});

const folder = suiteFolder();
let archive: Archive;
/** With all blocks of the chain so far. */
const filled = async (): Promise<TableArchive> => {
  const table = await archive.open(chain.signedGenesis);
  for (const block of blocks.slice(table.tip.height)) await table.append(block);
  return table;
};
beforeEach(async () => {
  archive = await openArchive(folder, POSTGRES);
});
afterEach(() => archive.close());

test("the archive returns any range of blocks exactly as written, even after a restart", async () => {
  const before = await archive.open(chain.signedGenesis);
  for (const block of blocks.slice(0, 3)) await before.append(block);
  await archive.close();
  archive = await openArchive(folder, POSTGRES);
  const { roomCode } = chain.table.genesis;
  expect(await archive.records({ networkId: "00".repeat(32) as NetworkId })).toEqual([]);
  expect(await archive.records({ room: roomCode })).toEqual([chain.signedGenesis]);
  const table = await archive.open(chain.signedGenesis);
  expect(table.tip).toEqual({ height: 3, logSize: 303 });
  for (const block of blocks.slice(3)) await table.append(block);
  const want = blocks.map(({ header, blockId, certificate, txIds, body }) => ({
    header,
    blockId,
    certificate,
    txIds,
    body,
  }));
  expect(await table.blocks(1, 256, true)).toEqual(want);
  expect(await table.blocks(3, 2, false)).toEqual(want.slice(2, 4).map((block) => ({ ...block, body: null })));
  expect(await table.blocks(7, 256, true)).toEqual([]);
  expect((await table.heads(6, 1))[0]?.blockId).toBe(want[5]?.blockId);
});

test("every archived transaction is found by its ID, with a Merkle proof that verifies against the last block", async () => {
  const { header } = blocks.at(-1) as (typeof blocks)[number];
  const table = await filled();
  for (const [index, id] of blocks.flatMap(({ txIds }) => txIds).entries()) {
    const place = await table.find(id);
    expect(place?.index).toBe(index);
    const path = await prove(table, planInclusion(index, header.logSize));
    const leaf = leafHash(fromHex(id));
    expect(path.ok && verifyInclusion(leaf, index, header.logSize, path.value, fromHex(header.logRoot)).ok).toBe(true);
  }
  expect(await table.find("00".repeat(32) as TxId)).toBe(null);
});

test("every archived transaction is read alone at its place", async () => {
  const table = await filled();
  for (const { header, body } of blocks) {
    const places = body.map((_, at) => ({ height: header.height, index: header.logSize - header.txCount + at }));
    expect(await Promise.all(places.map(table.transactionAt))).toEqual(body);
  }
});

test("a lookup works with more transaction IDs than one SQL statement can have parameters", async () => {
  const archived = blocks.flatMap(({ txIds }) => txIds);
  const absent = Array.from({ length: 33_000 }, (_, i) => i.toString(16).padStart(64, "0") as TxId);
  const table = await filled();
  await table.flush();
  expect(await table.among([...archived.slice(0, 5), ...absent, ...archived.slice(5)])).toEqual(new Set(archived));
});

test("a second gateway on the same database may append an identical block again, but a conflicting block is refused", async () => {
  const second = await openArchive(folder, POSTGRES);
  const [here, there] = [await filled(), await second.open(chain.signedGenesis)];
  const next = await chain.add([txOf("next")]);
  await here.append(next);
  await there.append(next);
  expect(there.tip).toEqual(here.tip);
  const one = await chain.add([txOf("one")]);
  await here.append(one);
  const other = { ...one, blockId: blocks[0]?.blockId ?? one.blockId };
  await expect(there.append(other)).rejects.toThrow(Contradiction);
  await expect(there.append({ ...one, txIds: next.txIds })).rejects.toThrow(/log root/);
  expect(there.tip.height).toBe(next.header.height);
  await second.close();
});
