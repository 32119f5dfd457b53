import { describe, expect, test } from "vitest";
import type { Seat } from "@/lib/protocol/chain/ids";
import { quorum } from "@/lib/protocol/chain/quorum";
import type { BuiltBlock } from "./input";
import {
  attestation,
  attested,
  block,
  commitment,
  finalized,
  peerOf,
  proposal,
  tipAfter,
} from "./testing/testMessages";
import { broadcasts, createTestSeat, said, sentTo, type TestSeat } from "./testing/testSeat";

const N = 7;
/** It proposes in round 0. */
const PROPOSER = 3;
const ROUND = { round: 0 };
const QUORUM = [0, 2, 3, 4, 5].slice(0, quorum(N));
/** With seat 1 they are one more than a quorum. */
const NEAR = [0, 2, PROPOSER, 4, 5];

/** A seat that has just attested the proposal of seat 3. */
function voter(near: readonly Seat[], n = N, roundMs = 4_000): { seat: TestSeat; made: BuiltBlock } {
  const seat = createTestSeat({ seat: 1, n, params: { roundMs } });
  for (const other of near.filter((it) => it < n)) seat.dispatch({ type: "near", peer: peerOf(other) });
  const made = block(seat.table, PROPOSER, ROUND);
  seat.hear(PROPOSER, proposal(seat.table, PROPOSER, made, ROUND));
  seat.check(made);
  return { seat, made };
}

const votesTo = (effects: ReturnType<TestSeat["store"]>, other: Seat): string[] =>
  sentTo(effects, other).map((message) => (message.type === "vote" ? message.vote.type : message.type));

describe("P35: a seat votes", () => {
  test.each([
    ["the table is large", N, 4_000],
    ["its rounds are quick", 4, 1_000],
  ])("to the proposer alone if that is near and %s, in both phases", (_, n, roundMs) => {
    const { seat, made } = voter(NEAR, n, roundMs);
    const first = seat.store();
    expect([votesTo(first, PROPOSER), votesTo(first, 2), said(first)]).toEqual([["attest"], [], []]);
    seat.hear(PROPOSER, attested(made.blockId, QUORUM, ROUND));
    const second = seat.store();
    expect([votesTo(second, PROPOSER), votesTo(second, 2), said(second)]).toEqual([["finality"], [], []]);
  });

  test.each([
    ["the proposer is far", [0, 2, 4, 5, 6], N, 4_000],
    ["the near validators are no quorum", [2, PROPOSER, 4], N, 4_000],
    ["the table is small and has time", NEAR, 5, 1_001],
  ])("to everybody if %s", (_, near, n, roundMs) => {
    expect(said(voter(near, n, roundMs).seat.store())).toMatchObject([{ type: "attest", seat: 1 }]);
  });

  test("to everybody, what it has said and what comes later, if the proposer takes long", () => {
    const { seat, made } = voter(NEAR);
    seat.store();
    expect(said(seat.fire("collect"))).toMatchObject([{ type: "attest", seat: 1 }]);
    seat.hear(2, attested(made.blockId, QUORUM, ROUND));
    expect(said(seat.store())).toMatchObject([{ type: "finality", seat: 1 }]);
  });

  test("to everybody at once if the proposer is gone", () => {
    const { seat } = voter(NEAR);
    seat.store();
    expect(said(seat.dispatch({ type: "peerDown", peer: peerOf(2) }))).toEqual([]);
    expect(said(seat.dispatch({ type: "peerDown", peer: peerOf(PROPOSER) }))).toMatchObject([{ type: "attest" }]);
    seat.dispatch({ type: "peerUp", peer: peerOf(PROPOSER), seat: PROPOSER });
    seat.dispatch({ type: "near", peer: peerOf(PROPOSER) });
    expect(said(seat.dispatch({ type: "peerDown", peer: peerOf(PROPOSER) }))).toEqual([]);
  });

  test("by broadcast as soon as it loses its near quorum", () => {
    const { seat } = voter(NEAR);
    seat.store();
    const votes = [2, 4].map((other) => said(seat.dispatch({ type: "peerDown", peer: peerOf(other) })));
    expect(votes).toMatchObject([[], [{ type: "attest" }]]);
  });

  test("to everybody now and then, so that it is not taken for gone", () => {
    const { seat, made } = voter(NEAR);
    seat.wait(20_000);
    expect(said(seat.store())).toMatchObject([{ type: "attest" }]);
    seat.hear(PROPOSER, attested(made.blockId, QUORUM, ROUND));
    expect(said(seat.store())).toEqual([]);
  });
});

test("P35: a proposer that has not collected the votes of three heights in a row gets one try a minute", () => {
  const seat = createTestSeat({ seat: 1, n: N });
  for (const other of NEAR) seat.dispatch({ type: "near", peer: peerOf(other) });
  let parent = seat.state.tip;
  const toAll = [1, 2, 3, 4, 5, 6, 7, 8].map((height) => {
    if (height === 6) seat.wait(60_000);
    const at = { height, round: 0 };
    const made = block(seat.table, PROPOSER, at, { parent });
    seat.hear(PROPOSER, proposal(seat.table, PROPOSER, made, at));
    seat.check(made);
    const votes = said(seat.store()).length;
    if (votes === 0) seat.fire("collect");
    const certificate = finalized(made.blockId, QUORUM, at);
    seat.hear(2, certificate);
    parent = tipAfter(made);
    seat.dispatch({ type: "decided", tip: parent, certificate });
    return votes;
  });
  expect(toAll).toEqual([0, 0, 0, 1, 1, 1, 0, 1]);
});

describe("P35: the proposer", () => {
  /** Seat 1 has proposed, and votes of others come one by one. */
  function collected(near: readonly Seat[]) {
    const seat = createTestSeat({ seat: 1, n: N, poolWaiting: 1 });
    for (const other of near) seat.dispatch({ type: "near", peer: peerOf(other) });
    seat.hear(0, commitment(seat.table, 1, ROUND));
    const made = block(seat.table, 1, ROUND);
    seat.dispatch({ type: "built", height: 1, round: 0, block: made });
    const own = seat.store();
    const responses = QUORUM.map((other) => broadcasts(seat.hear(other, attestation(other, made.blockId, ROUND))));
    return { own: said(own).map(({ type }) => type), told: responses.flat().map(({ type }) => type) };
  }

  test("sends everybody the certificate when its last vote has come, and no vote of its own", () => {
    expect(collected(NEAR)).toEqual({ own: ["propose"], told: ["certificate"] });
  });

  test("sends its vote too if the near validators are no quorum, and only its vote if nobody is near", () => {
    expect(collected([0, 2, 4])).toEqual({ own: ["propose", "attest"], told: ["certificate"] });
    expect(collected([])).toEqual({ own: ["propose", "attest"], told: [] });
  });
});

test("P35: seats that the proposer has told of a decision are told by nobody else, and observers by all", () => {
  const { seat, made } = voter(NEAR);
  const certificate = finalized(made.blockId, QUORUM, ROUND);
  seat.dispatch({ type: "peerUp", peer: peerOf(99), seat: null });
  seat.hear(PROPOSER, certificate);
  const effects = seat.dispatch({ type: "decided", tip: tipAfter(made), certificate });
  expect([2, 6, 99].map((other) => votesTo(effects, other))).toEqual([[], [], ["status"]]);
});
