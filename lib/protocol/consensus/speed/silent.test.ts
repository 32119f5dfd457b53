import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { committerOf } from "@/lib/protocol/chain/delegation";
import type { Effect } from "@/lib/protocol/consensus/effect";
import { emptyHeight } from "@/lib/protocol/consensus/rounds";
import {
  attestation,
  block,
  commitment,
  finalityVote,
  nullified,
  nullifyVote,
  proposal,
  status,
} from "@/lib/protocol/consensus/testing/testMessages";
import {
  createTestSeat,
  sentTo,
  type TestSeat,
  type TestSeatOptions,
  votesAsked,
} from "@/lib/protocol/consensus/testing/testSeat";
import { followsBySync, isSkippingSilentLeader } from "./silent";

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

describe("P44: after a failed round", () => {
  test("a validator marks the committer as silent if no commitment arrived", () => {
    const seat = afterFailure();
    expect(committerOf(seat.table, 1, 0)).toBe(SILENT);
    expect(marked(seat)).toEqual([SILENT]);
  });

  test("a validator marks the proposer as silent, and not the committer, if only the proposal is missing", () => {
    const seat = createTestSeat({ seat: 1, n: N });
    seat.hear(0, commitment(seat.table, 3, { round: 0 }));
    seat.hear(2, nullified([0, 2, 4, 5, 6], { round: 0 }));
    expect(marked(seat)).toEqual([3]);
  });

  test("a leader is not marked as silent if it has proposed or has voted to nullify the round", () => {
    const voted = createTestSeat({ seat: 1, n: N });
    voted.hear(2, nullified([0, 2, 3, 4, 5], { round: 0 }));
    const proposed = createTestSeat({ seat: 1, n: N });
    proposed.hear(0, proposal(proposed.table, 0, block(proposed.table, 0, { round: 0 }), { round: 0 }));
    proposed.hear(2, nullified(OTHERS, { round: 0 }));
    expect([marked(voted), marked(proposed)]).toEqual([[], []]);
  });

  test("a validator never marks itself as silent", () => {
    expect(marked(afterFailure({ seat: SILENT, voteFloor: 2 }))).toEqual([]);
  });

  test("a non-voting node that missed the commitment does not mark the committer as silent if the votes blame the proposer", () => {
    const observer = createTestSeat({ seat: null, n: N });
    observer.hear(2, { ...nullified(OTHERS, { round: 0 }), reasons: OTHERS.map(() => 2) });
    expect(marked(observer)).toEqual([]);
  });
});

describe("P44: when several validators leave together", () => {
  /** Seats 0 and 1 commit in rounds 0 and 1, and are away. The others have nullified round 0. */
  function inRoundOne(own: number | null): TestSeat {
    const seat = createTestSeat({ seat: own, n: N, params: { clearingMs: 200 } });
    seat.fire("clearing");
    seat.fire("deadline");
    if (own !== null) seat.store();
    seat.hear(3, nullified(OTHERS, { round: 0 }));
    return seat;
  }

  test("a validator skips the next absent leader after the clearing phase, and says so", () => {
    const seat = inRoundOne(2);
    expect(marked(seat)).toEqual([0]);
    const effects = seat.fire("clearing");
    expect([marked(seat), notes(effects), reasons(effects)]).toEqual([[0, 1], ["silent"], [1]]);
    expect(notes(jumpTo(seat, 2))).toEqual(["skipped"]);
  });

  test("a slow validator keeps its turn if its vote arrives within the clearing phase", () => {
    const seat = inRoundOne(2);
    seat.hear(1, nullifyVote(1, { round: 0 }));
    expect([reasons(seat.fire("clearing")), marked(seat)]).toEqual([[], [0]]);
  });

  test("a slow validator is not marked when a leader that is known to be silent fails again", () => {
    const seat = inRoundOne(2);
    const height = 1 + N;
    seat.dispatch({ type: "decided", tip: { ...seat.state.tip, height: height - 1 }, certificate: null });
    seat.fire("deadline");
    seat.store();
    seat.hear(3, nullified(OTHERS, { height, round: 0 }));
    expect([reasons(seat.fire("clearing")), seat.state.current.round, marked(seat)]).toEqual([[], 1, [0]]);
  });

  test("an observer, which sees few votes, marks only the leader, and still knows that a round was skipped", () => {
    const observer = inRoundOne(null);
    observer.fire("clearing");
    expect(marked(observer)).toEqual([0]);
    expect(notes(jumpTo(observer, 2))).toEqual(["skipped", "silent"]);
  });
});

describe("P44: a validator that is marked as silent", () => {
  test.each<[string, (seat: TestSeat) => Parameters<TestSeat["hear"]>[1]]>([
    ["a vote", (seat) => attestation(SILENT, block(seat.table, 2, { round: 1 }).blockId, { round: 1 })],
    ["a late vote", () => nullifyVote(SILENT, { round: 0 })],
    ["a vote inside a certificate", () => nullified([SILENT, 2, 3, 4, 5], { round: 1 })],
    ["a commitment", (seat) => commitment(seat.table, 2, { round: 7 })],
  ])("is no longer marked once %s arrives from it", (_, message) => {
    const seat = afterFailure();
    seat.hear(SILENT, message(seat));
    expect(marked(seat)).toEqual([]);
  });
});

describe("P44: a Status message", () => {
  /** Seat 0 commits in round 0 of this height too. */
  const HEIGHT = 1 + 100 * N;

  /** Seat 1 at that height, after it has marked seat 0. */
  function withMark(options: TestSeatOptions = {}): TestSeat {
    const seat = createTestSeat({ seat: 1, n: N, ...options });
    reach(seat, HEIGHT);
    seat.hear(2, nullified(OTHERS, { height: HEIGHT, round: 0 }));
    return seat;
  }
  const reach = (seat: TestSeat, height: number) =>
    seat.dispatch({ type: "decided", tip: { ...seat.state.tip, height: height - 1 }, certificate: null });

  test.each([
    ["clears the silent mark of a validator that follows the chain", 16, 1, []],
    ["keeps a validator marked as silent if it is far behind", 17, 1, [SILENT]],
    ["keeps its sender marked as silent if the sender may not yet vote at this height", 0, HEIGHT + 1, [SILENT]],
  ])("%s", (_, lag, voteFloor, expected) => {
    const seat = withMark();
    expect(marked(seat)).toEqual([SILENT]);
    seat.hear(SILENT, status({ height: HEIGHT - lag, voteFloor }));
    expect(marked(seat)).toEqual(expected);
  });

  test.each([
    ["clears the silent mark if its height ended two deadlines ago, however many heights have followed", 2, []],
    ["keeps the silent mark if its height ended earlier", 2.5, [SILENT]],
  ])("%s", (_, rounds, expected) => {
    const seat = withMark();
    reach(seat, HEIGHT + 1);
    seat.wait(rounds * seat.table.params.roundMs);
    reach(seat, HEIGHT + 1_000);
    seat.hear(SILENT, status({ height: HEIGHT, voteFloor: 1 }));
    expect(marked(seat)).toEqual(expected);
  });

  test.each([
    ["from many heights behind protects its sender from a new mark for two deadlines", 2, []],
    ["from many heights behind does not protect its sender for longer", 2.5, [SILENT]],
  ])("%s", (_, rounds, expected) => {
    const [seat, height] = [withMark(), HEIGHT + 10 * N];
    reach(seat, height);
    seat.hear(SILENT, status({ height: HEIGHT, voteFloor: 1 }));
    seat.wait(rounds * seat.table.params.roundMs);
    seat.hear(2, nullified(OTHERS, { height, round: 0 }));
    expect(marked(seat)).toEqual(expected);
  });

  test("does not replace the consensus messages to a silent validator before roundMs has passed", () => {
    const seat = withMark();
    seat.wait(seat.table.params.roundMs - 1);
    reach(seat, HEIGHT + 1_000);
    expect(followsBySync(seat.table, seat.state, SILENT)).toBe(false);
  });

  test("is all that is sent to a validator that has been silent for five heights and roundMs, once per half roundMs", () => {
    const seat = withMark();
    seat.wait(seat.table.params.roundMs);
    const isBySync = [4, 5].map((heights) => {
      reach(seat, HEIGHT + heights);
      return followsBySync(seat.table, seat.state, SILENT);
    });
    expect(isBySync).toEqual([false, true]);
    const told = [6, 7, 8, 9].map((heights) => {
      seat.wait(seat.table.params.roundMs / 4);
      return sentTo(reach(seat, HEIGHT + heights), SILENT).map(({ type }) => type);
    });
    expect(told).toEqual([[], ["status"], [], ["status"]]);
    expect(sentTo(seat.fire("half"), SILENT)).toMatchObject([{ type: "status" }]);
  });

  test("does not replace the consensus messages to a silent validator if skipping silent leaders is off", () => {
    const seat = withMark({ params: { clearingMs: 200 } });
    reach(seat, HEIGHT + 100);
    expect([marked(seat), followsBySync(seat.table, seat.state, SILENT)]).toEqual([[SILENT], false]);
  });

  test("keeps its sender marked as silent if the sender has stopped voting because another process signs with its key (P16)", () => {
    const [seat, observing] = [afterFailure(), createTestSeat({ seat: SILENT, n: N })];
    observing.fire("deadline");
    observing.storeInstead(finalityVote(SILENT, block(seat.table, 2, { round: 0 }).blockId, { round: 0 }));
    const sent = observing.dispatch({ type: "woke" }).flatMap((it) => (it.type === "broadcast" ? [it.message] : []));
    expect(sent).toMatchObject([{ type: "status" }]);
    for (const message of sent) if (message.type === "status") seat.hear(SILENT, message.status);
    expect(marked(seat)).toEqual([SILENT]);
  });
});

describe("P44: a round", () => {
  test("whose committer is marked as silent gets a nullify vote at once, and the next committer computes its VRF proof early", () => {
    const effects = jumpTo(afterFailure(), 7);
    expect(reasons(effects)).toEqual([1]);
    expect(effects.filter(({ type }) => type === "prove")).toMatchObject([{ height: 1, round: 8 }]);
  });

  test("gets a nullify vote as soon as the VRF elects a proposer that is marked as silent", () => {
    const seat = afterFailure();
    expect(votesAsked(jumpTo(seat, 2))).toEqual([]);
    expect(reasons(seat.hear(2, commitment(seat.table, SILENT, { round: 2 })))).toEqual([2]);
  });

  test.each([
    { clearingMs: 0, alwaysSkips: false, skipped: [0, 4] },
    { clearingMs: 200, alwaysSkips: true, skipped: [0, 4] },
    { clearingMs: 200, alwaysSkips: false, skipped: [4] },
  ])(
    "of a silent leader with $clearingMs ms of clearing and alwaysSkips $alwaysSkips is skipped if it is one of $skipped",
    ({ clearingMs, alwaysSkips, skipped }) => {
      const isSkipped = (round: number): boolean => {
        const { table, state } = afterFailure({ params: { clearingMs }, alwaysSkips });
        const height = present(
          [1, 2, 3, 4].find((each) => committerOf(table, each, round) === SILENT),
          "a height",
        );
        return isSkippingSilentLeader(table, { ...state, current: { ...emptyHeight(height, 0), round } });
      };
      expect([0, 4].filter(isSkipped)).toEqual(skipped);
    },
  );

  test.each([
    ["at once is reported as skipped", 0, ["skipped"]],
    ["soon after a long clearing phase is reported as skipped", 0.65, ["skipped"]],
    ["at the deadline is not reported as skipped", 1, []],
  ])("of a silent proposer that peers nullify %s", (_, rounds, expected) => {
    const seat = afterFailure({ params: { roundMs: 1_000, clearingMs: 600, idleMs: 100 } });
    seat.hear(2, commitment(seat.table, SILENT, { round: 1 }));
    seat.wait(rounds * seat.table.params.roundMs);
    expect(notes(jumpTo(seat, 2))).toEqual(expected);
  });

  test("that follows the round which has marked its leader is skipped only after the clearing phase", () => {
    const seat = afterFailure({ params: { clearingMs: 200 } });
    expect(reasons(seat.hear(2, commitment(seat.table, SILENT, { round: 1 })))).toEqual([]);
    expect(reasons(seat.fire("clearing"))).toEqual([2]);
  });

  test("numbered 16 or higher is not skipped, even if its leader is silent", () => {
    const seat = afterFailure();
    const votes = [13, 16].map((round) => {
      jumpTo(seat, round);
      return reasons(seat.hear(2, commitment(seat.table, SILENT, { round })));
    });
    expect(votes).toEqual([[2], []]);
  });

  test("that is skipped for a silent leader does not lengthen later timeouts, unlike a round that timed out", () => {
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
