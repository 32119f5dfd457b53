import { describe, expect, test } from "vitest";
import { seatDelays } from "./lateness";
import { reduce } from "./reduce";
import { BLOCK, blockAt, drawn, entered, final, proposed, TABLE, viewOf } from "./testing/fixtures";
import type { TraceFact } from "./trace";
import { readBase } from "./traceBase";
import { DELAY_SAMPLES_MAX, EMPTY_SEAT, type View } from "./view";

type Timed = readonly [afterMs: number, fact: TraceFact];

const play = (facts: readonly Timed[], from: View = viewOf([])): View =>
  facts
    .toSorted(([a], [b]) => a - b)
    .reduce((view, [ms, fact]) => reduce(view, { ...fact, seq: view.seq + 1, at: 5_000 + ms, causeSeq: null }), from);

const pool = (waiting: number): TraceFact => ({ type: "pool", waiting, own: 0 });
const mode = (type: "paused" | "validating"): TraceFact => ({ type: "mode", mode: { type } });
const proposal = (txCount: number, carriedFrom: number | null): TraceFact => ({
  type: "proposed",
  height: 1,
  round: 0,
  proposer: 2,
  blockId: BLOCK,
  carriedFrom,
  txCount,
});

/** The round has a clearing time of 100 ms and a deadline of 1,000 ms. */
const ENTERED: Timed = [0, entered(0)];
const WAITING: Timed = [-50, pool(1)];
const DRAWN: Timed = [150, drawn(0, 0, 2)];
const PROPOSED: Timed = [800, proposed(0, 2)];
const ROUND = [WAITING, ENTERED, DRAWN, PROPOSED];

describe("the time that a proposer takes to propose", () => {
  test.each<[string, readonly Timed[], number]>([
    ["the proposer's election", ROUND, 650],
    ["the end of the pause at the round's start", [WAITING, ENTERED, [10, drawn(0, 0, 2)], PROPOSED], 700],
    ["the first transaction", [ENTERED, DRAWN, [500, pool(1)], [600, pool(2)], PROPOSED], 300],
    ["the next transaction's arrival if the mempool became empty", [...ROUND, [200, pool(0)], [700, pool(1)]], 100],
  ])("is measured from %s", (_, facts, delayMs) => {
    expect(play(facts).seats.map(({ delaysMs }) => delaysMs)).toEqual([[], [], [delayMs], []]);
  });

  test.each<[string, readonly Timed[]]>([
    ["the mempool is empty", [ENTERED, DRAWN, PROPOSED]],
    ["the last block may have emptied the mempool", [...ROUND, [-1, final(0)]]],
    ["the block is empty", [WAITING, ENTERED, DRAWN, [800, proposal(0, null)]]],
    ["the block is a re-proposal", [WAITING, ENTERED, DRAWN, [800, proposal(2, 0)]]],
    ["this node has not entered the round", [WAITING, DRAWN, PROPOSED]],
    ["this node was paused", [...ROUND, [200, mode("paused")], [799, mode("validating")]]],
    ["this node is behind", [...ROUND, [-20, { type: "behind", by: 5 }]]],
    [
      "this node synced the previous block",
      [[0, { type: "final", block: blockAt(0), synced: true }], ENTERED, [1, pool(1)], DRAWN, PROPOSED],
    ],
    ["this node slept", [WAITING, ENTERED, DRAWN, [30_000, proposed(0, 2)]]],
  ])("is not measured if %s", (_, facts) => {
    expect(play(facts).seats.flatMap(({ delaysMs }) => delaysMs)).toEqual([]);
  });

  test("is kept only for the latest proposals", () => {
    const full = viewWith([[], [], times(DELAY_SAMPLES_MAX, 1), []]);
    expect(play(ROUND, full).seats[2]?.delaysMs).toEqual([...times(DELAY_SAMPLES_MAX - 1, 1), 650]);
  });

  test("is also measured from an older exported event file that lacks the delay fields", () => {
    const { waitingSince: _, interruptedAt: __, seats, ...old } = viewOf([]);
    const base = readBase({ ...old, seats: seats.map(({ delaysMs: _, ...seat }) => seat) });
    expect(base.ok && play(ROUND, base.value).seats[2]?.delaysMs).toEqual([650]);
  });
});

const times = (count: number, ms: number): number[] => Array.from({ length: count }, () => ms);
const viewWith = (delays: readonly (readonly number[])[]): View => ({
  ...viewOf([]),
  seats: delays.map((delaysMs) => ({ ...EMPTY_SEAT, delaysMs })),
});

describe("late proposer detection", () => {
  const { roundMs } = TABLE.params;
  const [prompt, slow] = [times(8, 5), times(8, 0.8 * roundMs)];
  test.each<[string, readonly (readonly number[])[], readonly number[]]>([
    ["the only slow validator", [prompt, prompt, slow, prompt], [2]],
    ["two slow validators of seven", [prompt, slow, prompt, prompt, slow, prompt, prompt], [1, 4]],
    ["no validator that has too few samples", [prompt, prompt, slow.slice(1), prompt], []],
    ["no validator that was slow only a few times", [prompt, prompt, [...prompt, ...slow.slice(1)], prompt], []],
    ["no validator if this node's own link is slow", [prompt, slow, slow, slow], []],
    ["no validator if only one validator was measured", [[], [], slow, []], []],
  ])("flags %s", (_, delays, late) => {
    expect(seatDelays(viewWith(delays)).flatMap(({ seat, isLate }) => (isLate ? [seat] : []))).toEqual(late);
  });
});
