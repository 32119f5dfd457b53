/** Seats in a browser's databases, where it stores protected keys and where it does not. */
import "fake-indexeddb/auto";
import { afterEach, describe, expect, test, vi } from "vitest";
import { deleteSeat, listSeats } from "@/lib/validator/storage/seats";
import { browserSeats } from "./browserSeats";
import { type IdentityPlatform, openIdentity, publicKeysOf } from "./identity";
import { removeLeftovers } from "./leftovers";

const ROOM = "R00MC0DE";

const platform: IdentityPlatform = {
  // There is no other tab to hold a lock.
  seats: { ...browserSeats(undefined, crypto.subtle), hold: async () => () => undefined },
  subtle: crypto.subtle,
  nowMs: () => 0,
  warn: () => undefined,
  pause: async () => undefined,
};

afterEach(async () => {
  vi.restoreAllMocks();
  for (const { name } of await listSeats()) await deleteSeat(name);
});

/** As Safari does in a private window: a key can be made and used, but not written down. */
function refuseKeys(): void {
  const put = IDBObjectStore.prototype.put;
  vi.spyOn(IDBObjectStore.prototype, "put").mockImplementation(function (this: IDBObjectStore, value, key) {
    if (value.signingKey?.privateKey instanceof CryptoKey)
      throw new DOMException("The object can not be cloned.", "DataCloneError");
    return put.call(this, value, key);
  });
}

describe("a tab's signing key", () => {
  test("is a WebCrypto key that no script can read", async () => {
    const { isKeyReadable, image, store } = await openIdentity(ROOM, { type: "new", purpose: "seat" }, platform);
    expect([image.identity.signingKey.type, isKeyReadable]).toEqual(["webcrypto", false]);
    store.close();
  });

  test("is stored as raw bytes if the browser cannot store WebCrypto keys, and is found again on rejoining", async () => {
    refuseKeys();
    const first = await openIdentity(ROOM, { type: "new", purpose: "seat" }, platform);
    expect(first).toMatchObject({ durable: true, why: null, isKeyReadable: true });
    const { signingKey } = publicKeysOf(first);
    first.store.close();
    const back = await openIdentity(ROOM, { type: "join", lobbyOpen: true }, platform);
    expect(publicKeysOf(back).signingKey).toBe(signingKey);
    expect(back.isKeyReadable).toBe(true);
    back.store.close();
    expect(await listSeats(ROOM)).toHaveLength(1);
  });

  test("is not reported as exposed to scripts if the tab is not a validator", async () => {
    refuseKeys();
    const { isKeyReadable, durable, store } = await openIdentity(ROOM, { type: "watch", why: "asked" }, platform);
    expect([isKeyReadable, durable]).toEqual([false, true]);
    store.close();
  });
});

describe("the store of a practice validator (an extra validator inside a page)", () => {
  test("is deleted by `forget`", async () => {
    const { store, forget } = await openIdentity(ROOM, { type: "new", purpose: "practice" }, platform);
    store.close();
    await forget?.();
    expect(await listSeats(ROOM)).toEqual([]);
  });

  test("is the only kind of store that offers deletion with `forget`", async () => {
    for (const wish of [
      { type: "new", purpose: "seat" },
      { type: "watch", why: "no-seat" },
    ] as const) {
      const { store, forget } = await openIdentity(ROOM, wish, platform);
      expect(forget).toBe(undefined);
      store.close();
    }
  });

  test("is deleted by another tab once its page is gone, while stores in use and ordinary stores are kept", async () => {
    const opened = [];
    for (const purpose of ["practice", "practice", "seat"] as const)
      opened.push(await openIdentity(ROOM, { type: "new", purpose }, platform));
    const [, inUse, seat] = opened.map((it) =>
      platform.seats.nameOf(ROOM, it.keys?.signing.publicKey as Uint8Array<ArrayBuffer>),
    );
    opened[0]?.store.close();
    const hold = async (name: string) => (name === inUse ? null : () => undefined);
    const all = await listSeats();
    await removeLeftovers(
      { ...platform.seats, hold },
      all.map(({ signingKey }) => signingKey),
    );
    expect(await listSeats(), "those that return with their page").toEqual(all);
    await removeLeftovers({ ...platform.seats, hold }, []);
    expect((await listSeats()).map(({ name }) => name).toSorted()).toEqual([inUse, seat].toSorted());
    for (const { store } of opened) store.close();
  });
});
