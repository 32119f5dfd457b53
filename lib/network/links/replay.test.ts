import fc from "fast-check";
import { expect, test } from "vitest";
import { createReplayWindow, isFirst } from "./replay";

const WINDOW = 1_024;

test("the replay window accepts exactly the unseen sequence numbers that are not too old", () => {
  const near = fc.integer({ min: 0, max: 40 });
  const far = fc.integer({ min: 0, max: 5_000 });
  fc.assert(
    fc.property(fc.array(fc.oneof(near, far), { maxLength: 3_000 }), (numbers) => {
      const window = createReplayWindow();
      const seen: number[] = [];
      for (const seq of numbers) {
        const isNew = !seen.includes(seq) && seq > Math.max(...seen, -1) - WINDOW;
        expect(isFirst(window, seq)).toBe(isNew);
        if (isNew) seen.push(seq);
      }
      expect(window.seen.size).toBeLessThanOrEqual(WINDOW);
    }),
    { numRuns: 50 },
  );
});

test("the replay window stays bounded over 100,000 sequence numbers", () => {
  const window = createReplayWindow();
  let taken = 0;
  for (let seq = 0; seq < 100_000; seq++) if (isFirst(window, seq)) taken++;
  expect(taken).toBe(100_000);
  expect(window.seen.size).toBeLessThanOrEqual(WINDOW);
});
