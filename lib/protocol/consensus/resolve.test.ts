import { describe, expect, test } from "vitest";
import { reject } from "@/lib/protocol/chain/rejection";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import { attestation, attested, block, commitment, nullified, nullifyVote, proposal } from "./testing/testMessages";
import { createTestSeat, said, type TestSeat, type TestSeatOptions, votesAsked } from "./testing/testSeat";

const table = sampleTable(4, { clearingMs: 0 });
const made = block(table, 3, { round: 0 });
const certificate = attested(made.blockId, [0, 2, 3], { round: 0 });
const BAD = reject("bad-log", "got one root, want another");

/** Seat 1, which has the block and holds it good. */
function withBlock(options: TestSeatOptions = {}): TestSeat {
  const seat = createTestSeat({ seat: 1, ...options });
  seat.hear(3, proposal(table, 3, made, { round: 0 }));
  seat.check(made);
  return seat;
}

describe("P9: a validator", () => {
  test("votes to finalize on its round's attestation certificate, and persists the vote with the certificate (P16)", () => {
    const seat = withBlock();
    seat.store();
    expect(votesAsked(seat.hear(2, certificate))).toEqual(["finality"]);
    expect(seat.asked).toMatchObject([{ slot: { kind: "resolve" }, certificates: [certificate] }]);
    expect(said(seat.store())).toMatchObject([{ type: "finality", seat: 1, blockId: made.blockId }]);
    expect(votesAsked(seat.hear(3, certificate))).toEqual([]);
  });

  test("P2: votes to finalize once a quorum of distinct validators has attested the same block", () => {
    const seat = withBlock();
    seat.store(); // Its own attestation is the first.
    expect(votesAsked(seat.hear(2, attestation(2, made.blockId, { round: 0 })))).toEqual([]);
    expect(votesAsked(seat.hear(2, attestation(2, made.blockId, { round: 0 })))).toEqual([]);
    const other = block(table, 3, { round: 0 }, { name: "other" });
    expect(votesAsked(seat.hear(0, attestation(0, other.blockId, { round: 0 })))).toEqual([]);
    expect(votesAsked(seat.hear(3, attestation(3, made.blockId, { round: 0 })))).toEqual(["finality"]);
  });

  test("may vote to finalize a block that it has not attested", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, certificate);
    expect(votesAsked(seat.check(made))).toEqual(["finality"]);
  });

  test("does not vote to finalize without the block body, and requests the body from the attesters", () => {
    const seat = createTestSeat({ seat: 1 });
    const effects = seat.hear(2, certificate);
    expect(votesAsked(effects)).toEqual([]);
    expect(effects).toContainEqual({
      type: "checkBlock",
      blockId: made.blockId,
      height: 1,
      parentId: table.networkId,
      header: null,
      txIds: null,
      holders: [0, 2, 3],
    });
  });

  test("does not vote to finalize a block that it found invalid", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, certificate);
    expect(votesAsked(seat.check(made, BAD))).toEqual([]);
  });

  test("does not vote to finalize after its nullify vote, even if that vote is not yet persisted", () => {
    const seat = withBlock();
    expect(votesAsked(seat.fire("deadline"))).toEqual(["nullify"]);
    expect(votesAsked(seat.hear(2, certificate))).toEqual([]);
    seat.store();
    expect(votesAsked(seat.hear(2, certificate))).toEqual([]);
  });

  test("does not vote to finalize in a round that it has left", () => {
    const seat = withBlock();
    seat.hear(2, nullified([0, 2, 3], { round: 0 }));
    expect(votesAsked(seat.hear(2, certificate))).toEqual([]);
  });

  test.each<readonly [string, TestSeatOptions]>([
    ["is not in the validator set", { seat: null }],
    ["is still waiting for peers after a restart (P17)", { restarted: true }],
    ["may sign only from a later height on (P17)", { voteFloor: 2 }],
  ])("does not vote to finalize if it %s", (_, options) => {
    expect(votesAsked(withBlock(options).hear(2, certificate))).toEqual([]);
  });
});

describe("P10: a validator", () => {
  test.each<readonly [string, number, (seat: TestSeat) => void]>([
    ["no commitment", 1, () => undefined],
    ["no proposal", 2, (seat) => seat.hear(0, commitment(table, 3, { round: 0 }))],
    [
      "an invalid proposal",
      3,
      (seat) => {
        seat.hear(3, proposal(table, 3, made, { round: 0 }));
        seat.check(made, BAD);
      },
    ],
    ["a missing body", 4, (seat) => seat.hear(3, proposal(table, 3, made, { round: 0 }))],
    [
      "no quorum",
      5,
      (seat) => {
        seat.hear(3, proposal(table, 3, made, { round: 0 }));
        seat.check(made);
      },
    ],
  ])("votes to nullify a round that times out with %s, and gives reason code %i", (_, reason, before) => {
    const seat = createTestSeat({ seat: 1 });
    before(seat);
    expect(votesAsked(seat.fire("deadline"))).toEqual(["nullify"]);
    expect(said(seat.store())).toContainEqual(expect.objectContaining({ type: "nullify", seat: 1, reason }));
  });

  test("votes to nullify before the deadline once f + 1 other validators have done so", () => {
    const seat = createTestSeat({ seat: 1 });
    expect(votesAsked(seat.hear(2, nullifyVote(2, { round: 0 })))).toEqual([]);
    expect(votesAsked(seat.hear(2, nullifyVote(2, { round: 0 }, 5)))).toEqual([]);
    expect(votesAsked(seat.hear(3, nullifyVote(3, { round: 0 })))).toEqual(["nullify"]);
    expect(said(seat.store())).toMatchObject([{ reason: 6 }]);
  });

  test.each([
    [2, 1],
    [3, 1],
    [4, 2],
    [7, 3],
    [10, 4],
  ])("at a table of %i votes to nullify once %i others have done so", (n, followed) => {
    const seat = createTestSeat({ n, seat: 0 });
    const votes = Array.from({ length: followed }, (_, i) =>
      votesAsked(seat.hear(i + 1, nullifyVote(i + 1, { round: 0 }))),
    );
    expect(votes.slice(0, -1).flat()).toEqual([]);
    expect(votes.at(-1)).toEqual(["nullify"]);
  });

  test("may vote to nullify after it has attested", () => {
    const seat = withBlock();
    expect(said(seat.store())).toMatchObject([{ type: "attest" }]);
    expect(votesAsked(seat.fire("deadline"))).toEqual(["nullify"]);
  });

  test("votes to nullify at most once per round", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.fire("deadline");
    expect(votesAsked(seat.hear(2, nullifyVote(2, { round: 0 })))).toEqual([]);
    expect(votesAsked(seat.hear(3, nullifyVote(3, { round: 0 })))).toEqual([]);
  });

  test("never votes to nullify after its finality vote, even at the deadline or if others do", () => {
    const seat = withBlock();
    expect(votesAsked(seat.hear(2, certificate))).toEqual(["finality"]);
    const later = [
      seat.hear(2, nullifyVote(2, { round: 0 })),
      seat.hear(3, nullifyVote(3, { round: 0 })),
      seat.store(),
      seat.fire("half"),
      seat.fire("deadline"),
    ].flatMap(votesAsked);
    expect(later).toEqual([]);
  });

  test("does not vote to nullify a future or past round", () => {
    const seat = createTestSeat({ seat: 1 });
    for (const other of [2, 3]) seat.hear(other, nullifyVote(other, { round: 1 }));
    expect(seat.asked).toEqual([]);
    seat.hear(2, nullified([0, 2, 3], { round: 1 }));
    for (const other of [2, 3]) seat.hear(other, nullifyVote(other, { round: 0 }));
    expect(seat.asked).toEqual([]);
  });

  test.each<readonly [string, TestSeatOptions]>([
    ["is not in the validator set", { seat: null }],
    ["is still waiting for peers after a restart (P17)", { restarted: true }],
    ["may sign only from a later height on (P17)", { voteFloor: 2 }],
  ])("does not vote to nullify if it %s", (_, options) => {
    expect(votesAsked(createTestSeat({ seat: 1, ...options }).fire("deadline"))).toEqual([]);
  });
});
