import { afterEach, expect, test, vi } from "vitest";
import { createPace, TRAILING_MS } from "./pace";

afterEach(() => void vi.restoreAllMocks());

type Look = readonly [atMs: number, known: number | null, copied: number | null, isCurrent: boolean];
const LATE = TRAILING_MS + 1;

test.each<[string, Look[]]>([
  [
    "is not up to date until it has reached the validators' height for the first time",
    [
      [0, null, 0, false],
      [1, 600, 0, false],
      [2, 600, 599, false],
      [3, 600, 600, true],
    ],
  ],
  [
    "counts as up to date while it stays only briefly behind a busy table",
    [
      [0, 10, 5, false],
      [1, 12, 10, true],
      [LATE - 2, 14, 12, true],
      [LATE + 2, 16, 14, true],
    ],
  ],
  [
    "is no longer up to date once it has lacked a block for too long",
    [
      [0, 5, 5, true],
      [1, 6, 5, true],
      [LATE, 6, 5, false],
    ],
  ],
  [
    "is not up to date if the height that it has reached is already stale",
    [
      [0, 600, 0, false],
      [LATE, 700, 600, false],
      [LATE + 1, 701, 700, true],
    ],
  ],
  [
    "must catch up again after its own height or the validators' height becomes unknown",
    [
      [0, 5, 5, true],
      [1, 5, null, false],
      [2, 5, 4, false],
      [3, 5, 5, true],
      [4, null, 5, false],
    ],
  ],
])("a gateway's copy of the chain %s", (_, looks) => {
  let look = looks[0];
  vi.spyOn(performance, "now").mockImplementation(() => look?.[0] ?? 0);
  const pace = createPace(
    () => look?.[1] ?? null,
    () => look?.[2] ?? null,
  );
  for (look of looks) expect(pace.isCurrent(), JSON.stringify(look)).toBe(look[3]);
});

test("callers that wait for the gateway to catch up resume in order, or give up at their timeout", async () => {
  let copied = 0;
  const pace = createPace(
    () => 1,
    () => copied,
  );
  const order: number[] = [];
  const waits = [1, 2, 3].map((caller) => pace.wait(60_000).then(() => order.push(caller)));
  expect([await pace.wait(30), await pace.wait(60_000, () => true), order]).toEqual([false, false, []]);
  copied = 1;
  await Promise.all(waits);
  expect(order).toEqual([1, 2, 3]);
});
