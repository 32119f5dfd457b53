import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { append, CHECKPOINT_EVENTS_MAX, createTraceSegment, eventAt, lastSeq, stateAt } from "./history";
import { emptyView, reduce } from "./reduce";
import { manyEvents, numbered, someFact } from "./testing/testFacts";
import type { TraceEvent } from "./trace";
import type { View } from "./view";

const BASE = emptyView(null, null, { height: 0, id: "" as BlockId });

const dice = fc.array(fc.nat(), { minLength: 8, maxLength: 8 });

/** The naive way: everything from the beginning. */
const folded = (events: readonly TraceEvent[], seq: number): View => events.slice(0, seq).reduce(reduce, BASE);

function segmentOf(events: readonly TraceEvent[]) {
  const segment = createTraceSegment(BASE);
  for (const event of events) append(segment, event);
  return segment;
}

describe("a segment of a tab's event history", () => {
  test("returns the state that results from all events up to a given event, in any lookup order", () => {
    fc.assert(
      fc.property(fc.array(dice, { maxLength: 600 }), fc.array(fc.nat(700), { maxLength: 12 }), (thrown, looks) => {
        const events = numbered(thrown.map(someFact));
        const segment = segmentOf(events);
        for (const seq of looks)
          expect(stateAt(segment, seq)).toEqual(seq > events.length ? undefined : folded(events, seq));
      }),
      { numRuns: 60 },
    );
  });

  test("with 20,000 events returns any state within 200 ms, after the first lookup", () => {
    const segment = segmentOf(manyEvents(20_000));
    const startMs = performance.now();
    stateAt(segment, 20_000);
    // The first look makes the checkpoints; from then on none is further than one of them.
    expect(performance.now() - startMs).toBeLessThan(5_000);
    const looks = Array.from({ length: 50 }, (_, i) => 1 + ((i * 7_919) % 20_000));
    const spent = looks.map((seq) => {
      const beganMs = performance.now();
      stateAt(segment, seq);
      return performance.now() - beganMs;
    });
    expect(Math.max(...spent)).toBeLessThan(200);
    expect(segment.checkpoints.length).toBeGreaterThan(20_000 / CHECKPOINT_EVENTS_MAX - 2);
  });

  test("rejects an event that would leave a gap", () => {
    const events = manyEvents(3);
    const segment = segmentOf(events.slice(0, 1));
    expect(() => append(segment, events[2] as TraceEvent)).toThrow(/gaps/);
    expect([lastSeq(segment), eventAt(segment, 1)?.seq, eventAt(segment, 2)]).toEqual([1, 1, undefined]);
  });
});
