import { describe, expect, test } from "vitest";
import { committerOf } from "@/lib/protocol/chain/delegation";
import type { Effect } from "./effect";
import {
  attestation,
  block,
  commitment,
  finalityVote,
  nullified,
  nullifyVote,
  peerOf,
  proposal,
  status,
} from "./testing/testMessages";
import { createTestSeat, type TestSeat, type TestSeatOptions, votesAsked } from "./testing/testSeat";

const N = 7;
/** At height 1, seat r mod 7 commits in round r. */
const SILENT = 0;
const OTHERS = [2, 3, 4, 5, 6];

/** Seat 1, after round 0 has failed without the commitment of seat 0. */
function afterFailure(options: TestSeatOptions = {}): TestSeat {
  const seat = createTestSeat({ seat: 1, n: N, ...options });
  seat.fire("deadline");
  seat.store();
  seat.hear(2, nullified(OTHERS, { round: 0 }));
  return seat;
}

/** The others nullify the rounds before `round`, all at once. Returns the effects of entering `round`. */
const jumpTo = (seat: TestSeat, round: number): readonly Effect[] =>
  seat.hear(2, nullified(OTHERS, { round: round - 1 }));

const marked = ({ state }: TestSeat): number[] => state.bySeat.silent.map(({ seat }) => seat);

const notes = (effects: readonly Effect[]): string[] =>
  effects.flatMap((effect) =>
    effect.type === "note" && /^(silent|skipped)$/.test(effect.note.type) ? [effect.note.type] : [],
  );

const reasons = (effects: readonly Effect[]): number[] =>
  effects.flatMap((effect) =>
    effect.type === "persist" && effect.vote.type === "nullify" ? [effect.vote.reason] : [],
  );

describe("P44: a validator marks", () => {
  test("the committer whose commitment did not come", () => {
    const seat = afterFailure();
    expect(committerOf(seat.table, 1, 0)).toBe(SILENT);
    expect(marked(seat)).toEqual([SILENT]);
  });

  test("the proposer whose proposal did not come, and not its committer", () => {
    const seat = createTestSeat({ seat: 1, n: N });
    seat.hear(0, commitment(seat.table, 3, { round: 0 }));
    seat.hear(2, nullified([0, 2, 4, 5, 6], { round: 0 }));
    expect(marked(seat)).toEqual([3]);
  });

  test("no leader that has voted to nullify the round, or has proposed", () => {
    const voted = createTestSeat({ seat: 1, n: N });
    voted.hear(2, nullified([0, 2, 3, 4, 5], { round: 0 }));
    const proposed = createTestSeat({ seat: 1, n: N });
    proposed.hear(0, proposal(proposed.table, 0, block(proposed.table, 0, { round: 0 }), { round: 0 }));
    proposed.hear(2, nullified(OTHERS, { round: 0 }));
    expect([marked(voted), marked(proposed)]).toEqual([[], []]);
  });

  test("never itself", () => {
    expect(marked(afterFailure({ seat: SILENT, voteFloor: 2 }))).toEqual([]);
  });

  test("as an observer, no committer whose commitment the voters have seen", () => {
    const observer = createTestSeat({ seat: null, n: N });
    observer.hear(2, { ...nullified(OTHERS, { round: 0 }), reasons: OTHERS.map(() => 2) });
    expect(marked(observer)).toEqual([]);
  });
});

describe("P44: a mark", () => {
  test.each<[string, (seat: TestSeat) => Parameters<TestSeat["hear"]>[1]]>([
    ["a vote", (seat) => attestation(SILENT, block(seat.table, 2, { round: 1 }).blockId, { round: 1 })],
    ["a late vote", () => nullifyVote(SILENT, { round: 0 })],
    ["a vote inside a certificate", () => nullified([SILENT, 2, 3, 4, 5], { round: 1 })],
    ["a commitment", (seat) => commitment(seat.table, 2, { round: 7 })],
  ])("ends with %s of that seat", (_, message) => {
    const seat = afterFailure();
    seat.hear(SILENT, message(seat));
    expect(marked(seat)).toEqual([]);
  });
});

describe("P44: a Status", () => {
  /** Seat 0 commits in round 0 of this height too. */
  const HEIGHT = 1 + 100 * N;

  /** Seat 1 at that height. It has heard Status messages of seat 0 that were so many heights behind. */
  function afterLags(...lags: number[]): TestSeat {
    const seat = createTestSeat({ seat: 1, n: N });
    seat.dispatch({ type: "decided", tip: { ...seat.state.tip, height: HEIGHT - 1 }, certificate: null });
    for (const lag of lags) report(seat, lag);
    return seat;
  }
  const report = (seat: TestSeat, lag: number, voteFloor = 1) =>
    seat.hear(SILENT, status({ height: HEIGHT - lag, voteFloor }));
  function failRound(seat: TestSeat): number[] {
    seat.hear(2, nullified(OTHERS, { height: HEIGHT, round: 0 }));
    return marked(seat);
  }

  test.each([
    ["clears the mark of a validator that follows the chain", [], 16, 1, []],
    ["clears the mark of a validator that falls behind", [100], 117, 1, []],
    ["leaves the mark of a validator that returns far behind", [], 17, 1, [SILENT]],
    ["leaves the mark of a validator that catches up", [300, 100], 116, 1, [SILENT]],
    ["leaves the mark of a validator that may not vote", [], 0, HEIGHT + 1, [SILENT]],
  ])("%s", (_, before, lag, voteFloor, expected) => {
    const seat = afterLags(...before);
    expect(failRound(seat)).toEqual([SILENT]);
    report(seat, lag, voteFloor);
    expect(marked(seat)).toEqual(expected);
  });

  test.each([
    [20, 10],
    [600, 120],
  ])("that has lost %i heights prevents a mark for %i round lengths, even if it is repeated", (lag, rounds) => {
    const marks = [rounds - 1, rounds].map((waited) => {
      const seat = afterLags(0, lag);
      seat.wait(waited * seat.table.params.roundMs);
      report(seat, lag);
      return failRound(seat);
    });
    expect(marks).toEqual([[], [SILENT]]);
  });

  test("prevents no mark once its sender has caught up, or its link has closed", () => {
    const gone = afterLags(0, 100);
    gone.dispatch({ type: "peerDown", peer: peerOf(SILENT) });
    expect([afterLags(0, 100, 1), gone].map(failRound)).toEqual([[SILENT], [SILENT]]);
  });

  test("leaves the mark of a validator that has found a second signer, and only observes (P16)", () => {
    const [seat, observing] = [afterFailure(), createTestSeat({ seat: SILENT, n: N })];
    observing.fire("deadline");
    observing.storeInstead(finalityVote(SILENT, block(seat.table, 2, { round: 0 }).blockId, { round: 0 }));
    const sent = observing.dispatch({ type: "woke" }).flatMap((it) => (it.type === "broadcast" ? [it.message] : []));
    expect(sent).toMatchObject([{ type: "status" }]);
    for (const message of sent) if (message.type === "status") seat.hear(SILENT, message.status);
    expect(marked(seat)).toEqual([SILENT]);
  });

  test("protects no other seat, and lengthens no deadline", () => {
    const seat = afterLags();
    for (const lag of [0, 600]) seat.hear(3, status({ height: HEIGHT - lag }));
    expect(failRound(seat)).toEqual([SILENT]);
    expect(seat.pending("deadline")?.delayMs).toBe(seat.table.params.roundMs);
  });
});

describe("P44: a round", () => {
  test("of a silent committer is nullified at once, and the next committer commits ahead", () => {
    const effects = jumpTo(afterFailure(), 7);
    expect(reasons(effects)).toEqual([1]);
    expect(effects.filter(({ type }) => type === "prove")).toMatchObject([{ height: 1, round: 8 }]);
  });

  test("of a silent proposer is nullified as soon as the commitment draws it", () => {
    const seat = afterFailure();
    expect(votesAsked(jumpTo(seat, 2))).toEqual([]);
    expect(reasons(seat.hear(2, commitment(seat.table, SILENT, { round: 2 })))).toEqual([2]);
  });

  test("at a table with a clearing phase is skipped only if the host asks for it", () => {
    const params = { clearingMs: 200 };
    expect([false, true].map((alwaysSkips) => reasons(jumpTo(afterFailure({ params, alwaysSkips }), 7)))).toEqual([
      [],
      [1],
    ]);
  });

  test.each([
    ["at once", 0, ["silent", "skipped"]],
    ["at its deadline", 1, []],
  ])("that others end %s gives a host that does not skip its notes", (_, rounds, expected) => {
    const seat = afterFailure({ params: { clearingMs: 200 } });
    seat.hear(2, commitment(seat.table, SILENT, { round: 1 }));
    seat.wait(rounds * seat.table.params.roundMs);
    expect(notes(jumpTo(seat, 2))).toEqual(expected);
  });

  test("from 16 on has its whole deadline", () => {
    const seat = afterFailure();
    const votes = [13, 16].map((round) => {
      jumpTo(seat, round);
      return reasons(seat.hear(2, commitment(seat.table, SILENT, { round })));
    });
    expect(votes).toEqual([[2], []]);
  });

  test("that is skipped does not lengthen the deadlines, but the round that made the mark does", () => {
    const seat = afterFailure();
    expect(seat.state.current.leaderless).toBe(0);
    seat.hear(2, commitment(seat.table, SILENT, { round: 1 }));
    jumpTo(seat, 2);
    const factors = [3, 4].map((round) => {
      jumpTo(seat, round);
      return (seat.pending("deadline")?.delayMs ?? 0) / seat.table.params.roundMs;
    });
    expect(factors).toEqual([1, 2]);
  });
});
