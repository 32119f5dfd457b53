import { describe, expect, test } from "vitest";
import { hashOf, sampleTable } from "@/lib/protocol/chain/testing/samples";
import type { Effect } from "@/lib/protocol/consensus/effect";
import {
  attestation,
  block,
  finalityVote,
  finalized,
  nullified,
  nullifyVote,
  peerOf,
  proposal,
  status,
  tipAfter,
} from "@/lib/protocol/consensus/testing/testMessages";
import { createTestSeat, said, sentTo, type TestSeat, votesAsked } from "@/lib/protocol/consensus/testing/testSeat";

const table = sampleTable(4, { clearingMs: 0 });
const made = block(table, 3, { round: 0 });
const QUORUM = [0, 2, 3];

const modeOf = (seat: TestSeat): string => seat.state.mode.type;
const notes = (effects: readonly Effect[], type: string) =>
  effects.flatMap((effect) => (effect.type === "note" && effect.note.type === type ? [effect.note] : []));

describe("P17: a validator whose store has lost votes", () => {
  const forgotten = attestation(1, made.blockId, { round: 0 });
  const at = (height: number) => finalized(hashOf(`tip ${height}`), QUORUM, { height, round: 0 });
  const standsAt = (height: number) =>
    status({ height: height + 1, tipId: at(height).blockId, tipCertificate: height === 0 ? null : at(height) });

  test("reports that it is recovering, and ignores the heights of other recovering validators", () => {
    const seat = createTestSeat({ seat: 1 });
    const told = seat.hear(2, forgotten).flatMap((effect) => (effect.type === "broadcast" ? [effect.message] : []));
    expect(told).toMatchObject([{ type: "status", status: { voteFloor: Number.MAX_SAFE_INTEGER } }]);
    for (const peer of [0, 2]) seat.hear(peer, standsAt(0));
    const raises = (effects: readonly Effect[]) => effects.some(({ type }) => type === "raiseFloor");
    expect(raises(seat.hear(3, status({ height: 1, voteFloor: 4 })))).toBe(false);
    expect(raises(seat.hear(3, standsAt(0)))).toBe(true);
  });

  test.each<readonly [string, (seat: TestSeat) => readonly Effect[]]>([
    ["a peer shows it its own vote", (seat) => seat.hear(2, forgotten)],
    [
      "a peer shows it its own vote of a later height",
      (seat) => seat.hear(2, attestation(1, made.blockId, { round: 3, height: 9 })),
    ],
    [
      "a peer shows it its own proposal",
      (seat) => seat.hear(2, proposal(table, 1, block(table, 1, { round: 0 }), { round: 0 })),
    ],
    [
      "a peer shows it its own proposal of a later height",
      (seat) => {
        const at = { round: 0, height: 9 };
        const { proposal: forgotten } = proposal(table, 1, block(table, 1, at), at);
        return seat.hearMessage(2, { type: "ownProposal", proposal: forgotten });
      },
    ],
    ["a certificate contains its vote", (seat) => seat.hear(2, nullified([1, 2, 3], { round: 0 }))],
    [
      "a later block's certificate contains its vote",
      (seat) =>
        seat.dispatch({
          type: "decided",
          tip: { ...tipAfter(made), height: 5 },
          certificate: finalized(made.blockId, [0, 1, 2], { height: 5, round: 0 }),
        }),
    ],
    ["the store reports the loss", (seat) => seat.dispatch({ type: "forgot" })],
    [
      "it is accused of votes it does not remember",
      (seat) => {
        const evidence = { first: finalityVote(1, made.blockId, { round: 8 }), second: nullifyVote(1, { round: 8 }) };
        return seat.hearMessage(2, { type: "evidence", evidence });
      },
    ],
  ])("starts recovery and stops voting when %s", (_, happen) => {
    const seat = createTestSeat({ seat: 1 });
    const effects = happen(seat);
    expect(modeOf(seat)).toBe("amnesiac");
    expect(notes(effects, "amnesia")).toMatchObject([{ heard: 0, needed: 3 }]);
    expect(effects.filter(({ type }) => type === "evidence")).toEqual([]);
    expect(effects.filter(({ type }) => type === "forgot")).toHaveLength(1);
    seat.hear(3, proposal(table, 3, made, { round: seat.state.current.round, height: seat.state.current.height }));
    seat.fire("deadline");
    expect(seat.asked).toEqual([]);
  });

  test("does not start recovery when shown an old vote that it has pruned on purpose", () => {
    const seat = createTestSeat({ seat: 1, voteFloor: 5 });
    seat.hear(2, forgotten);
    expect(modeOf(seat)).toBe("active");
  });

  test("does not send a vote that was still being persisted", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(3, proposal(table, 3, made, { round: 0 }));
    seat.check(made);
    seat.hear(2, attestation(1, hashOf("something else"), { round: 0 }));
    expect(said(seat.store())).toEqual([]);
  });

  test("recovers once a quorum reports their heights, and stores the highest plus 3 as its minimum voting height", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, forgotten);
    const raised = [
      seat.hear(0, standsAt(4)),
      seat.hear(2, standsAt(11)),
      seat.hear(2, standsAt(4)),
      seat.hear(3, standsAt(0)),
    ].map((effects) => effects.filter(({ type }) => type === "raiseFloor"));
    expect(raised).toEqual([[], [], [], [{ type: "raiseFloor", voteFloor: 14 }]]);
    expect(modeOf(seat)).toBe("amnesiac");
    expect(notes(seat.dispatch({ type: "floorRaised", voteFloor: 14 }), "voting")).toHaveLength(1);
    expect(seat.state).toMatchObject({ voteFloor: 14, mode: { type: "active" } });
  });

  test("votes only at or above its new minimum voting height after recovery", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, forgotten);
    for (const other of [0, 2, 3]) seat.hear(other, standsAt(0));
    const floor = 4; // Its own height is 1.
    seat.dispatch({ type: "floorRaised", voteFloor: floor });
    for (const height of [1, 2, 3, 4]) {
      expect(votesAsked(seat.fire("deadline"))).toEqual(height < floor ? [] : ["nullify"]);
      seat.dispatch({ type: "decided", tip: { ...tipAfter(made), height }, certificate: at(height) });
    }
  });

  test("keeps relaying and syncing during recovery", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, forgotten);
    seat.hear(2, nullified(QUORUM, { round: 0 }));
    expect(sentTo(seat.hear(3, status({ round: 1 })), 3)).toMatchObject([{ type: "certificate" }]);
    expect(seat.hear(2, standsAt(7))).toContainEqual({ type: "behind", peer: peerOf(2), height: 7, round: 0 });
  });

  test.each([2, 3])("cannot recover at a table of %i, and becomes a non-voting node", (n) => {
    const seat = createTestSeat({ n, seat: 1 });
    const effects = seat.hear(0, attestation(1, made.blockId, { round: 0 }));
    expect(effects).toContainEqual({ type: "standDown", reason: "memory-lost" });
    expect(seat.state.seat).toBeNull();
    expect(votesAsked(seat.fire("deadline"))).toEqual([]);
  });
});
