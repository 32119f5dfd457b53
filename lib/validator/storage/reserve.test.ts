/** P22: the room that is kept for votes and blocks. */
import { expect, test } from "vitest";
import type { Change, Engine } from "./engine";
import { createReserve } from "./reserve";
import { StorageError } from "./store";

/** An engine with the table of marks alone, and room for so many bytes. */
function stage(bytesMax: number) {
  const marks = new Map<string, number>();
  const writes: number[] = [];
  const used = (): number => [...marks.values()].reduce((sum, bytes) => sum + bytes, 0);
  const keys = async (): Promise<string[]> => [...marks.keys()].sort();
  const reader = { keys } as unknown as Parameters<Parameters<Engine["read"]>[1]>[0];
  const apply = (change: Change): void => {
    if (change.type === "put") marks.set(change.key, change.value.length);
    else for (const key of marks.keys()) if (change.range.from <= key && key < change.range.until) marks.delete(key);
  };
  const engine: Engine = {
    read: (_tables, body) => body(reader),
    async write(_tables, _durability, body) {
      const { changes, value } = await body(reader);
      const added = changes.reduce((sum, change) => sum + (change.type === "put" ? change.value.length : 0), 0);
      if (used() + added > bytesMax) throw new StorageError("quota", "full");
      changes.forEach(apply);
      writes.push(added);
      return value;
    },
    usage: async () => ({ usedBytes: used(), quotaBytes: null }),
    close: () => {},
  };
  return { engine, marks, writes, used };
}

const MIB = 2 ** 20;

test("a store reserves 4 MiB of disk space for votes, in small writes that do not delay a vote for long", async () => {
  const { engine, writes, used } = stage(100 * MIB);
  expect(await createReserve(engine, 0).keep()).toBe(true);
  expect(used()).toBe(4 * MIB);
  expect(Math.max(...writes)).toBeLessThanOrEqual(MIB / 4);
  // Opened again, it is there.
  const before = writes.length;
  await createReserve(engine, 0).keep();
  expect(writes).toHaveLength(before);
});

test("a store completes a partial reservation of disk space for votes, and keeps a full one from an earlier release", async () => {
  const { engine, marks, used } = stage(100 * MIB);
  marks.set("reserve/a/262144", MIB / 4);
  await createReserve(engine, 0).keep();
  expect(used()).toBe(4 * MIB);
  marks.clear();
  marks.set("reserve/a", 4 * MIB);
  await createReserve(engine, 0).keep();
  expect([...marks.keys()]).toEqual(["reserve/a"]);
});

test("a store reserves all 4 MiB after two attempts were interrupted, as by two early reloads", async () => {
  const { engine, marks, used } = stage(100 * MIB);
  for (const side of ["a", "b"]) marks.set(`reserve/${side}/${3.75 * MIB}`, MIB / 4);
  await createReserve(engine, 0).keep();
  expect(used()).toBe(4 * MIB);
});

test.for([
  ["a", "b"],
  ["b", "a"],
])("on a full disk, the whole reserve %s survives beside the partial reserve %s", async ([whole, partial]) => {
  const { engine, marks, used } = stage(4.375 * MIB);
  for (let at = 0; at < 4 * MIB; at += MIB / 4) marks.set(`reserve/${whole}/${at}`, MIB / 4);
  marks.set(`reserve/${partial}/${3.75 * MIB}`, MIB / 4);
  const reserve = createReserve(engine, 0);
  expect(await reserve.keep()).toBe(true);
  reserve.noteFull();
  expect([await reserve.keep(), used()]).toEqual([false, 4 * MIB]);
});

test("if a vote needs space while the disk reserve is being written, all of the partial reserve is freed", async () => {
  const { engine, writes, used } = stage(100 * MIB);
  const reserve = createReserve(engine, 50);
  const keeping = reserve.keep();
  await expect.poll(() => writes.length).toBeGreaterThan(2);
  expect(await reserve.spend()).toBe(true);
  expect([await keeping, reserve.isFull(), used()]).toEqual([false, true, 0]);
  expect([await reserve.keep(), reserve.isFull(), used()]).toEqual([true, false, 4 * MIB]);
});

test("if a vote needs space while a full disk is being checked, the remaining pieces do not count as a reserve", async () => {
  const { engine, writes, used } = stage(100 * MIB);
  const reserve = createReserve(engine, 0);
  await reserve.keep();
  reserve.noteFull();
  const before = writes.length;
  const keeping = reserve.keep();
  while (writes.length < before + 3) await Promise.resolve();
  expect(await reserve.spend()).toBe(true);
  expect([await keeping, reserve.isFull(), used(), await reserve.spend()]).toEqual([false, true, 0, false]);
});

test("overlapping checks write one reserve", async () => {
  const { engine, writes } = stage(100 * MIB);
  const reserve = createReserve(engine, 0);
  expect(await Promise.all([reserve.keep(), reserve.keep()])).toEqual([true, true]);
  expect(writes.reduce((sum, bytes) => sum + bytes)).toBe(4 * MIB);
});

test("if the disk is too small to reserve space for votes, no partial reservation is left behind", async () => {
  const { engine, used } = stage(3 * MIB);
  const reserve = createReserve(engine, 0);
  expect(await reserve.keep()).toBe(false);
  expect([used(), await reserve.spend()]).toEqual([0, false]);
});
