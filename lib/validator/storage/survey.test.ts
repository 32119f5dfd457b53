import "fake-indexeddb/auto";
import { deleteDB } from "idb";
import { afterEach, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { fromHex } from "@/lib/base/bytes";
import type { PublicKey, SetHash } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { changeTransaction, NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { setKey } from "./keys";
import { connect } from "./seatDatabase";
import { createSeat, openSeat, readSeatName, seatName } from "./seats";
import { surveySeat } from "./survey";
import { createMemoryFile } from "./testing/files";
import { finalOf, sampleBlock, sampleIdentity, samplePoolEntry, sampleTxId, signedGenesisOf } from "./testing/samples";

const signedGenesis = signedGenesisOf("Demo", 0);
const ADA = present(signedGenesis.genesis.validators[0], "a validator");
const EVE = { ...ADA, name: "eve", signingKey: "ee".repeat(32) as PublicKey };
const START = { signedGenesis };
const final = { blocks: [finalOf(sampleBlock(null, []))], tiles: [] };
const SEATS_EVE = { final: { ...final, set: { from: 2, seats: [EVE] } } };
const params = unboundedParams({ ...PRESETS.live, dedupWindow: 65_536, readers: [EVE.signingKey] });
const LISTS_EVE = { final: { ...final, set: { from: 2, seats: [ADA], params } } };
const tx = changeTransaction({
  change: { type: "add", before: "00".repeat(32) as SetHash, until: 9, seat: 2, newcomer: EVE },
  consent: NO_CONSENT,
  approvals: [],
});
const ASKS = { pool: [{ id: sampleTxId(tx), tx }] };

afterEach(async () => {
  for (const { name = "" } of await indexedDB.databases()) await deleteDB(name);
});

/** Writes the batches and closes the store at once, as a closing tab does. */
async function stored(key: PublicKey, batches: readonly WriteBatch[], hasJournal: boolean) {
  const identity = sampleIdentity("any");
  const seat = present(readSeatName(seatName(identity.roomCode, fromHex(key))), "a seat");
  const files = [createMemoryFile(), createMemoryFile()] as const;
  (await createSeat(identity, fromHex(key))).close();
  const store = await openSeat(seat.name, { openFiles: async () => (hasJournal ? files : null) });
  for (const batch of batches) await store.write(batch);
  store.close();
  return { seat, journal: async () => files.map(({ durable }) => durable) };
}

test.each<[string, string, PublicKey, readonly WriteBatch[]]>([
  ["a key that has acknowledged no genesis", "lobby", EVE.signingKey, []],
  ["a founder whose tab closed before the start", "seat", ADA.signingKey, [{ promisedAttempt: 0 }]],
  ["a validator of the genesis", "seat", ADA.signingKey, [START]],
  ["a former validator", "seat", ADA.signingKey, [START, SEATS_EVE]],
  ["a newcomer", "seat", EVE.signingKey, [START, SEATS_EVE]],
  ["a newcomer whose change is not final yet", "seat", EVE.signingKey, [START, ASKS]],
  ["a listed reader", "access", EVE.signingKey, [START, LISTS_EVE]],
  ["a watcher", "nothing", EVE.signingKey, [START]],
  ["a watcher with a payment", "nothing", EVE.signingKey, [START, { pool: [samplePoolEntry("pay")] }]],
])("%s holds: %s", async (_, holds, key, batches) => {
  for (const hasJournal of [true, false]) {
    const { seat, journal } = await stored(key, batches, hasJournal);
    expect((await surveySeat(seat, journal))?.holds, `with a journal: ${hasJournal}`).toBe(holds);
    await deleteDB(seat.name);
  }
});

test("a store with a damaged validator set may hold a seat, and still names its table", async () => {
  const { seat, journal } = await stored(EVE.signingKey, [START], false);
  const { database } = await connect(seat.name, {}, () => undefined);
  await database.put("marks", new Uint8Array(9), setKey(2));
  database.close();
  expect(await surveySeat(seat, journal)).toMatchObject({ holds: "seat", table: { name: "Demo" } });
});
