/** Each record of a store is damaged in turn, and the store answers as before. */
import "fake-indexeddb/auto";
import { openDB } from "idb";
import { expect, test } from "vitest";
import { fromHex } from "@/lib/base/bytes";
import { configOf } from "@/lib/protocol/chain/genesis";
import { txIdOf, txIdsOf } from "@/lib/protocol/chain/transaction";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { EMPTY_RANGE } from "@/lib/protocol/merkle/range";
import { appendToTiles, dirtyTiles, tileKey } from "@/lib/protocol/merkle/tiles";
import type { TableName } from "./engine";
import { numberOf } from "./keys";
import { createSeat, openSeat, seatName } from "./seats";
import {
  attestation,
  attestationCertificate,
  finalOf,
  lastOf,
  sampleBlock,
  sampleChain,
  sampleIdentity,
  samplePublicKey,
  sampleTx,
  signedGenesisOf,
} from "./testing/samples";
import { flipBits } from "./testing/subjects";

const SIGNED_GENESIS = signedGenesisOf("a table", 0);
const { networkId, validators } = configOf(SIGNED_GENESIS.genesis);
/** The log has two tiers of tiles. */
const COUNTS = [3, 0, 400, 0, 0, 2, 5];
const CHAIN = sampleChain(COUNTS.length, (i) => Array.from({ length: COUNTS[i] ?? 0 }, (_, at) => `${i}/${at}`)).map(
  (block, i) => {
    const body = block.body.map((tx, at) => ({ ...tx, namespace: 1_000 * i + at }));
    return finalOf({ ...block, body, txIds: txIdsOf(networkId, body) });
  },
);
const POOL = Array.from({ length: 3 }, (_, i) => sampleTx(`pending ${i}`)).map((tx) => ({
  id: txIdOf(networkId, tx),
  tx,
}));
const IDS = CHAIN.flatMap(({ txIds }) => txIds);
const TILES = dirtyTiles(0, IDS.length).map(({ tile }) => tile);
const OPTIONS = { shape: { runIds: 256, bucketIds: 256, levels: 2 } };

/** A seat with every kind of record. @param skipped so many blocks were skipped at first, and share a record of IDs */
async function fill(name: string, skipped: number, isBackfilled = true): Promise<string> {
  const store = await createSeat(sampleIdentity(name), samplePublicKey(name), OPTIONS);
  const leaves = IDS.map((id) => leafHash(fromHex(id)));
  const { tiles: bytes } = appendToTiles(EMPTY_RANGE, leaves, new Map());
  const tiles = TILES.map((tile) => ({ ...tile, bytes: bytes.get(tileKey(tile)) ?? new Uint8Array(0) }));
  const early = CHAIN.slice(0, skipped);
  const filled = early.map(({ header }) => ({ height: header.height, count: header.txCount }));
  const part = { filled: filled.filter(({ count }) => count > 0), ids: early.flatMap(({ txIds }) => txIds) };
  const next = CHAIN.length + 1;
  await store.write({ signedGenesis: SIGNED_GENESIS, promisedAttempt: 0, promisedNetwork: networkId, voteFloor: next });
  const final = { blocks: CHAIN.slice(skipped), tiles, set: { from: next, seats: validators } };
  await store.write({ final: skipped === 0 ? final : { ...final, skipped: part } });
  if (isBackfilled) await store.fill(early, { from: 1, until: skipped + 1 });
  await store.write({
    slots: [attestation(next, 0, "a")],
    certificates: [attestationCertificate(next, 0, "a")],
    candidates: [sampleBlock({ ...lastOf(CHAIN), body: [] }, ["a"])],
    pool: POOL,
  });
  await store.settled();
  store.close();
  return seatName(sampleIdentity(name).roomCode, samplePublicKey(name));
}

async function resultsOf(seat: string): Promise<unknown> {
  const store = await openSeat(seat, OPTIONS);
  const responses = {
    image: await store.boot(),
    tiles: await Promise.all(TILES.map(({ tier, column }) => store.tile(tier, column))),
    places: await store.find(IDS),
    log: await store.log(0, IDS.length),
    blocks: await store.blocks(1, CHAIN.length, Number.POSITIVE_INFINITY),
  };
  await store.settled();
  store.close();
  return JSON.stringify(responses);
}

async function recordsOf(seat: string, tables: readonly TableName[]): Promise<(readonly [TableName, string])[]> {
  const database = await openDB(seat);
  const keys = await Promise.all(tables.map((table) => database.getAllKeys(table)));
  database.close();
  return tables.flatMap((table, i) => (keys[i] ?? []).map((key) => [table, String(key)] as const));
}

test.each([0, 6])(
  "one flipped bit in stored transactions or their indexes changes no read result (%i blocks not yet backfilled)",
  async (skipped) => {
    const seat = await fill(`one bit ${skipped}`, skipped, false);
    const before = await resultsOf(seat);
    for (const [table, key] of await recordsOf(seat, ["ids", "tiles", "bodies", "pool", "runs", "buckets"])) {
      if (table === "bodies" && numberOf(key) > CHAIN.length) continue; // A vote rests on the body of a candidate.
      await flipBits(seat, table, key, 0b1000);
      expect(await resultsOf(seat), `${table}/${key}`).toBe(before);
    }
  },
);

test.each(["slots", "certificates", "candidates", "marks"] as const)(
  "P17: after one bit flips in the voting state (database table `%s`), the store reports that votes may be missing",
  async (table) => {
    const seat = await fill(`lost ${table}`, 0);
    const key = table === "marks" ? "floor" : (await recordsOf(seat, [table]))[0]?.[1];
    await flipBits(seat, table, key ?? "", 0b1000);
    const store = await openSeat(seat, OPTIONS);
    expect((await store.boot()).intact).toBe(false);
    store.close();
  },
);

test.each([0, 6])(
  "damaged records of transaction IDs and Merkle hashes are rebuilt (%i blocks backfilled)",
  async (skipped) => {
    const seat = await fill(`rebuilt ${skipped}`, skipped);
    const before = await resultsOf(seat);
    const records = await recordsOf(seat, ["ids", "tiles"]);
    for (const record of records) {
      await flipBits(seat, ...record);
      expect(await resultsOf(seat), record.join("/")).toBe(before);
    }
    for (const record of records) await flipBits(seat, ...record);
    expect(await resultsOf(seat), "all at once").toBe(before);
  },
);

test("if both a record of transaction IDs and its block body are damaged, reads fail instead of returning wrong data", async () => {
  const seat = await fill("both", 0);
  const [ids, body] = [await recordsOf(seat, ["ids"]), await recordsOf(seat, ["bodies"])];
  for (const record of [...ids.slice(0, 1), ...body.slice(0, 1)]) await flipBits(seat, ...record);
  await expect(resultsOf(seat)).rejects.toMatchObject({ code: "failed" });
});

test("a store reports that pending transactions were lost if its mempool records are damaged", async () => {
  const seat = await fill("pool", 0);
  for (const record of await recordsOf(seat, ["pool"])) await flipBits(seat, ...record);
  const store = await openSeat(seat, OPTIONS);
  expect(await store.boot()).toMatchObject({ intact: true, pool: [], isPoolDamaged: true });
  store.close();
});
