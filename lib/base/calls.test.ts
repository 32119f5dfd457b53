import { expect, test } from "vitest";
import { createCalls } from "./calls";

function asking(count: number) {
  const calls = createCalls<string>();
  const ids: number[] = [];
  const results = Array.from({ length: count }, () => calls.ask((id) => ids.push(id)).catch(String));
  return { calls, ids, results: Promise.all(results) };
}

test("each request gets the first response with its ID, in any order", async () => {
  const { calls, ids, results } = asking(3);
  expect([ids, calls.size]).toEqual([[1, 2, 3], 3]);
  calls.settle(3, "third");
  calls.fail(2, new Error("second"));
  calls.settle(2, "late");
  calls.settle(9, "unknown");
  expect(calls.size).toBe(1);
  calls.settle(1, "first");
  expect(await results).toEqual(["first", "Error: second", "third"]);
});

test("all waiting requests can be settled or failed at once", async () => {
  const [settled, failed] = [asking(2), asking(2)];
  settled.calls.settleAll("gone");
  failed.calls.failAll(new Error("gone"));
  expect([await settled.results, settled.calls.size]).toEqual([["gone", "gone"], 0]);
  expect([await failed.results, failed.calls.size]).toEqual([["Error: gone", "Error: gone"], 0]);
});

test("a request that cannot be sent fails, and does not wait", async () => {
  const calls = createCalls<string>();
  const unsent = calls.ask(() => {
    throw new Error("closed");
  });
  await expect(unsent).rejects.toThrow("closed");
  expect(calls.size).toBe(0);
});
