/** P24: the record of a fork, as release 2.0.0 writes it. Later releases must read it. */
import "fake-indexeddb/auto";
import { openDB } from "idb";
import { expect, test } from "vitest";
import { fromHex, toHex } from "@/lib/base/bytes";
import type { FinalityCertificate, Fork } from "@/lib/protocol/chain/certificate";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { createSeat, openSeat, seatName } from "./seats";
import MARKS from "./storedFork.json";
import { sampleIdentity, samplePublicKey } from "./testing/samples";
import { flipBits } from "./testing/subjects";

const certificate = (digits: string, signers: readonly number[]): FinalityCertificate => ({
  type: "finality",
  height: 7,
  round: 1,
  blockId: digits.repeat(32) as BlockId,
  signers,
  signatures: signers.map((seat) => new Uint8Array(64).fill(seat + 1)),
});
const FORK: Fork = [certificate("aa", [0, 1, 2]), certificate("bb", [1, 2, 3])];

async function seatWith(name: string, marks: Record<string, string>): Promise<string> {
  const [identity, publicKey] = [sampleIdentity(name), samplePublicKey(name)];
  (await createSeat(identity, publicKey)).close();
  const seat = seatName(identity.roomCode, publicKey);
  const database = await openDB(seat);
  for (const [key, hex] of Object.entries(marks)) await database.put("marks", fromHex(hex), key);
  database.close();
  return seat;
}

async function boot(seat: string) {
  const store = await openSeat(seat);
  return store.boot().finally(store.close);
}

test("a stored fork is read back with both certificates", async () => {
  expect((await boot(await seatWith("whole", MARKS))).fork).toEqual(FORK);
});

test("a store writes a fork together with the format version that it needs", async () => {
  const seat = await seatWith("written", {});
  const store = await openSeat(seat);
  await store.write({ fork: FORK }).finally(store.close);
  const database = await openDB(seat);
  const keys = (await database.getAllKeys("marks")).map(String).filter((key) => /^(fork|format)/.test(key));
  const marks = await Promise.all(keys.map(async (key) => [key, toHex(await database.get("marks", key))]));
  database.close();
  expect(Object.fromEntries(marks)).toEqual(MARKS);
});

test("a store whose record of a fork is damaged does not start its validator", async () => {
  const seat = await seatWith("damaged", MARKS);
  await flipBits(seat, "marks", "fork");
  await expect(boot(seat)).rejects.toThrow("marks/fork is damaged");
});
