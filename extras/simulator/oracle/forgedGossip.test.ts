/** S8, S16: altered gossip exempts only the transactions that it lies about. */
import { expect, test } from "vitest";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { present } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import type { TransactionsMessage } from "@/lib/protocol/wire/message";
import { countForgedGossip, noteForgedGossip, spendForgedCopy } from "./forgedGossip";

const txOf = (byte: number) => ({ version: 1, namespace: 1, salt: new Uint8Array(), payload: Uint8Array.of(byte) });
const [A, B] = [txOf(1), txOf(2)];
const REAL: TransactionsMessage = { type: "transactions", txs: [A, B], after: ["none", "previous"], pendingAt: 5 };

function setUp() {
  const world = createWorld(1, calmConfig(1, PRESETS.fast));
  const honest = present(world.hosts[0], "a host");
  return { world, honest, liar: { ...honest, liar: true }, id: txIdOf(world.table.networkId, B) };
}

test.each<[string, TransactionsMessage | null, Partial<TransactionsMessage>, boolean, boolean]>([
  ["a replay exempts nothing", REAL, {}, false, false],
  ["a lowered log size exempts nothing", REAL, { pendingAt: 4 }, false, false],
  ["a raised log size allows one entry", REAL, { pendingAt: 6 }, true, false],
  ["a changed predecessor exempts only from the order", REAL, { after: ["none", "none"] }, false, true],
  ["so does a change of the previous transaction", REAL, { txs: [txOf(3), B] }, false, true],
  ["an invented message is a submission", null, {}, true, true],
])("%s", (_, real, change, mayRepeat, mayOvertake) => {
  const { world, liar, id } = setUp();
  noteForgedGossip(world, real, { ...REAL, ...change });
  countForgedGossip(world, liar, { ...REAL, ...change });
  expect([spendForgedCopy(world, id), spendForgedCopy(world, id)]).toEqual([mayRepeat, false]);
  expect(world.oracle.log.reordered.has(id)).toBe(mayOvertake);
});

test("a forged log size stays forged if it is altered again, and counts only from a liar", () => {
  const { world, honest, liar, id } = setUp();
  const at = (pendingAt: number) => ({ ...REAL, pendingAt });
  noteForgedGossip(world, REAL, at(9));
  noteForgedGossip(world, at(9), at(8));
  for (const sender of [honest, liar, liar]) countForgedGossip(world, sender, at(8));
  expect(world.oracle.log.forgedCopies.get(id)).toBe(2);
});

const SERVED: TransactionsMessage = { ...REAL, after: ["unknown", "unknown"] };

test.each<[string, number | null, TransactionsMessage, TransactionsMessage, number]>([
  ["calling a final transaction pending allows one entry", 4, SERVED, REAL, 1],
  ["calling it pending before its entry allows none", 5, SERVED, REAL, 0],
  ["calling a transaction without an entry pending allows none", null, SERVED, REAL, 0],
  ["replaying an honest node's claim that it is pending allows none", 4, REAL, REAL, 0],
  ["serving it with a raised log size allows none", 4, SERVED, { ...SERVED, pendingAt: 6 }, 0],
])("%s", (_, index, real, forged, copies) => {
  const { world, honest, liar, id } = setUp();
  if (index !== null) world.oracle.log.newest.set(id, index);
  noteForgedGossip(world, real, forged);
  for (const sender of [honest, liar]) for (const message of [real, forged]) countForgedGossip(world, sender, message);
  expect(world.oracle.log.forgedCopies.get(id) ?? 0).toBe(copies);
});

test("a final transaction keeps its place in the order", () => {
  const { world, id } = setUp();
  world.oracle.final.set(id, 1);
  noteForgedGossip(world, REAL, { ...REAL, after: ["none", "none"] });
  expect(world.oracle.log.reordered.size).toBe(0);
});
