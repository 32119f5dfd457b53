import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { reject } from "@/lib/protocol/chain/rejection";
import { hashOf, sampleTable } from "@/lib/protocol/chain/testing/samples";
import type { BuiltBlock } from "./input";
import { attestation, attested, block, commitment, nullified, proofOf, proposal, status } from "./testing/testMessages";
import { createTestSeat, said, sentTo, type TestSeat, type TestSeatOptions, votesAsked } from "./testing/testSeat";

const table = sampleTable(4, { clearingMs: 0 });
const BAD = reject("bad-log", "got one root, want another");
/** Seat 3 is drawn in every round of these tests; the seat under test is 1. */
const PROPOSER = 3;
const fresh = (round = 0, name = ""): BuiltBlock => block(table, PROPOSER, { round }, { name });

function proposedTo(seat: TestSeat, made: BuiltBlock, round = 0): readonly string[] {
  return votesAsked(seat.hear(PROPOSER, proposal(table, PROPOSER, made, { round })));
}

describe("P8: a newly built block", () => {
  test("is attested once validated, and P16: the vote is sent only after it is persisted", () => {
    const seat = createTestSeat({ seat: 1 });
    const made = fresh();
    expect(proposedTo(seat, made)).toEqual([]);
    const checked = seat.check(made);
    expect(votesAsked(checked)).toEqual(["attest"]);
    expect(said(checked)).toEqual([]);
    expect(seat.asked).toMatchObject([{ blocks: [made.blockId], slot: { height: 1, round: 0, kind: "attest" } }]);
    expect(said(seat.store())).toMatchObject([{ type: "attest", seat: 1, blockId: made.blockId }]);
  });

  test("is fetched from the proposer and validated only once", () => {
    const seat = createTestSeat({ seat: 1 });
    const { blockId, header, txIds } = fresh();
    const asked = seat.hear(PROPOSER, proposal(table, PROPOSER, fresh(), { round: 0 }));
    expect(asked).toContainEqual({
      type: "checkBlock",
      blockId,
      height: 1,
      parentId: table.networkId,
      header,
      txIds,
      holders: [PROPOSER],
    });
    const again = seat.hear(2, proposal(table, PROPOSER, fresh(), { round: 0 }));
    expect(again.filter(({ type }) => type === "checkBlock")).toEqual([]);
  });

  test("is not attested if it is the round's second proposal, which becomes evidence", () => {
    const seat = createTestSeat({ seat: 1 });
    proposedTo(seat, fresh());
    const second = seat.hear(PROPOSER, proposal(table, PROPOSER, fresh(0, "other"), { round: 0 }));
    expect(second.filter(({ type }) => type === "evidence")).toHaveLength(1); // P18
    expect(votesAsked(seat.check(fresh(0, "other")))).toEqual([]);
    expect(votesAsked(seat.check(fresh()))).toEqual(["attest"]);
    expect(votesAsked(seat.check(fresh()))).toEqual([]);
  });

  test("is not attested if a quorum has attested another block in the round, even a block that the validator lacks", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, attested(fresh(0, "other").blockId, [0, 2, 3], { round: 0 }));
    proposedTo(seat, fresh());
    expect(votesAsked(seat.check(fresh()))).toEqual([]);
  });

  test("that arrives early is attested only when its round begins", () => {
    const seat = createTestSeat({ seat: 1 });
    const later = fresh(1);
    proposedTo(seat, later, 1);
    expect(votesAsked(seat.check(later))).toEqual([]);
    expect(votesAsked(seat.hear(2, nullified([0, 2, 3], { round: 0 })))).toEqual(["attest"]);
  });

  test("P14: is attested only after the pause at the start of the round", () => {
    const seat = createTestSeat({ seat: 1, params: { clearingMs: 200 } });
    proposedTo(seat, fresh());
    expect(votesAsked(seat.check(fresh()))).toEqual([]);
    expect(votesAsked(seat.fire("clearing"))).toEqual(["attest"]);
  });

  test.each<readonly [string, TestSeatOptions]>([
    ["a non-voting node", { seat: null }],
    ["a validator that is waiting for peers after a restart (P17)", { seat: 1, restarted: true }],
    ["a validator that may sign only from a later height on (P17)", { seat: 1, voteFloor: 2 }],
  ])("is not attested by %s", (_, options) => {
    const seat = createTestSeat(options);
    proposedTo(seat, fresh());
    expect(votesAsked(seat.check(fresh()))).toEqual([]);
  });

  test("P13: is attested when relayed by a peer that saw a different VRF proof of the same output", () => {
    const made = fresh();
    const relay = createTestSeat({ seat: 2 });
    relay.hear(0, { ...commitment(table, 3, { round: 0 }), proof: new Uint8Array(80).fill(77) });
    proposedTo(relay, made);
    const [message] = sentTo(relay.hear(1, status()), 1).filter(({ type }) => type === "proposal");
    const seat = createTestSeat({ seat: 1 });
    seat.hearMessage(2, present(message, "a relayed proposal"));
    expect(votesAsked(seat.check(made))).toEqual(["attest"]);
  });

  test("is not attested if it is invalid", () => {
    const seat = createTestSeat({ seat: 1 });
    proposedTo(seat, fresh());
    expect(votesAsked(seat.check(fresh(), BAD))).toEqual([]);
    expect(votesAsked(seat.check(fresh()))).toEqual([]); // A block is judged once.
  });

  test("P20: is not attested if it was validated against a different parent", () => {
    const seat = createTestSeat({ seat: 1 });
    proposedTo(seat, fresh());
    const { blockId, header, txIds } = fresh();
    const parentId = hashOf<BlockId>("elsewhere");
    const verdict = { type: "blockChecked", blockId, parentId, header, txIds, fault: null } as const;
    expect(votesAsked(seat.dispatch(verdict))).toEqual([]);
  });

  test("is not attested after the validator has voted to nullify the round", () => {
    const seat = createTestSeat({ seat: 1 });
    proposedTo(seat, fresh());
    expect(votesAsked(seat.fire("deadline"))).toEqual(["nullify"]);
    expect(votesAsked(seat.check(fresh()))).toEqual([]);
  });

  test("is not attested once the round has an attestation certificate", () => {
    const seat = createTestSeat({ seat: 1 });
    proposedTo(seat, fresh());
    seat.hear(2, attested(fresh().blockId, [0, 2, 3], { round: 0 }));
    expect(votesAsked(seat.check(fresh()))).toEqual(["finality"]);
  });

  test("is attested only with all earlier nullifications, which are requested once from the proposer", () => {
    const slots = [attestation(1, hashOf("earlier"), { round: 1 })];
    const seat = createTestSeat({ seat: 1, restarted: true, slots });
    seat.fire("listen");
    seat.hear(2, nullified([0, 2, 3], { round: 1 }));
    const made = fresh(2);
    const heard = seat.hear(PROPOSER, proposal(table, PROPOSER, made, { round: 2 }));
    expect(sentTo(heard, PROPOSER)).toMatchObject([{ type: "status", status: { round: 2 } }]);
    expect(sentTo(seat.check(made), PROPOSER)).toEqual([]);
    expect(votesAsked(seat.hear(PROPOSER, nullified([0, 2, 3], { round: 0 })))).toEqual(["attest"]);
  });
});

/** The same block with the draw of another round in its header: another block, then. */
function withDraw({ header, txIds }: BuiltBlock, round: number): BuiltBlock {
  const changed = { ...header, commitmentProof: proofOf(1, round) };
  return { blockId: blockIdOf(changed), header: changed, txIds };
}

describe("P7: a validator refuses a proposal that", () => {
  const carried = (carriedFrom: number, of: BuiltBlock) => ({
    carriedFrom,
    attestation: attested(of.blockId, [0, 2, 3], { round: 0 }),
  });

  test.each<readonly [string, Parameters<typeof proposal>]>([
    [
      "is not signed by the elected proposer (P6)",
      [table, 2, block(table, 2, { round: 1 }), { round: 1 }, { drawn: 3 }],
    ],
    ["presents an earlier round's block as newly built", [table, 3, fresh(0), { round: 1 }]],
    [
      "presents an earlier round's block as newly built, with this round's VRF output",
      [table, 3, withDraw(fresh(0), 1), { round: 1 }],
    ],
    ["presents another validator's block as its own", [table, 3, block(table, 2, { round: 1 }), { round: 1 }]],
    ["claims to re-propose a block from the same round", [table, 3, fresh(1), { round: 1 }, { carriedFrom: 1 }]],
    ["claims to re-propose a block from a later round", [table, 3, fresh(0), { round: 1 }, { carriedFrom: 2 }]],
    [
      "re-proposes a block that is newer than the cited certificate",
      [table, 3, fresh(1), { round: 1 }, carried(0, fresh(1))],
    ],
  ])("%s", (_, given) => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(2, nullified([0, 2, 3], { round: 0 }));
    const effects = seat.hear(given[1], proposal(...given));
    expect(effects).toContainEqual(
      expect.objectContaining({ note: expect.objectContaining({ type: "refused", round: 1 }) }),
    );
    expect(effects.filter((effect) => effect.type === "checkBlock" && effect.header !== null)).toEqual([]);
    expect(votesAsked(seat.check(given[2]))).toEqual([]);
  });
});

describe("P8: a carried (re-proposed) block", () => {
  const first = fresh(0);
  const certificate = attested(first.blockId, [0, 2, 3], { round: 0 });

  /** Seat 1 in round 2, with round 1 nullified. */
  function inRoundTwo(known: readonly Parameters<TestSeat["hear"]>[1][] = []): TestSeat {
    const seat = createTestSeat({ seat: 1 });
    for (const message of [...known, nullified([0, 2, 3], { round: 1 })]) seat.hear(2, message);
    expect(seat.state.current.round).toBe(2);
    return seat;
  }

  test("is attested given its attestation certificate and the nullifications of all rounds since", () => {
    const seat = inRoundTwo();
    seat.hear(3, proposal(table, 3, first, { round: 2 }, { carriedFrom: 0, attestation: certificate }));
    expect(votesAsked(seat.check(first))).toEqual(["attest"]);
    expect(seat.asked[0]?.certificates.map(({ type, round }) => `${type} ${round}`)).toEqual(
      expect.arrayContaining(["attest 0", "nullify 1"]),
    );
  });

  test("is not attested with the certificate of another block", () => {
    const seat = inRoundTwo();
    const other = attested(fresh(0, "other").blockId, [0, 2, 3], { round: 0 });
    seat.hear(3, proposal(table, 3, first, { round: 2 }, { carriedFrom: 0, attestation: other }));
    expect(votesAsked(seat.check(first))).toEqual([]);
  });

  test("is not attested until a missing nullification of an intermediate round arrives", () => {
    const slots = [attestation(1, first.blockId, { round: 2 })];
    const seat = createTestSeat({ seat: 1, restarted: true, slots });
    seat.fire("listen");
    seat.hear(2, nullified([0, 2, 3], { round: 2 }));
    seat.hear(3, proposal(table, 3, first, { round: 3 }, { carriedFrom: 0, attestation: certificate }));
    expect(votesAsked(seat.check(first))).toEqual([]);
    expect(votesAsked(seat.hear(3, nullified([0, 2, 3], { round: 1 })))).toEqual(["attest"]);
  });

  test("is attested even if the validator knows a higher certificate than the proposal cites", () => {
    const seat = inRoundTwo([attested(first.blockId, [0, 2, 3], { round: 1 })]);
    seat.hear(3, proposal(table, 3, first, { round: 2 }, { carriedFrom: 0, attestation: certificate }));
    expect(votesAsked(seat.check(first))).toContain("attest");
  });

  test("P15: is attested regardless of its timestamp", () => {
    const early = block(table, 3, { round: 0 }, { aheadMs: 10 ** 9 });
    const seat = inRoundTwo();
    const known = attested(early.blockId, [0, 2, 3], { round: 0 });
    seat.hear(3, proposal(table, 3, early, { round: 2 }, { carriedFrom: 0, attestation: known }));
    expect(votesAsked(seat.check(early))).toEqual(["attest"]);
  });
});
