import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import type { BuiltBlock } from "./input";
import { block, nullified, proposal } from "./testing/testMessages";
import { createTestSeat, type TestSeat, votesAsked } from "./testing/testSeat";

const table = sampleTable(4, { clearingMs: 0 });
/** Seat 3 is drawn in every round of these tests; the seat under test is 1. */
const PROPOSER = 3;

const proposedTo = (seat: TestSeat, made: BuiltBlock, round = 0) =>
  seat.hear(PROPOSER, proposal(table, PROPOSER, made, { round }));

describe("P15: a new block's timestamp", () => {
  const params = { maxDriftMs: 500 };
  const ahead = (aheadMs: number, round = 0) => block(table, PROPOSER, { round }, { aheadMs });
  /** The wall clock stands 1 000 ms after the genesis. */
  const inTimeMs = 1_000 + 500;

  test.each([
    ["in the past is attested", 1, ["attest"]],
    ["exactly maxDriftMs in the future is attested", inTimeMs, ["attest"]],
    ["1 ms beyond maxDriftMs in the future is not attested on arrival", inTimeMs + 1, []],
    ["far in the future is not attested on arrival", inTimeMs + 1_000_000, []],
  ])("%s", (_, aheadMs, votes) => {
    const seat = createTestSeat({ seat: 1, params });
    proposedTo(seat, ahead(aheadMs));
    expect(votesAsked(seat.check(ahead(aheadMs)))).toEqual(votes);
  });

  test("may be the parent's plus one, whatever the wall clock says", () => {
    const seat = createTestSeat({ seat: 1, params });
    seat.wait(-100_000);
    proposedTo(seat, ahead(1));
    expect(votesAsked(seat.check(ahead(1)))).toEqual(["attest"]);
  });

  test("slightly in the future delays the attestation until the clock catches up", () => {
    const seat = createTestSeat({ seat: 1, params });
    proposedTo(seat, ahead(inTimeMs + 300));
    expect(votesAsked(seat.check(ahead(inTimeMs + 300)))).toEqual([]);
    expect(seat.pending("hold")?.delayMs).toBe(300);
    expect(votesAsked(seat.fire("hold"))).toEqual(["attest"]);
  });

  test("that will still be in the future when the round ends is not waited for", () => {
    const seat = createTestSeat({ seat: 1, params });
    proposedTo(seat, ahead(inTimeMs + table.params.roundMs));
    seat.check(ahead(inTimeMs + table.params.roundMs));
    expect(seat.pending("hold")).toBeUndefined();
  });

  test("still in the future at the deadline is reported as a clock error", () => {
    const seat = createTestSeat({ seat: 1, params });
    proposedTo(seat, ahead(90_000));
    seat.check(ahead(90_000));
    const detail = expect.stringMatching(/is 87000 ms ahead .* clock is wrong/);
    expect(seat.fire("deadline")).toContainEqual({
      type: "note",
      note: expect.objectContaining({ type: "refused", blockId: ahead(90_000).blockId, code: "clock-off", detail }),
    });
  });

  test("in the future is waited for only if the wait fits into the rest of the round", () => {
    const late = createTestSeat({ seat: 1, params });
    late.wait(1_500);
    proposedTo(late, ahead(inTimeMs + 1_500 + 600));
    late.check(ahead(inTimeMs + 1_500 + 600));
    expect(late.pending("hold")).toBeUndefined();
    const long = createTestSeat({ seat: 1, params });
    for (const round of [0, 1]) long.hear(2, nullified([0, 2, 3], { round }));
    proposedTo(long, ahead(inTimeMs + 3_000, 2), 2);
    long.check(ahead(inTimeMs + 3_000, 2));
    expect(long.pending("deadline")?.delayMs).toBe(4_000); // P14
    expect(long.pending("hold")?.delayMs).toBe(3_000);
  });

  test("is checked again if the wall clock went back during the wait", () => {
    const seat = createTestSeat({ seat: 1, params });
    proposedTo(seat, ahead(inTimeMs + 300));
    seat.check(ahead(inTimeMs + 300));
    const slow = present(seat.pending("hold"), "a timer for the proposal");
    seat.wait(200);
    // The timer runs on the monotonic clock; the wall clock is 100 ms behind it by now.
    expect(votesAsked(seat.dispatch({ type: "timer", timer: slow, lateMs: 0 }))).toEqual([]);
    expect(seat.pending("hold")?.delayMs).toBe(100);
    expect(votesAsked(seat.fire("hold"))).toEqual(["attest"]);
  });
});
