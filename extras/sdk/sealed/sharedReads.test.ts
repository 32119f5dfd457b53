import { expect, test } from "vitest";
import { createSharedReads } from "./waitForOpening";

const NEVER = Number.POSITIVE_INFINITY;
const create = () => createSharedReads<number, string>((text) => text.length, 4);
const finding = (key: number, text: string) => async () => new Map([[key, text]]);

test("the oldest values are dropped beyond the limit, and `clear` drops all", async () => {
  const { get, clear } = create();
  for (const key of [1, 2, 3]) await get(key, NEVER, finding(key, "ab"));
  expect(await Promise.all([3, 2, 1].map((key) => get(key, NEVER, finding(key, "n"))))).toEqual(["ab", "ab", "n"]);
  clear();
  expect(await get(3, NEVER, finding(3, "n"))).toBe("n");
});

test("a value above the limit is shared while it is read, but is not kept", async () => {
  const { get } = create();
  const both = ["large", "other"].map((text) => get(1, NEVER, finding(1, text)));
  expect(await Promise.all(both)).toEqual(["large", "large"]);
  expect(await get(1, NEVER, finding(1, "n"))).toBe("n");
});

test("if a shared read fails, only its own caller fails", async () => {
  const { get } = create();
  const [failed, joined] = [get(1, NEVER, () => Promise.reject(new Error("lost"))), get(1, NEVER, finding(1, "a"))];
  await expect(failed).rejects.toThrow("lost");
  expect(await joined).toBe("a");
});

test("a caller does not wait for another caller's read beyond its own deadline", async () => {
  const { get } = create();
  void get(1, NEVER, () => new Promise(() => {}));
  expect(await get(1, Date.now(), finding(1, "a"))).toBe("a");
});
