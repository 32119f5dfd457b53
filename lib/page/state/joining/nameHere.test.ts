import { expect, test } from "vitest";
import { memoryStorage } from "@/lib/base/testing/memoryStorage";
import { createNamesHere, type NameLocks } from "./nameHere";

/** The Web Locks of one browser. The code under test requests a lock only if it is available immediately. */
function browserLocks(): NameLocks {
  const held = new Set<string>();
  const request = async (name: string, _options: LockOptions, onLock: (lock: Lock | null) => unknown) => {
    if (held.has(name)) return onLock(null);
    held.add(name);
    await onLock({ name, mode: "exclusive" });
    return held.delete(name);
  };
  return { request: request as NameLocks["request"] };
}

let dice = 0;
const random = () => (dice = (dice + 0.137) % 1);

test("four tabs at one table get distinct names, and a tab at another table may reuse a name", async () => {
  const locks = browserLocks();
  const open = (room: string) => createNamesHere(room, locks, memoryStorage(), random).take("Ada");
  const names = await Promise.all(Array.from({ length: 4 }, () => open("7QK4MZ2X")));
  expect(names[0]).toBe("Ada");
  expect(new Set(names).size).toBe(4);
  expect(await open("00000000")).toBe("Ada");
});

test("a reload brings the tab's own name back, and a copy of the tab gets another", async () => {
  const [locks, memory] = [browserLocks(), memoryStorage()];
  await createNamesHere("7QK4MZ2X", locks, memoryStorage(), random).take("Ada");
  const tab = createNamesHere("7QK4MZ2X", locks, memory, random);
  const name = await tab.take("Ada");
  expect(await createNamesHere("7QK4MZ2X", locks, memory, random).take("Ada")).not.toBe(name);
  tab.keep("Grace");
  tab.free();
  await Promise.resolve();
  expect(await createNamesHere("7QK4MZ2X", locks, memory, random).take("Ada")).toBe("Grace");
});

test("without Web Locks or storage, a tab gets the requested name", async () => {
  expect(await createNamesHere("7QK4MZ2X", undefined, null, random).take("Ada")).toBe("Ada");
});
