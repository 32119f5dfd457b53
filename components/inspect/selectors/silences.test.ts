import { describe, expect, test } from "vitest";
import { block, counted, drawn, entered, viewOf } from "@/lib/trace/testing/samples";
import { describeFailed, silencesOf } from "./silences";

describe("failed rounds", () => {
  test("are attributed to the validator that missed its turn", () => {
    const view = viewOf([
      entered(0),
      counted("nullify", 1, { reason: 1 }),
      entered(1, "nullified"),
      drawn(2, 1),
      counted("nullify", 1, { round: 1, reason: 2 }),
      entered(2, "nullified"),
      { type: "final", block: block(1, { finalRound: 2 }), synced: false },
      entered(0, "decided", 2),
    ]);
    expect(silencesOf(view)).toEqual({
      rounds: 3,
      failed: 2,
      skipped: 0,
      causes: [
        { seat: 0, words: "Ada", rounds: 1 },
        { seat: 2, words: "Cai", rounds: 1 },
      ],
    });
  });

  test("are counted without a cause if this tab did not observe them", () => {
    const view = viewOf([{ type: "final", block: block(1, { finalRound: 3 }), synced: true }]);
    expect(silencesOf(view)).toEqual({
      rounds: 4,
      failed: 3,
      skipped: 0,
      causes: [{ seat: null, words: "not seen here", rounds: 3 }],
    });
    expect(silencesOf(viewOf([entered()]))).toEqual({ rounds: 0, failed: 0, skipped: 0, causes: [] });
  });
});

test.each([
  [1, 0, "The last round did not fail"],
  [1, 1, "The last round failed"],
  [2, 0, "None of the last 2 rounds failed"],
  [50, 1, "1 of the last 50 rounds failed"],
])("a history of %i round(s) with %i failure(s) is summarized as “%s”", (rounds, failed, words) =>
  expect(describeFailed({ rounds, failed, skipped: 0 })).toBe(words),
);
