/** P17: a seat whose newest votes are in a journal, and what may happen to either without the other. */
import "fake-indexeddb/auto";
import { deleteDB, openDB } from "idb";
import { afterEach, beforeEach, describe, expect, type MockInstance, test, vi } from "vitest";
import { slotOf } from "@/lib/protocol/chain/votes";
import type { DurableStore } from "@/lib/validator/storage/durable";
import { slotKey } from "@/lib/validator/storage/keys";
import { createSeat, openSeat, seatName } from "@/lib/validator/storage/seats";
import { createMemoryFiles } from "@/lib/validator/storage/testing/files";
import {
  attestation,
  finalOf,
  sampleBlock,
  sampleIdentity,
  samplePoolEntry,
  samplePublicKey,
} from "@/lib/validator/storage/testing/samples";
import { flipBits } from "@/lib/validator/storage/testing/subjects";
import type { JournalFiles } from "./journal";

const identity = sampleIdentity("ada");
const publicKey = samplePublicKey("ada");
const name = seatName(identity.roomCode, publicKey);
const first = sampleBlock(null, ["a"]);
const second = sampleBlock(first, ["b"]);

let openFiles: (seat: string) => Promise<JournalFiles>;
const open = (): Promise<DurableStore> => openSeat(name, { openFiles });
/** As a browser does that has no such files. */
const openWithout = (): Promise<DurableStore> => openSeat(name, { openFiles: async () => null });

beforeEach(async () => {
  // A real timer would move the journal's changes to the database in the middle of a slow test.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  openFiles = createMemoryFiles();
  (await createSeat(identity, publicKey)).close();
});

afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  await deleteDB(name);
});

describe("a validator's store with a write-ahead journal", () => {
  test("recovers votes, blocks and submissions after a crash, even if none had reached the database", async () => {
    const transactions = vi.spyOn(IDBDatabase.prototype, "transaction");
    const store = await open();
    const entry = samplePoolEntry("p");
    await store.write({ slots: [attestation(1, 0, "a")], candidates: [first], pool: [entry] });
    // The first one had the database say that there is a journal.
    transactions.mockClear();
    await store.write({ final: { blocks: [finalOf(first)], tiles: [] }, voteFloor: 2 });
    await store.write({ slots: [attestation(2, 0, "b")] });
    expect(writesIn(transactions)).toEqual([]);
    expect(await store.block(1)).toEqual(finalOf(first));
    store.close();
    const image = await (await open()).boot();
    expect(image).toMatchObject({ intact: true, voteFloor: 2, slots: [attestation(2, 0, "b")], pool: [entry] });
    expect(image.tip?.blockId).toBe(first.blockId);
  });

  test("flushes its writes to the database, which is complete without the journal once the store is idle", async () => {
    const store = await open();
    await store.write({ slots: [attestation(1, 0, "a"), attestation(2, 0, "a")] });
    await store.write({ final: { blocks: [finalOf(first)], tiles: [] }, voteFloor: 2 });
    const puts = vi.spyOn(IDBObjectStore.prototype, "put");
    // Each look takes the time along.
    const looks = { interval: 500, timeout: 20_000 };
    await vi.waitFor(async () => expect(await marks()).toContain("journal"), looks);
    expect(await marks()).toContain("forgot");
    await vi.waitFor(async () => expect(await marks()).not.toContain("forgot"), looks);
    const keys = puts.mock.calls.flatMap(([, key], i) =>
      (puts.mock.contexts[i] as IDBObjectStore).name === "slots" ? key : [],
    );
    expect(keys).toEqual([slotKey(attestationSlot(2))]);
    vi.useRealTimers();
    store.close();
    const image = await (await openWithout()).boot();
    expect(image).toMatchObject({ intact: true, voteFloor: 2, slots: [attestation(2, 0, "a")] });
    expect(image.tip?.blockId).toBe(first.blockId);
  });

  test("reports a full disk when the database is out of space, and accepts writes again once there is space", async () => {
    const store = await open();
    await store.write({ pool: [samplePoolEntry("p")] });
    const { commit } = IDBTransaction.prototype;
    const onAbort = vi.fn();
    const refused = vi.spyOn(IDBTransaction.prototype, "commit").mockImplementation(function (this: Aborting) {
      this.addEventListener("abort", onAbort);
      this._abort("QuotaExceededError");
    });
    vi.advanceTimersByTime(2_000);
    await expect.poll(() => onAbort).toHaveBeenCalled();
    vi.useRealTimers();
    await expect(store.write({ pool: [samplePoolEntry("q")] })).rejects.toMatchObject({ code: "quota" });
    refused.mockImplementation(commit);
    // The first question does not look for room.
    await store.usage();
    await store.usage();
    await store.write({ pool: [samplePoolEntry("r")] });
    store.close();
    const { pool } = await (await open()).boot();
    expect(pool).toEqual([samplePoolEntry("p"), samplePoolEntry("r")]);
  });

  test("reports that votes may be missing after the journal is lost, until the validator has recovered", async () => {
    const store = await open();
    await store.write({ slots: [attestation(1, 0, "a")] });
    store.close();
    openFiles = createMemoryFiles();
    const again = await open();
    expect(await again.boot()).toMatchObject({ intact: false, slots: [] });
    again.close();
    const later = await open();
    expect((await later.boot()).intact).toBe(false);
    await later.write({ voteFloor: 4, forgot: false });
    later.close();
    expect(await (await open()).boot()).toMatchObject({ intact: true, voteFloor: 4 });
  });

  test("reports possibly missing votes if opened without the journal, and finds the votes once the journal is back", async () => {
    const store = await open();
    await store.write({ slots: [attestation(1, 0, "a")] });
    store.close();
    const without = await openWithout();
    expect((await without.boot()).intact).toBe(false);
    without.close();
    expect(await (await open()).boot()).toMatchObject({ intact: true, slots: [attestation(1, 0, "a")] });
  });

  test("keeps the writes that it made while the journal was unavailable, and recovers the journal's submissions later", async () => {
    const entry = samplePoolEntry("p");
    const store = await open();
    await store.write({ slots: [attestation(1, 0, "a")], pool: [entry] });
    store.close();
    const without = await openWithout();
    await without.write({ voteFloor: 4, forgot: false });
    await without.write({ final: { blocks: [finalOf(first), finalOf(second)], tiles: [] } });
    without.close();
    const again = await open();
    const image = await again.boot();
    expect(image).toMatchObject({ intact: true, voteFloor: 4, slots: [], pool: [entry] });
    expect(image.tip?.blockId).toBe(second.blockId);
    expect((await again.write({ slots: [attestation(4, 0, "a")] })).slots).toEqual([attestation(4, 0, "a")]);
  });

  test("still opens if the database's record of the journal is damaged, and reports whether votes may be missing", async () => {
    const store = await open();
    await store.write({ slots: [attestation(1, 0, "a")] });
    store.close();
    await flipBits(name, "marks", "journal");
    const again = await open();
    expect((await again.boot()).intact).toBe(false);
    await again.write({ voteFloor: 4, forgot: false });
    again.close();
    (await openWithout()).close();
    const later = await open();
    expect(await later.boot()).toMatchObject({ intact: true, voteFloor: 4 });
    later.close();
    const database = await openDB(name);
    await database.delete("marks", "forgot");
    database.close();
    await flipBits(name, "marks", "journal");
    const last = await open();
    expect((await last.write({ slots: [attestation(4, 0, "a")] })).slots).toEqual([attestation(4, 0, "a")]);
  });

  test("fails with `conflict` after another connection has written to its database", async () => {
    const store = await open();
    const without = await openWithout();
    await without.write({ final: { blocks: [finalOf(first)], tiles: [] }, voteFloor: 2 });
    await expect(store.write({ slots: [attestation(1, 0, "a")] })).rejects.toMatchObject({ code: "conflict" });
    without.close();
  });
});

/** What fake-indexeddb does inside when a transaction fails. */
type Aborting = IDBTransaction & { _abort(name: string): void };

const writesIn = ({ mock }: MockInstance<IDBDatabase["transaction"]>) =>
  mock.results.filter((_, i) => mock.calls[i]?.[1] === "readwrite");

async function marks(): Promise<readonly unknown[]> {
  const database = await openDB(name);
  const keys = await database.getAllKeys("marks");
  database.close();
  return keys;
}

const attestationSlot = (height: number) => slotOf(attestation(height, 0, "a"));
