import { describe, expect, test } from "vitest";
import { TEST_TABLE } from "@/lib/trace/testing/testFacts";
import type { TraceEvent } from "@/lib/trace/trace";
import { matches } from "./eventMatch";
import { parseQuery } from "./eventQuery";
import { type FoundEvents, findEvents } from "./foundEvents";

const tableAt = () => TEST_TABLE;

const parsed = parseQuery("type:behind");
const terms = parsed.ok ? parsed.value : [];

/** Every third is asked for. @param life told by the events themselves */
const event = (seq: number, life = 1): TraceEvent => ({
  ...(seq % 3 === 0 ? { type: "behind", by: life } : { type: "unserved", by: life }),
  seq,
  at: seq,
  causeSeq: null,
});
const range = (from: number, until: number, life = 1) =>
  Array.from({ length: until - from + 1 }, (_, at) => event(from + at, life));

describe("incremental event search", () => {
  const growing = range(1, 90);
  const missing = [...range(1, 20), ...range(51, 90)];
  test.each([
    ["grows", [growing.slice(0, 40), growing.slice(0, 41), growing]],
    ["drops its oldest events", [growing.slice(0, 40), growing.slice(30, 60), growing.slice(59)]],
    ["has dropped all searched events", [growing.slice(0, 40), growing.slice(70)]],
    ["has sequence gaps", [missing.slice(0, 25), missing.slice(0, 40), missing.slice(5)]],
    ["is from a new session", [growing, range(1, 25, 2)]],
    ["is cleared and refilled", [growing, [], range(41, 85, 2)]],
    ["is rewound and then grows past its old end", [growing, range(41, 100, 2)]],
  ])("gives the same results as a full search when the event log %s", (_what, traces) => {
    let found: FoundEvents | null = null;
    for (const trace of traces) {
      found = findEvents(trace, terms, tableAt, found);
      expect(found.found).toEqual(trace.filter((it) => matches(terms, it, TEST_TABLE)));
    }
  });

  test("returns all events for an empty query", () => {
    expect(findEvents(growing, [], tableAt, null).found).toBe(growing);
  });
});
