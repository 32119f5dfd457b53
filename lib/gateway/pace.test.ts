import { afterEach, expect, test, vi } from "vitest";
import { createPace, TRAILING_MS } from "./pace";

afterEach(() => void vi.restoreAllMocks());

type Look = readonly [atMs: number, known: number | null, copied: number | null, isCurrent: boolean];
const LATE = TRAILING_MS + 1;

test.each<[string, Look[]]>([
  [
    "is not current before it has been level",
    [
      [0, null, 0, false],
      [1, 600, 0, false],
      [2, 600, 599, false],
      [3, 600, 600, true],
    ],
  ],
  [
    "may trail a busy table without ever being level",
    [
      [0, 10, 5, false],
      [1, 12, 10, true],
      [LATE - 2, 14, 12, true],
      [LATE + 2, 16, 14, true],
    ],
  ],
  [
    "is not current once it has lacked one block for too long",
    [
      [0, 5, 5, true],
      [1, 6, 5, true],
      [LATE, 6, 5, false],
    ],
  ],
  [
    "is not current with a target that was old when it was reached",
    [
      [0, 600, 0, false],
      [LATE, 700, 600, false],
      [LATE + 1, 701, 700, true],
    ],
  ],
  [
    "starts again when it or the newest height is lost",
    [
      [0, 5, 5, true],
      [1, 5, null, false],
      [2, 5, 4, false],
      [3, 5, 5, true],
      [4, null, 5, false],
    ],
  ],
])("a copy %s", (_, looks) => {
  let look = looks[0];
  vi.spyOn(performance, "now").mockImplementation(() => look?.[0] ?? 0);
  const pace = createPace(
    () => look?.[1] ?? null,
    () => look?.[2] ?? null,
  );
  for (look of looks) expect(pace.isCurrent(), JSON.stringify(look)).toBe(look[3]);
});

test("callers that wait resume in order, and give up when their time is over", async () => {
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
