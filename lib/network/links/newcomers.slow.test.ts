/** P31: a newcomer needs links with a quorum of the validators, however many other peers want links too. */
import { expect, test } from "vitest";
import { ROOM_OBSERVERS_MAX } from "@/lib/network/signaling/fields";
import {
  createMemoryTable,
  elapse,
  isFullMesh,
  type MemoryTable,
  seated,
  seatKeyOf,
  type Tab,
} from "./testing/memoryTable";
import { SERVED_MAX } from "./topology";

const KEYS = ["ada", "ben", "cai", "dee"].map(seatKeyOf);

async function startedTable(seed: number) {
  const { table, tabs } = await seated(seed, KEYS.length);
  for (const tab of tabs) tab.mesh.setSeats(KEYS);
  return { table, seats: tabs };
}

/** @param key null for an observer */
function come(table: MemoryTable, name: string, key: string | null): Tab {
  const tab = table.open(name, key);
  tab.mesh.setSeats(KEYS);
  return tab;
}

const reaches = (tab: Tab, seats: readonly Tab[]): boolean =>
  seats.every(({ session }) => [...tab.links.values()].includes(session));

test("a table crowded with non-voting peers still connects a candidate validator, a returning validator and a gateway", async () => {
  const { table, seats } = await startedTable(31);
  const [leaver, ...staying] = seats as [Tab, ...Tab[]];
  leaver.hide();
  for (let at = 1; at < ROOM_OBSERVERS_MAX; at++) come(table, `observer ${at}`, null);
  await elapse(table, 30_000);
  for (const seat of staying) expect(seat.links.size).toBe(2 + SERVED_MAX);
  const [eve, ada, gateway] = [come(table, "eve", "eve"), come(table, "ada", "ada"), come(table, "gateway", null)];
  expect(await table.whenReady(() => reaches(eve, staying) && reaches(ada, staying), 10_000)).toBe(true);
  expect(await table.whenReady(() => gateway.links.size > 0, 120_000)).toBe(true);
});

test("a candidate validator connects within two seconds, even after 80 non-voting peers have joined and left", async () => {
  const { table, seats } = await startedTable(32);
  for (let at = 0; at < 80; at++) {
    const observer = come(table, `observer ${at}`, null);
    await elapse(table, 500);
    observer.hide();
    for (const { mesh } of seats) mesh.onLeft(observer.session);
  }
  const eve = come(table, "eve", "eve");
  expect(await table.whenReady(() => isFullMesh([...seats, eve]), 2_000)).toBe(true);
});

test("an approved candidate validator connects to all validators, even if unapproved candidates fill their inbound slots", async () => {
  const { table, seats } = await startedTable(33);
  for (let at = 0; at < SERVED_MAX; at++) come(table, `stranger ${at}`, `stranger ${at}`);
  await elapse(table, 10_000);
  const eve = come(table, "eve", "eve");
  await elapse(table, 30_000);
  // Its request for a seat reaches the validators through the others.
  expect([eve.links.size > 0, seats.some((seat) => reaches(eve, [seat]))]).toEqual([true, false]);
  for (const { mesh } of seats) mesh.favour([seatKeyOf("eve")]);
  expect(await table.whenReady(() => reaches(eve, seats), 60_000)).toBe(true);
});

test.each([700, 3_000])(
  "a candidate validator without WebRTC that learns the validator set after %i ms connects to every validator",
  async (ms) => {
    for (const seed of [1, 2]) {
      const table = createMemoryTable(seed);
      const seats = ["ada", "ben", "cai", "dee"].map((name) => table.open(name, name, false, true));
      expect(await table.whenReady(() => isFullMesh(seats), 5_000)).toBe(true);
      for (const seat of seats) seat.mesh.setSeats(KEYS);
      const eve = table.open("eve", "eve", false, true);
      await elapse(table, ms);
      eve.mesh.setSeats(KEYS);
      expect(await table.whenReady(() => reaches(eve, seats), 20_000), `seed ${seed}`).toBe(true);
    }
  },
);
