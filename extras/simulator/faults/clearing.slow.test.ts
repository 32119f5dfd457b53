import { expect, test } from "vitest";
import { runPart } from "@/extras/simulator/campaigns/campaign";

test.each([
  ["window", 128],
  ["history", 128],
  ["envelope", 102],
] as const)(
  "P44: runs of the kind %s reach the rule for absent leaders, and keep every invariant (seed %i)",
  async (kind, from) => {
    const { failures, marks } = await runPart({ kind, from, count: 1, seats: null });
    expect(failures).toEqual([]);
    expect(marks).toHaveProperty(["an absent validator was marked before its turn"]);
  },
);
