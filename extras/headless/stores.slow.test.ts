/** Which store a process opens when one in its folder is locked, damaged, or left behind. */
import { readdirSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { testFolder } from "@/lib/base/files/testing/folders";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { StorageWarning, StoreRequest } from "@/lib/validator/port/port";
import type { WriteBatch } from "@/lib/validator/records/writes";
import {
  finalOf,
  sampleBlock,
  sampleIdentity,
  samplePoolEntry,
  samplePublicKey,
  signedGenesisOf,
} from "@/lib/validator/storage/testing/samples";
import { type Opened, openIdentity } from "@/lib/validator/worker/identity";
import { openFolder, type SeatFolder } from "./folder";
import { createSqliteSeat, openSqliteSeat } from "./seats/sqliteSeat";

const { roomCode } = sampleIdentity("any");
const WATCH: StoreRequest = { type: "watch", why: "asked" };
const JOIN: StoreRequest = { type: "join", lobbyOpen: true };
const signedGenesis = signedGenesisOf("a table", 0);

let path: string;
let folder: SeatFolder;
let warnings: (StorageWarning["code"] | null)[];
beforeEach(async () => {
  path = testFolder();
  folder = await openFolder(path);
  warnings = [];
});
afterEach(() => folder.release());

/** Resolves to the file of a closed observer's store. */
async function leaveStore(name: string, batch: WriteBatch): Promise<string> {
  const file = `${folder.seats.nameOf(roomCode, samplePublicKey(name))}.db`;
  const store = await createSqliteSeat(file, { ...sampleIdentity(name), purpose: "observer" });
  await store.write(batch);
  store.close();
  await store.closed();
  return file;
}

/** Resolves to the store that is chosen, closed again. */
async function open(storeRequest: StoreRequest, pause = async (): Promise<void> => undefined): Promise<Opened> {
  const warn = (warning: StorageWarning | null): void => void warnings.push(warning?.code ?? null);
  const opened = await openIdentity(roomCode, storeRequest, {
    seats: folder.seats,
    subtle: undefined,
    nowMs: () => 0,
    warn,
    pause,
  });
  opened.store.close();
  return opened;
}

const stores = (): number => readdirSync(path).filter((name) => name.endsWith(".db")).length;

test("a node whose store is locked warns and waits until the lock is released", async () => {
  const pool = [samplePoolEntry("accepted")];
  const holder = await openSqliteSeat(await leaveStore("first", { signedGenesis, pool }));
  const { image } = await open(WATCH, async () => {
    if (warnings.length === 2) holder.close();
    await holder.closed();
  });
  expect([image.pool, warnings, stores()]).toEqual([pool, ["store-busy", "store-busy", null], 1]);
});

test.each([
  ["not a database", "these are no pages of SQLite".repeat(200)],
  ["empty", ""],
])("a node refuses to create a new store if its existing store file is %s", async (_, content) => {
  const file = await leaveStore("first", { signedGenesis });
  writeFileSync(file, content);
  for (const wish of [WATCH, JOIN, { type: "standIn" } as const])
    await expect(open(wish)).rejects.toThrow(`${file.replace(/\.db$/, "")} cannot be opened`);
  expect(stores()).toBe(1);
});

test("a node with one damaged and one intact store opens the intact store, and warns about the other", async () => {
  writeFileSync(await leaveStore("first", { signedGenesis }), "");
  await leaveStore("second", { signedGenesis });
  expect([(await open(WATCH)).image.signedGenesis, warnings]).toEqual([signedGenesis, ["store-unreadable"]]);
});

test("a node takes over pending transactions from abandoned stores in its folder, but only from those of the same network", async () => {
  const [final, one, two] = [samplePoolEntry("final"), samplePoolEntry("one"), samplePoolEntry("two")];
  await leaveStore("own", {
    signedGenesis,
    pool: [one],
    final: { blocks: [finalOf(sampleBlock(null, ["final"]))], tiles: [] },
  });
  await leaveStore("left", { signedGenesis, pool: [final, one, two] });
  await leaveStore("foreign", {
    signedGenesis: signedGenesisOf("another table", 0),
    pool: [samplePoolEntry("foreign")],
  });
  const signingKey = toHex(samplePublicKey("own")) as PublicKey;
  expect((await open({ type: "return", signingKey })).image.pool).toEqual([one, two]);
});

test("a non-validator node that finds several of its earlier stores loads the pending transactions from all of them", async () => {
  const pools = ["a", "b", "c"].map((name) => [samplePoolEntry(name)]);
  for (const [i, pool] of pools.entries()) await leaveStore(`store ${i}`, { signedGenesis, pool });
  await leaveStore("never started", {});
  expect(new Set((await open(WATCH)).image.pool)).toEqual(new Set(pools.flat()));
});
