import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { hashOf, sampleTable } from "@/lib/protocol/chain/testing/samples";
import type { Effect } from "./effect";
import {
  attestation,
  attested,
  block,
  finalityVote,
  finalized,
  nullified,
  nullifyVote,
  proposal,
  status,
  tipAfter,
} from "./testing/testMessages";
import { broadcasts, createTestSeat, decidedIn, type TestSeat, votesAsked } from "./testing/testSeat";

const table = sampleTable(4, { clearingMs: 0 });
const made = block(table, 3, { round: 0 });
const QUORUM = [0, 2, 3];
const graceMs = Math.ceil(table.params.roundMs / 4);

const entered = (effects: readonly Effect[]): string[] =>
  effects.flatMap((effect) =>
    effect.type === "note" && effect.note.type === "entered"
      ? [`${effect.note.height}/${effect.note.round} ${effect.note.cause}`]
      : [],
  );
const forwarded = (effects: readonly Effect[]) =>
  broadcasts(effects).flatMap((message) => (message.type === "certificate" ? [message.certificate] : []));

describe("P11: a nullification certificate", () => {
  test.each([0, 1, 5, 100])("of round %i starts the next round, P13: and is broadcast once", (round) => {
    const seat = createTestSeat({ seat: 1 });
    const certificate = nullified(QUORUM, { round });
    const effects = seat.hear(2, certificate);
    expect(entered(effects)).toEqual([`1/${round + 1} nullified`]);
    expect(forwarded(effects)).toEqual([certificate]);
    expect(forwarded(seat.hear(3, certificate))).toEqual([]);
  });

  test("is built from q individual votes, and keeps their reasons", () => {
    const seat = createTestSeat({ seat: 1 });
    const votes = QUORUM.map((other) => seat.hear(other, nullifyVote(other, { round: 0 }, 4)));
    expect(votes.slice(0, 2).flatMap(entered)).toEqual([]);
    expect(forwarded(votes[2] ?? [])).toMatchObject([{ type: "nullify", signers: QUORUM, reasons: [4, 4, 4] }]);
    expect(entered(votes[2] ?? [])).toEqual(["1/1 nullified"]);
  });

  test("of an earlier round does not start a new round", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, nullified(QUORUM, { round: 3 }));
    expect(entered(seat.hear(2, nullified(QUORUM, { round: 1 })))).toEqual([]);
    expect(seat.state.current.round).toBe(4);
  });

  test("P23: of the last allowed round does not start another round", () => {
    const seat = createTestSeat({ seat: 1 });
    expect(entered(seat.hear(2, nullified(QUORUM, { round: ROUNDS_MAX - 2 })))).toHaveLength(1);
    expect(entered(seat.hear(2, nullified(QUORUM, { round: ROUNDS_MAX - 1 })))).toEqual([]);
  });
});

describe("P11: an attestation certificate", () => {
  test("of a later round moves the validator to that round, where it may vote to finalize (P9)", () => {
    const seat = createTestSeat({ seat: 1 });
    const certificate = attested(made.blockId, QUORUM, { round: 2 });
    const effects = seat.hear(2, certificate);
    expect(entered(effects)).toEqual(["1/2 attested"]);
    expect(forwarded(effects)).toEqual([certificate]);
    expect(votesAsked(seat.check(made))).toEqual(["finality"]);
  });

  test("of the current round starts the next round after a nullify vote and the grace period, and is then broadcast", () => {
    const seat = createTestSeat({ seat: 1 });
    const certificate = attested(made.blockId, QUORUM, { round: 0 });
    expect(entered(seat.hear(2, certificate))).toEqual([]);
    expect(seat.pending("grace")?.delayMs).toBe(graceMs);
    seat.check(made);
    expect(entered(seat.hear(3, nullifyVote(3, { round: 0 })))).toEqual([]);
    const effects = seat.fire("grace");
    expect(entered(effects)).toEqual(["1/1 grace"]);
    expect(forwarded(effects)).toEqual([certificate]);
  });

  test("of the current round leaves time for queued finality votes until a validator votes to nullify", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, attested(made.blockId, QUORUM, { round: 0 }));
    expect(entered(seat.fire("grace"))).toEqual([]);
    expect(entered(seat.hear(3, nullifyVote(3, { round: 0 })))).toEqual(["1/1 grace"]);
  });

  test("of the current round starts the next round after the deadline and the grace period, without a nullify vote", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.wait(table.params.roundMs - 1);
    seat.hear(2, attested(made.blockId, QUORUM, { round: 0 }));
    expect(votesAsked(seat.check(made))).toEqual(["finality"]);
    const effects = seat.fire("deadline");
    expect([entered(effects), votesAsked(effects)]).toEqual([[], []]);
    expect(entered(seat.fire("grace"))).toEqual(["1/1 grace"]);
  });

  test("that arrives after the deadline starts the next round at once", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.fire("deadline");
    expect(entered(seat.hear(2, attested(made.blockId, QUORUM, { round: 0 })))).toEqual(["1/1 grace"]);
  });

  test("of an earlier round does not change the round", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, nullified(QUORUM, { round: 3 }));
    expect(entered(seat.hear(2, attested(made.blockId, QUORUM, { round: 3 })))).toEqual([]);
  });

  test("starts the grace timer only once, and the timer is ignored after its round has ended", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, attested(made.blockId, QUORUM, { round: 0 }));
    const grace = present(seat.pending("grace"), "a grace timer");
    seat.wait(graceMs / 2);
    const again = seat.hear(3, attestation(3, made.blockId, { round: 0 }));
    expect(again.filter(({ type }) => type === "schedule")).toEqual([]);
    seat.hear(2, nullified(QUORUM, { round: 0 }));
    expect(entered(seat.dispatch({ type: "timer", timer: grace, lateMs: 0 }))).toEqual([]);
    expect(seat.state.current.round).toBe(1);
  });
});

test.each<readonly [string, number, number, string]>([
  ["5", 2, 4, "1/5 nullified"],
  ["4", 3, 3, "1/4 nullified"],
  ["4", 4, 2, "1/4 attested"],
])(
  "P11: a validator enters round %s when it learns at once that round %i is attested and round %i nullified",
  (_, a, b, where) => {
    const seat = createTestSeat({ seat: 1, links: [2] });
    // Both in one input, as they come in one bundle.
    const bundle = proposal(
      table,
      3,
      made,
      { round: 6 },
      {
        carriedFrom: 0,
        attestation: attested(made.blockId, QUORUM, { round: a }),
        nullifications: [nullified(QUORUM, { round: b })],
      },
    );
    expect(entered(seat.hear(3, bundle))).toEqual([where]);
  },
);

describe("P12: a validator", () => {
  /** Seat 1, which has the block and holds it good. */
  function withBlock(): TestSeat {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(3, proposal(table, 3, made, { round: 0 }));
    seat.check(made);
    seat.store();
    return seat;
  }

  test("finalizes a block on q finality votes of one round", () => {
    const seat = withBlock();
    const votes = QUORUM.map((other) => seat.hear(other, finalityVote(other, made.blockId, { round: 0 })));
    expect(votes.slice(0, 2).flatMap(decidedIn)).toEqual([]);
    expect(votes.slice(2).flatMap(decidedIn)).toEqual([{ blockId: made.blockId, height: 1 }]);
    expect(decidedIn(seat.hear(2, finalized(made.blockId, QUORUM, { round: 0 })))).toEqual([]);
  });

  test.each([0, 3, 900])("finalizes a block on a certificate of round %i, whatever its own round is", (round) => {
    const seat = withBlock();
    seat.hear(2, nullified(QUORUM, { round: 1 }));
    expect(decidedIn(seat.hear(2, finalized(made.blockId, QUORUM, { round })))).toHaveLength(1);
  });

  test("does not combine finality votes of different rounds", () => {
    const seat = withBlock();
    seat.hear(0, finalityVote(0, made.blockId, { round: 0 }));
    seat.hear(2, finalityVote(2, made.blockId, { round: 0 }));
    expect(decidedIn(seat.hear(3, finalityVote(3, made.blockId, { round: 1 })))).toEqual([]);
  });

  test("fetches a missing block body before finalizing, and does not vote meanwhile", () => {
    const seat = createTestSeat({ seat: 1 });
    const effects = seat.hear(2, finalized(made.blockId, QUORUM, { round: 0 }));
    expect(decidedIn(effects)).toEqual([]);
    expect(effects.filter(({ type }) => type === "checkBlock")).toHaveLength(1);
    expect([...seat.fire("half"), ...seat.fire("deadline")].flatMap((effect) => votesAsked([effect]))).toEqual([]);
    expect(decidedIn(seat.check(made))).toHaveLength(1);
  });

  test("starts the next height at round 0 with fresh state once the final block is stored", () => {
    const seat = withBlock();
    seat.hear(2, nullified(QUORUM, { round: 1 }));
    const certificate = finalized(made.blockId, QUORUM, { round: 0 });
    seat.hear(2, certificate);
    const effects = seat.dispatch({ type: "decided", tip: tipAfter(made), certificate });
    expect(entered(effects)).toEqual(["2/0 decided"]);
    expect(seat.state.current).toMatchObject({ height: 2, round: 0, own: [], decision: null });
    expect(seat.state.current.blocks.size).toBe(0);
    expect([...seat.state.current.rounds]).toMatchObject([
      [0, { commitment: null, received: null, attestCertificate: null }],
    ]);
  });

  test("jumps forward to a synced tip, and never moves back to a lower height", () => {
    const seat = withBlock();
    const tip = { ...tipAfter(made), height: 9, id: hashOf<typeof made.blockId>("block 9") };
    const certificate = finalized(tip.id, QUORUM, { height: 9, round: 4 });
    expect(entered(seat.dispatch({ type: "decided", tip, certificate }))).toEqual(["10/0 decided"]);
    expect(seat.dispatch({ type: "decided", tip: tipAfter(made), certificate })).toEqual([]);
    expect(seat.state.current.height).toBe(10);
  });

  test("ignores a storage response that belongs to the previous height", () => {
    const seat = withBlock();
    seat.fire("deadline");
    const certificate = finalized(made.blockId, QUORUM, { round: 0 });
    seat.hear(2, certificate);
    seat.dispatch({ type: "decided", tip: tipAfter(made), certificate });
    expect(broadcasts(seat.store()).filter(({ type }) => type === "vote")).toEqual([]);
    expect(seat.state.current.own).toEqual([]);
  });
});

describe("P12: within one input", () => {
  const order = (effects: readonly Effect[]): string[] =>
    effects.flatMap((effect) => {
      if (effect.type === "persist") return [effect.vote.type];
      if (effect.type === "note" && effect.note.type === "entered") return [`enter ${effect.note.round}`];
      return effect.type === "decide" || effect.type === "prove" ? [effect.type] : [];
    });

  test("finalizing a block takes priority and suppresses all other steps", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(3, proposal(table, 3, made, { round: 0 }));
    const certificate = finalized(made.blockId, QUORUM, { round: 2 });
    seat.hear(2, certificate);
    seat.hear(2, nullified(QUORUM, { round: 0 }));
    expect(order(seat.check(made))).toEqual(["decide"]);
  });

  test("a validator enters the next round before it votes", () => {
    const seat = createTestSeat({ seat: 1 });
    const later = block(table, 3, { round: 1 });
    seat.hear(3, proposal(table, 3, made, { round: 0 }));
    seat.hear(3, proposal(table, 3, later, { round: 1 }));
    seat.check(later);
    expect(order(seat.hear(2, nullified(QUORUM, { round: 0 })))).toEqual(["enter 1", "attest"]);
  });

  test("the finality vote comes before attesting, and attesting before nullifying", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(3, proposal(table, 3, made, { round: 0 }));
    seat.hear(2, nullifyVote(2, { round: 0 }));
    seat.check(made);
    seat.hear(2, nullifyVote(3, { round: 0 }));
    expect(seat.asked.map(({ vote }) => vote.type)).toEqual(["attest", "nullify"]);
    const other = createTestSeat({ seat: 1 });
    other.hear(2, attested(made.blockId, QUORUM, { round: 0 }));
    other.hear(2, nullifyVote(2, { round: 0 }));
    expect(order(other.check(made))).toEqual(["finality"]);
  });

  test("a certificate inside a Status can advance the round", () => {
    const seat = createTestSeat({ seat: 1 });
    const heard = seat.hear(2, status({ round: 3, attestation: attested(made.blockId, QUORUM, { round: 3 }) }));
    expect(order(heard)).toEqual(["enter 3"]);
  });
});
