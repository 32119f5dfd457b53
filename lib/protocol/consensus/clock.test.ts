import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { TxId } from "@/lib/protocol/chain/ids";
import { hashOf, sampleTable } from "@/lib/protocol/chain/testing/samples";
import { deadlineMs } from "./clock";
import type { Effect } from "./effect";
import {
  block,
  commitment,
  finalized,
  nullified,
  nullifyVote,
  peerOf,
  proposal,
  tipAfter,
} from "./testing/testMessages";
import { broadcasts, createTestSeat, type TestSeat, votesAsked } from "./testing/testSeat";

const QUORUM = [0, 2, 3];
const table = sampleTable(4, { clearingMs: 0 });
const { roundMs, idleMs } = table.params;

const scheduled = (effects: readonly Effect[]): Record<string, number> =>
  Object.fromEntries(
    effects.flatMap((effect) => (effect.type === "schedule" ? [[effect.timer.kind, effect.timer.delayMs]] : [])),
  );

/** What is scheduled on entering each of the first rounds, one after the other. */
const deadlines = (seat: TestSeat, rounds: number, signers = QUORUM): (number | undefined)[] =>
  Array.from({ length: rounds }, (_, round) => {
    const deadline = seat.pending("deadline")?.delayMs;
    seat.hear(2, nullified(signers, { round, height: seat.state.current.height }));
    return deadline;
  });

describe("P14: round timeouts", () => {
  test("entering a round starts timers for the empty block, the halfway point, the deadline and any initial pause", () => {
    expect(scheduled(createTestSeat({ seat: 1 }).began)).toEqual({
      idle: idleMs,
      half: (idleMs + roundMs) / 2,
      deadline: roundMs,
    });
    expect(scheduled(createTestSeat({ seat: 1, poolWaiting: 1 }).began)).toMatchObject({ half: roundMs / 2 });
    expect(scheduled(createTestSeat({ seat: 1, params: { clearingMs: 200 } }).began)).toMatchObject({ clearing: 200 });
  });

  test("P13: a long deadline does not delay the first Status, which is repeated whenever the round's age has doubled", () => {
    const seat = createTestSeat({ seat: 1, poolWaiting: 1 });
    deadlines(seat, 8);
    expect(seat.pending("deadline")?.delayMs).toBe(16 * roundMs);
    const waits: number[] = [];
    for (let timer = seat.pending("half"); timer !== undefined; timer = seat.pending("half")) {
      waits.push(timer.delayMs / roundMs);
      expect(broadcasts(seat.fire("half"))).toMatchObject([{ type: "status" }]);
    }
    expect(waits).toEqual([1, 1, 2, 4]);
  });

  test("P13: while votes keep coming, an early Status waits until they have paused for a round", () => {
    const seat = createTestSeat({ seat: 1, poolWaiting: 1 });
    deadlines(seat, 8);
    seat.wait(roundMs / 2);
    seat.hear(2, nullifyVote(2, { round: 8 }));
    expect(broadcasts(seat.fire("half"))).toEqual([]);
    expect(seat.pending("half")?.delayMs).toBe(roundMs / 2);
    expect(broadcasts(seat.fire("half"))).toMatchObject([{ type: "status" }]);
  });

  test.each([
    [1, [1, 2, 4, 8, 16, 16]],
    [4, [1, 1, 2, 2, 4, 4, 8, 8, 16, 16, 16]],
    [7, [1, 1, 1, 2, 2, 2, 4, 4, 4, 8]],
  ])("a table of %i doubles its deadlines every f + 1 rounds, to sixteen times at most: %j", (n, factors) => {
    const seat = createTestSeat({ n, seat: null, params: { clearingMs: 200 } });
    // Every leader votes, so none is silent (P44).
    const all = Array.from({ length: n }, (_, signer) => signer);
    expect(deadlines(seat, factors.length, all)).toEqual(factors.map((factor) => factor * roundMs));
  });

  test.each([
    [16, [2, 4, 8, 16, 16]],
    [4, [1, 2, 2, 4, 4]],
  ])(
    "with %i validators, successive rounds that fail despite a proposal raise the timeout to %j times the base",
    (n, factors) => {
      const seat = createTestSeat({ n, seat: null });
      const after = factors.map((_, round) => {
        seat.hear(2, proposal(seat.table, 2, block(seat.table, 2, { round }), { round }));
        seat.hear(2, nullified(QUORUM, { round }));
        return seat.pending("deadline")?.delayMs;
      });
      expect(after).toEqual(factors.map((factor) => factor * roundMs));
    },
  );

  test("the rounds of a silent committer do not lengthen the deadlines, also at a table for teaching", () => {
    const seat = createTestSeat({ seat: null, params: { clearingMs: 200 } });
    // Seat 1 commits in rounds 1 and 5. Round 1 creates its mark.
    expect(deadlines(seat, 9)).toEqual([1, 1, 2, 2, 4, 4, 4, 8, 8].map((factor) => factor * roundMs));
  });

  test("a round whose committer is disconnected does not lengthen the deadlines", () => {
    const seat = createTestSeat({ seat: 1, links: [2, 3] });
    expect(deadlines(seat, 7)).toEqual([1, 1, 1, 2, 2, 2, 4].map((factor) => factor * roundMs));
  });

  test.each([
    ["do not raise the timeout if the proposer is disconnected", [2, 3], 1],
    ["raise the timeout if the proposer is connected", [0, 2, 3], 16],
  ])("eight rounds without a proposal %s", (_, links, factor) => {
    const seat = createTestSeat({ seat: 1, links });
    for (let round = 0; round < 8; round++) {
      const drawn = commitment(table, 0, { round });
      if (drawn.seat === 1) seat.dispatch({ type: "proved", commitment: drawn });
      else seat.hear(2, drawn);
      seat.hear(2, nullified(QUORUM, { round }));
    }
    expect(seat.pending("deadline")?.delayMs).toBe(factor * roundMs);
  });

  test("the doublings of failed rounds end with their height", () => {
    const seat = createTestSeat({ seat: 1 });
    const first = block(table, 3, { round: 0 });
    expect(deadlines(seat, 5).at(-1)).toBe(4 * roundMs);
    const certificate = finalized(first.blockId, QUORUM, { round: 5 });
    seat.hear(2, certificate);
    seat.check(first);
    seat.dispatch({ type: "decided", tip: tipAfter(first), certificate });
    expect(seat.pending("deadline")?.delayMs).toBe(roundMs);
  });
});

describe("P14: the timeout with which a height starts", () => {
  /** Times are in multiples of `roundMs`: until the proposal arrives, and from then until the decision. */
  type Decided = readonly [proposer: number, votes: number, before?: number];

  /** Decides heights, and returns the next one's deadline in multiples of `roundMs` after each. */
  function factors(...blocks: readonly Decided[]): number[] {
    const seat = createTestSeat({ seat: null, poolWaiting: 1 });
    return blocks.map((decided) => {
      decide(seat, decided);
      return deadlineMs(table, seat.state.current, 0) / roundMs;
    });
  }

  function decide(seat: TestSeat, [proposer, votes, before = 0]: Decided, round = 0): void {
    const at = { round, height: seat.state.current.height };
    const next = block(table, proposer, at, { parent: seat.state.tip, txIds: [hashOf<TxId>(`of ${at.height}`)] });
    const certificate = finalized(next.blockId, QUORUM, at);
    seat.wait(before * roundMs);
    seat.hear(proposer, proposal(table, proposer, next, at));
    seat.wait(votes * roundMs);
    seat.hear(2, certificate);
    seat.check(next);
    seat.dispatch({ type: "decided", tip: tipAfter(next), certificate });
  }

  const inTurn = (count: number, votes: number, before = 0): Decided[] =>
    Array.from({ length: count }, (_, at) => [at % 4, votes, before]);

  test.each([
    [0.25, 1],
    [0.3, 2],
    [0.9, 4],
    [1.9, 8],
    [15, 16],
  ])("is four vote times at least: with votes of %d rounds, it is %d rounds", (votes, factor) => {
    expect(factors(...inTurn(8, votes)).at(-1)).toBe(factor);
  });

  test("does not grow by the wait for transactions", () => {
    expect(new Set(factors(...inTurn(8, 0.05, idleMs / roundMs)))).toEqual(new Set([1]));
  });

  test("doubles once if the proposals are late, however late they are", () => {
    expect([1.2, 15].map((before) => Math.max(...factors(...inTurn(8, 0.05, before))))).toEqual([2, 2]);
  });

  test("does not grow by one proposer whose blocks are slow, but by two", () => {
    expect(factors(...inTurn(4, 0), [3, 0.9], [3, 0.9], [2, 0.9])).toEqual([1, 1, 1, 1, 1, 1, 4]);
  });

  test("shrinks gradually once the blocks are fast again", () => {
    const byTurn = factors(...inTurn(4, 0.9), ...inTurn(20, 0)).filter((_, at) => at % 4 === 3);
    expect(byTurn).toEqual([4, 4, 4, 2, 2, 1]);
  });

  test("stays as long as the last height needed, although the older blocks were fast", () => {
    const seat = createTestSeat({ seat: null, poolWaiting: 1 });
    for (const [proposer, votes] of [...inTurn(4, 0), [0, 1.9]] as const) {
      const { height } = seat.state.current;
      const round = votes === 0 ? 0 : 2;
      if (round > 0) seat.hear(2, nullified(QUORUM, { height, round: round - 1 }));
      decide(seat, [proposer, votes], round);
    }
    expect(deadlineMs(table, seat.state.current, 0) / roundMs).toBe(8);
  });

  test("grows only to four rounds if long pauses interrupt two blocks", () => {
    expect(factors(...inTurn(4, 0), [2, 300], [3, 300]).at(-1)).toBe(4);
  });
});

describe("P14: a timer", () => {
  test("is ignored if it was set for another height, another round, or another start of the same round", () => {
    const seat = createTestSeat({ seat: 1 });
    const deadline = seat.pending("deadline");
    if (deadline === undefined) throw new Error("a round has a deadline");
    for (const change of [{ height: 2 }, { round: 1 }, { entry: deadline.entry + 1 }, { entry: deadline.entry - 1 }])
      expect(seat.dispatch({ type: "timer", timer: { ...deadline, ...change }, lateMs: 0 })).toEqual([]);
    expect(votesAsked(seat.dispatch({ type: "timer", timer: deadline, lateMs: 0 }))).toEqual(["nullify"]);
  });

  test("from round 0 of the previous height is ignored in round 0 of the next height", () => {
    const seat = createTestSeat({ seat: 1 });
    const old = present(seat.pending("deadline"), "a deadline");
    const first = block(table, 3, { round: 0 });
    const certificate = finalized(first.blockId, QUORUM, { round: 0 });
    seat.dispatch({ type: "decided", tip: tipAfter(first), certificate });
    expect(seat.dispatch({ type: "timer", timer: old, lateMs: 0 })).toEqual([]);
  });

  test.each([
    ["at once", 0, true],
    ["at once", 1_000, true],
    ["only after a grace period", 1_001, false],
    ["only after a grace period", 600_000, false],
  ])("for the round's deadline causes a nullify vote %s if it fires %i ms late", (_, lateMs, judges) => {
    const seat = createTestSeat({ seat: 1 });
    const effects = seat.fire("deadline", lateMs);
    expect(broadcasts(effects)).toMatchObject([{ type: "status" }]); // P13
    expect(votesAsked(effects)).toEqual(judges ? ["nullify"] : []);
    if (judges) return;
    expect(seat.pending("deadline")?.delayMs).toBe(Math.ceil(roundMs / 4));
    expect(votesAsked(seat.fire("deadline"))).toEqual(["nullify"]);
  });

  test("that fires late twice causes a nullify vote, so a throttled tab cannot stall the round", () => {
    const seat = createTestSeat({ seat: 1 });
    expect(votesAsked(seat.fire("deadline", 60_000))).toEqual([]);
    expect(votesAsked(seat.fire("deadline", 60_000))).toEqual(["nullify"]);
    seat.hear(2, nullified(QUORUM, { round: 0 }));
    expect(votesAsked(seat.fire("deadline", 60_000))).toEqual([]); // The tab may have been suspended again.
  });
});

describe("P14: in a synchronous network", () => {
  /** Whatever seat 0 says reaches everybody `delayMs` later; all began at once. */
  function failedRounds(
    n: number,
    delayMs: number,
    untilMs: number,
  ): { readonly atMs: number; readonly round: number }[] {
    const params = { roundMs: 1_000, idleMs: 0 };
    const seats = Array.from({ length: n }, (_, seat) => createTestSeat({ n, seat, params, links: [] }));
    for (const seat of seats)
      for (const other of seats)
        if (seat !== other) {
          const index = seats.indexOf(other);
          seat.dispatch({ type: "peerUp", peer: peerOf(index), seat: index });
        }
    const beganMs = seats[0]?.nowMs ?? 0;
    const samples: { atMs: number; round: number }[] = [];
    const mail: { atMs: number; to: number; from: number; effects: readonly Effect[] }[] = [];
    for (let atMs = 0; atMs <= untilMs; atMs++) {
      for (const [index, seat] of seats.entries()) {
        seat.wait(beganMs + atMs - seat.nowMs);
        const due = mail.filter((sent) => sent.to === index && sent.atMs === atMs);
        const heard = due.flatMap(({ from, effects }) =>
          broadcasts(effects).flatMap((message) => seat.hearMessage(from, message)),
        );
        const deadline = seat.pending("deadline");
        const { enteredAtMs } = seat.state.current;
        const isDue = deadline !== undefined && seat.nowMs >= enteredAtMs + deadline.delayMs;
        const effects = [...heard, ...(isDue ? seat.fire("deadline") : []), ...seat.store()];
        if (broadcasts(effects).length === 0) continue;
        for (const [to] of seats.entries())
          if (to !== index) mail.push({ atMs: atMs + delayMs, to, from: index, effects });
      }
      samples.push({ atMs, round: seats[n - 1]?.state.current.round ?? -1 });
    }
    return samples;
  }

  // Nobody commits or proposes here, so every round fails and only the clock speaks.
  test.each([
    [4, 10],
    [7, 25],
  ])(
    "of %i validators with %i ms latency, each of the first f + 1 failed rounds lasts its timeout plus at most that latency",
    (n, delayMs) => {
      const f = Math.floor((n - 1) / 3);
      for (const { atMs, round } of failedRounds(n, delayMs, (f + 1) * 1_000 + 500)) {
        // round = (now − last_block_timestamp) / ROUND_DURATION, where each round ends one delay late.
        const printed = Math.floor(atMs / 1_000);
        const late = Math.floor((atMs - printed * delayMs) / 1_000);
        expect(round, `at ${atMs} ms`).toBeLessThanOrEqual(printed);
        expect(round, `at ${atMs} ms`).toBeGreaterThanOrEqual(Math.min(late, f + 1));
      }
    },
  );
});
