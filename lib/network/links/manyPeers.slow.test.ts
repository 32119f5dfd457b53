/** Larger tables of tabs in virtual time. */
import { expect, test } from "vitest";
import { createMemoryTable, isFullMesh, type Tab } from "./testing/memoryTable";

test("thirty validators form a full mesh, with at most eight concurrent dials per validator", async () => {
  const table = createMemoryTable(4);
  const names = Array.from({ length: 30 }, (_, at) => `seat${at}`);
  const tabs = names.map((name) => table.open(name, name));
  // The tab with the smallest session key makes all of its offers itself.
  const [first] = tabs.toSorted((a, b) => (a.session < b.session ? -1 : 1)) as [Tab];
  let most = 0;
  table.time.every(10, () => {
    most = Math.max(most, table.network.living(first.name) - first.links.size);
  });
  expect(await table.whenReady(() => isFullMesh(tabs), 5_000)).toBe(true);
  expect(most).toBe(8);
});

test("sixteen tabs make each connection only once, although signals take seconds", async () => {
  const table = createMemoryTable(5, { delayMs: [2_000, 4_000] });
  const names = Array.from({ length: 16 }, (_, at) => `seat${at}`);
  const tabs = names.map((name) => table.open(name, name));
  expect(await table.whenReady(() => isFullMesh(tabs), 60_000)).toBe(true);
  expect(names.map((name) => table.network.made(name))).toEqual(names.map(() => names.length - 1));
});

test("twenty seats without any direct path are all linked through the server within ten seconds", async () => {
  const table = createMemoryTable(6);
  const names = Array.from({ length: 20 }, (_, at) => `seat${at}`);
  for (const one of names) for (const other of names) table.network.sever(one, other);
  const tabs = names.map((name) => table.open(name, name));
  expect(await table.whenReady(() => tabs.every(({ links }) => links.size === 19), 10_000)).toBe(true);
});
