import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import fc from "fast-check";
import { expect, test } from "vitest";
import { dropOldest, remember } from "./recent";

test("dropOldest removes the oldest entries of a map or a set until the size is within the limit", () => {
  const map = new Map([1, 2, 3, 4].map((key) => [key, `${key}`]));
  dropOldest(map, 2);
  expect([...map]).toEqual([
    [3, "3"],
    [4, "4"],
  ]);
  const set = new Set(["a", "b", "c"]);
  dropOldest(set, 3);
  expect([...set]).toEqual(["a", "b", "c"]);
  dropOldest(set, 0);
  expect(set.size).toBe(0);
});

test("property: a bounded map holds the most recently written keys, each with its latest value", () => {
  fc.assert(
    fc.property(fc.array(fc.nat(12), { maxLength: 60 }), fc.integer({ min: 1, max: 8 }), (keys, sizeMax) => {
      const map = new Map<number, number>();
      for (const [at, key] of keys.entries()) remember(map, key, at, sizeMax);
      const newestFirst = [...new Set(keys.toReversed())].slice(0, sizeMax);
      expect([...map]).toEqual(newestFirst.reverse().map((key) => [key, keys.lastIndexOf(key)]));
    }),
  );
});

test("property: a bounded map still evicts its oldest entries after other code deletes entries or clears the map", () => {
  const change = fc.oneof(
    { weight: 8, arbitrary: fc.record({ type: fc.constant("remember" as const), key: fc.nat(12) }) },
    { weight: 3, arbitrary: fc.record({ type: fc.constant("delete" as const), key: fc.nat(12) }) },
    { weight: 2, arbitrary: fc.record({ type: fc.constant("drop" as const), key: fc.nat(3) }) },
    { weight: 1, arbitrary: fc.record({ type: fc.constant("clear" as const), key: fc.constant(0) }) },
  );
  fc.assert(
    fc.property(fc.array(change, { maxLength: 80 }), fc.integer({ min: 1, max: 8 }), (changes, sizeMax) => {
      const map = new Map<number, number>();
      let kept: number[] = [];
      for (const { type, key } of changes) {
        if (type === "remember") remember(map, key, key, sizeMax);
        else if (type === "delete") map.delete(key);
        else if (type === "drop") dropOldest(map, key);
        else map.clear();
        if (type === "clear") kept = [];
        else if (type === "drop") kept = key === 0 ? [] : kept.slice(-key);
        else kept = kept.filter((known) => known !== key);
        if (type === "remember") kept = [...kept, key].slice(-sizeMax);
        expect([...map.keys()]).toEqual(kept);
      }
    }),
  );
});

test("a bounded map creates no iterator until it exceeds its limit, and then reuses one iterator for all evictions", () => {
  let searches = 0;
  class Watched extends Map<number, number> {
    override keys() {
      searches += 1;
      return super.keys();
    }
  }
  const map = new Watched();
  for (let key = 0; key < 100; key++) remember(map, key, key, 100);
  expect(searches).toBe(0);
  for (let key = 0; key < 1_000; key++) remember(map, key, key, 100);
  expect(searches).toBe(1);
});

test("a bounded map that only overwrites existing keys releases its iterator for garbage collection", async () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  const iterators: WeakRef<object>[] = [];
  class Watched extends Map<number, number> {
    override keys() {
      const keys = super.keys();
      iterators.push(new WeakRef(keys));
      return keys;
    }
  }
  const map = new Watched();
  for (let key = 0; key <= 100; key++) remember(map, key, key, 100);
  for (let value = 0; value < 1_000; value++) remember(map, 100, value, 100);
  // A WeakRef keeps its target until the end of the turn.
  await nextTurn();
  collectGarbage();
  expect([iterators.map((each) => each.deref()), map.size]).toEqual([[undefined], 100]);
});
