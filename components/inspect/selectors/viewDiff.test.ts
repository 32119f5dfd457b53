import { describe, expect, test } from "vitest";
import { BEFORE_ALL, reduce } from "@/lib/trace/reduce";
import { counted, entered } from "@/lib/trace/testing/samples";
import { manyEvents, numbered } from "@/lib/trace/testing/testFacts";
import { CHANGES_MAX, changesOf } from "./viewDiff";

describe("the diff between two snapshots of the page's state", () => {
  test("lists each changed field", () => {
    const [begin, vote] = numbered([entered(0), counted("attest", 2)]);
    if (begin === undefined || vote === undefined) throw new Error("two events");
    const before = reduce(BEFORE_ALL, begin);
    expect(changesOf(before, reduce(before, vote))).toContainEqual({
      path: "rounds.0.attested.0",
      before: undefined,
      after: expect.stringContaining('"seat":2'),
    });
  });

  test("is empty for equal views, and has at most CHANGES_MAX entries", () => {
    expect(changesOf(BEFORE_ALL, BEFORE_ALL)).toEqual([]);
    const far = manyEvents(2_000).reduce(reduce, BEFORE_ALL);
    expect(changesOf(BEFORE_ALL, far).length).toBeLessThanOrEqual(CHANGES_MAX);
  });
});
