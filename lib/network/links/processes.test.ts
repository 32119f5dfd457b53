import { expect, test } from "vitest";
import { isEncryptedBody } from "./sdp";
import { createMemoryTable, isFullMesh } from "./testing/memoryTable";

const NAMES = Array.from({ length: 10 }, (_, seat) => `seat-${seat}`);

test("Node validators of a large table never try WebRTC, even if their TCP addresses arrive three seconds late", async () => {
  const table = createMemoryTable(1, { delayOf: ({ kind }) => (kind === "poke" ? 3_000 : undefined) });
  const processes = NAMES.map((name) => table.open(name, name, true, true));
  expect(await table.whenReady(() => isFullMesh(processes), 5_000)).toBe(true);
  const offers = processes.flatMap(({ sent }) => sent.filter(({ kind }) => kind === "offer"));
  expect(new Set(offers.map(({ body }) => isEncryptedBody(body)))).toEqual(new Set([true]));
});

test("a process that joins a large table of tabs is linked with all of them within three seconds", async () => {
  const table = createMemoryTable(1);
  const tabs = NAMES.map((name) => table.open(name, name));
  expect(await table.whenReady(() => isFullMesh(tabs), 5_000)).toBe(true);
  const process = table.open("process", "process", true, true);
  expect(await table.whenReady(() => isFullMesh([...tabs, process]), 3_000)).toBe(true);
});
