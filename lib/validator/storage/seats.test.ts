/** P17: seats in the browser's own database: birth, death, and what the browser may do in between. */
import "fake-indexeddb/auto";
import { forceCloseDatabase } from "fake-indexeddb";
import { deleteDB, openDB } from "idb";
import { afterEach, describe, expect, test, vi } from "vitest";
import { generateSigningKey, openSigningKey } from "@/lib/protocol/crypto/signer";
import { blockKey } from "./keys";
import { createSeat, deleteSeat, listSeats, openSeat, seatName } from "./seats";
import type { Identity, StorageError } from "./store";
import {
  attestation,
  attestationCertificate,
  finalOf,
  sampleBlock,
  sampleIdentity,
  samplePoolEntry,
  samplePublicKey,
} from "./testing/samples";
import { flipBits } from "./testing/subjects";

const identity = sampleIdentity("ada");
const publicKey = samplePublicKey("ada");
const name = seatName(identity.roomCode, publicKey);

afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  for (const { name: found } of await indexedDB.databases()) if (found !== undefined) await deleteDB(found);
});

describe("a validator's IndexedDB store", () => {
  test("is listed under its room code until it is deleted", async () => {
    const elsewhere: Identity = { ...identity, roomCode: "0THER000" };
    await createSeat(identity, publicKey);
    await createSeat(identity, samplePublicKey("ben"));
    await createSeat(elsewhere, publicKey);
    const names = async () => (await listSeats(identity.roomCode)).map((seat) => seat.name);
    expect((await names()).toSorted()).toEqual([name, seatName(identity.roomCode, samplePublicKey("ben"))].toSorted());
    await deleteSeat(name);
    expect(await names()).toEqual([seatName(identity.roomCode, samplePublicKey("ben"))]);
    expect((await listSeats("0THER000")).map(({ signingKey }) => signingKey)).toEqual([name.slice(-64)]);
  });

  test("cannot be created twice", async () => {
    const store = await createSeat(identity, publicKey);
    await store.write({ voteFloor: 3 });
    await expect(createSeat(identity, publicKey)).rejects.toMatchObject({ code: "conflict" });
    expect((await store.boot()).voteFloor).toBe(3);
  });

  test("reports its deletion as `blocked` while another tab keeps it open, and is deleted when that tab closes it", async () => {
    await createSeat(identity, publicKey);
    const stuck = await openDB(name);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const blocked = vi.spyOn(globalThis, "setTimeout");
    const deleted = deleteSeat(name).catch((error: StorageError) => error.code);
    await expect.poll(() => blocked).toHaveBeenCalled();
    vi.advanceTimersByTime(10_000);
    expect(await deleted).toBe("blocked");
    vi.useRealTimers();
    stuck.close();
    await expect(openSeat(name)).rejects.toMatchObject({ code: "lost" });
  });

  test("is deleted without an error if a busy tab closes its connection in time", async () => {
    await createSeat(identity, publicKey);
    const busy = await openDB(name);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const timers = vi.spyOn(globalThis, "setTimeout");
    const deleted = deleteSeat(name);
    await expect.poll(() => timers).toHaveBeenCalledWith(expect.any(Function), 2_000);
    busy.close();
    await deleted;
    expect(await listSeats(identity.roomCode)).toEqual([]);
  });

  test("that was never created fails to open with `lost`, and the attempt does not create it", async () => {
    await expect(openSeat(name)).rejects.toMatchObject({ code: "lost" });
    expect(await listSeats(identity.roomCode)).toEqual([]);
  });

  test("keeps its signing key as a WebCrypto key, which scripts cannot export", async () => {
    const key = await generateSigningKey(crypto.subtle);
    expect(key.stored.type).toBe("webcrypto");
    await createSeat({ ...identity, signingKey: key.stored }, key.publicKey);
    const image = await (await openSeat(seatName(identity.roomCode, key.publicKey))).boot();
    const opened = await openSigningKey(image.identity.signingKey, crypto.subtle);
    expect(opened.ok && opened.value.publicKey).toEqual(key.publicKey);
    expect(image.intact).toBe(true);
  });

  test("of a newer release fails to open with `newer`", async () => {
    (await createSeat(identity, publicKey)).close();
    (await openDB(name, 2)).close();
    await expect(openSeat(name)).rejects.toMatchObject({ code: "newer" });
  });
});

describe("in a validator's store, the loss", () => {
  const meddle = async (table: string, change: (tables: Awaited<ReturnType<typeof openDB>>) => Promise<unknown>) => {
    const connection = await openDB(name);
    await change(connection);
    connection.close();
    return [table, await openSeat(name)] as const;
  };

  test.each<readonly [string, (database: Awaited<ReturnType<typeof openDB>>) => Promise<unknown>]>([
    ["the marker that was written when the store was created", (database) => database.delete("seat", "born")],
    [
      "the original identity record",
      (database) => database.put("seat", { ...identity, purpose: "practice" }, "identity"),
    ],
    ["the minimum voting height", (database) => database.delete("marks", "floor")],
    ["the record of which draft genesis was last signed", (database) => database.delete("marks", "promised")],
  ])("of %s is detected at startup", async (what, change) => {
    await createSeat(identity, publicKey);
    const [, store] = await meddle(what, change);
    expect((await store.boot()).intact).toBe(false);
  });

  test("of the key makes opening fail with `lost`", async () => {
    await createSeat(identity, publicKey);
    await expect(meddle("seat", (database) => database.delete("seat", "identity"))).rejects.toMatchObject({
      code: "lost",
    });
  });

  test("of the minimum voting height blocks all votes until a new minimum is written", async () => {
    await createSeat(identity, publicKey);
    const [, store] = await meddle("marks", (database) => database.delete("marks", "floor"));
    await expect(store.write({ slots: [attestation(9, 0, "a")] })).rejects.toMatchObject({ code: "failed" });
    await store.write({ voteFloor: 4 });
    expect((await store.write({ slots: [attestation(4, 0, "a")] })).slots).toEqual([attestation(4, 0, "a")]);
    expect((await (await openSeat(name)).boot()).intact).toBe(true);
  });

  test("of the record of which draft genesis was last signed prevents signing any other draft", async () => {
    await createSeat(identity, publicKey);
    const [, store] = await meddle("marks", (database) => database.delete("marks", "promised"));
    expect((await store.boot()).promisedAttempt).toBeGreaterThan(2 ** 32);
  });

  const block = sampleBlock(null, ["a", "b"]);
  const voted = {
    slots: [attestation(1, 0, "a")],
    certificates: [attestationCertificate(1, 0, "a")],
    candidates: [block],
  };

  test.each(["certificates", "candidates", "bodies"])(
    "of a record that a vote depends on is detected at startup (database table `%s`)",
    async (table) => {
      await (await createSeat(identity, publicKey)).write(voted);
      const connection = await openDB(name);
      const [key] = (await connection.getAllKeys(table)) as string[];
      connection.close();
      await flipBits(name, table, key ?? "");
      const { intact, slots } = await (await openSeat(name)).boot();
      expect([intact, slots]).toEqual([false, voted.slots]);
    },
  );

  test("of a final block's body fails reads of that block, but does not count as lost votes", async () => {
    const store = await createSeat(identity, publicKey);
    await store.write({ pool: [samplePoolEntry("p")], final: { blocks: [finalOf(block)], tiles: [] } });
    const connection = await openDB(name);
    const [key] = (await connection.getAllKeys("bodies")) as string[];
    connection.close();
    expect(key?.startsWith(blockKey(1, block.blockId))).toBe(true);
    await flipBits(name, "bodies", key ?? "");
    await expect(store.block(1)).rejects.toMatchObject({ code: "failed" });
    expect((await store.boot()).intact).toBe(true);
  });
});

describe("a store in the browser", () => {
  test("fails with `lost` after another tab has deleted its database", async () => {
    const whys: string[] = [];
    const store = await createSeat(identity, publicKey, { onLost: (why) => whys.push(why) });
    await deleteSeat(name);
    expect(whys).toEqual(["another tab claimed the database"]);
    await expect(store.write({ voteFloor: 1 })).rejects.toMatchObject({ code: "lost" });
    await expect(store.boot()).rejects.toMatchObject({ code: "lost" });
    await expect(openSeat(name)).rejects.toMatchObject({ code: "lost" });
  });

  test("fails with `lost` after the browser has closed its connection", async () => {
    const opened = vi.spyOn(IDBFactory.prototype, "open");
    const whys: string[] = [];
    const store = await createSeat(identity, publicKey, { onLost: (why) => whys.push(why) });
    const request: unknown = opened.mock.results[0]?.value;
    forceCloseDatabase((request as { result: Parameters<typeof forceCloseDatabase>[0] }).result);
    await expect.poll(() => whys).not.toEqual([]);
    expect(whys).toEqual(["the browser closed the database"]);
    await expect(store.find([samplePoolEntry("a").id]).then(() => store.tile(0, 0))).rejects.toMatchObject({
      code: "lost",
    });
  });

  test("stores no part of a write that exceeds the quota, and still stores the writes that fit", async () => {
    const store = await createSeat(identity, publicKey);
    const refused = new WeakSet<IDBTransaction>();
    const { put } = IDBObjectStore.prototype;
    vi.spyOn(IDBObjectStore.prototype, "put").mockImplementation(function (this: IDBObjectStore, value, key) {
      if ((value as Uint8Array).length > 1_000) refused.add(this.transaction);
      return put.call(this, value, key);
    });
    const { commit } = IDBTransaction.prototype;
    vi.spyOn(IDBTransaction.prototype, "commit").mockImplementation(function (this: Aborting) {
      if (refused.has(this)) this._abort("QuotaExceededError");
      else commit.call(this);
    });
    const large = sampleBlock(null, ["a"], "", 5_000);
    const small = [attestation(1, 0, "a"), attestation(2, 0, "a")];
    const results = await Promise.allSettled([
      store.write({ voteFloor: 1 }),
      store.write({ slots: small.slice(0, 1) }),
      store.write({ slots: [attestation(1, 0, "b")], final: { blocks: [finalOf(large)], tiles: [] } }),
      store.write({ slots: small.slice(1) }),
    ]);
    expect(results.map((result) => (result.status === "rejected" ? result.reason.code : "written"))).toEqual([
      "written",
      "written",
      "quota",
      "written",
    ]);
    const { tip, slots } = await (await openSeat(name)).boot();
    expect([tip, slots]).toEqual([null, small]);
    vi.restoreAllMocks();
    await store.write({ final: { blocks: [finalOf(large)], tiles: [] } });
    expect(await store.block(1)).toEqual(finalOf(large));
  });

  test("asks IndexedDB for strict durability when it writes a vote", async () => {
    const store = await createSeat(identity, publicKey);
    const transactions = vi.spyOn(IDBDatabase.prototype, "transaction");
    await store.write({ slots: [attestation(1, 0, "a")] });
    const writes = transactions.mock.calls.filter(([, mode]) => mode === "readwrite");
    expect(writes.map(([, , options]) => options)).toEqual([{ durability: "strict" }]);
  });
});

/** What fake-indexeddb does inside when a transaction fails. */
type Aborting = IDBTransaction & { _abort(name: string): void };
