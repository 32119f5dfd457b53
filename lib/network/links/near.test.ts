import { expect, test } from "vitest";
import { FAST } from "./testing/memoryLinks";
import { createMemoryTable, elapse, isFullMesh, openSeats } from "./testing/memoryTable";

test.each([
  ["near", [1, 5], [2, 2, 2]],
  ["far", [6, 40], [0, 0, 0]],
] as const)(
  "P35: the worker is told once about each low-latency peer, and about no other peer (%s peers)",
  async (_, latencyMs, told) => {
    const table = createMemoryTable(4, {}, { ...FAST, latencyMs });
    const tabs = openSeats(table, 3);
    await table.whenReady(() => isFullMesh(tabs), 5_000);
    await elapse(table, 30_000);
    expect(tabs.map(({ events }) => events.filter(({ type }) => type === "near").length)).toEqual(told);
  },
);
