import { expect, test } from "vitest";
import { FAST } from "./testing/memoryLinks";
import { createMemoryTable, elapse, isFullMesh, openSeats } from "./testing/memoryTable";

test.each([
  ["once of each low-latency peer", [1, 5], [2, 2, 2]],
  ["of no nearby peer if all latencies are high", [6, 40], [0, 0, 0]],
] as const)("P35: a validator's Web Worker is notified %s", async (_, latencyMs, told) => {
  const table = createMemoryTable(4, {}, { ...FAST, latencyMs });
  const tabs = openSeats(table, 3);
  await table.whenReady(() => isFullMesh(tabs), 5_000);
  await elapse(table, 30_000);
  expect(tabs.map(({ events }) => events.filter(({ type }) => type === "near").length)).toEqual(told);
});
