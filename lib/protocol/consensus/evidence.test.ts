import { describe, expect, test } from "vitest";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { ConsensusMessage } from "@/lib/protocol/chain/messages";
import { reject } from "@/lib/protocol/chain/rejection";
import { hashOf, sampleTable } from "@/lib/protocol/chain/testing/samples";
import type { SlotMessage, Vote } from "@/lib/protocol/chain/votes";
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
import { createTestSeat, type TestSeat, votesAsked } from "./testing/testSeat";

const table = sampleTable(4, { clearingMs: 0 });
const [A, B] = [block(table, 3, { round: 0 }), block(table, 3, { round: 0 }, { name: "other" })];
const QUORUM = [0, 2, 3];
const LIAR = 2;

const accused = (effects: readonly Effect[]): Evidence[] =>
  effects.flatMap((effect) => (effect.type === "evidence" ? [effect.evidence] : []));
const evidenceMessage = (first: SlotMessage, second: SlotMessage): ConsensusMessage => ({
  type: "evidence",
  evidence: { first, second },
});

describe("P18: two conflicting messages signed by one validator", () => {
  test.each<readonly [string, Vote, Vote]>([
    ["two attestations", attestation(LIAR, A.blockId, { round: 0 }), attestation(LIAR, B.blockId, { round: 0 })],
    ["two finality votes", finalityVote(LIAR, A.blockId, { round: 0 }), finalityVote(LIAR, B.blockId, { round: 0 })],
    [
      "a nullify vote, then a finality vote",
      nullifyVote(LIAR, { round: 0 }),
      finalityVote(LIAR, B.blockId, { round: 0 }),
    ],
    [
      "a finality vote, then a nullify vote",
      finalityVote(LIAR, B.blockId, { round: 0 }),
      nullifyVote(LIAR, { round: 0 }),
    ],
  ])("are reported as double signing: %s", (_, first, second) => {
    const seat = createTestSeat({ seat: 1 });
    expect(accused(seat.hear(0, first))).toEqual([]);
    const effects = seat.hear(3, second);
    expect(accused(effects)).toHaveLength(1);
    expect(Object.values(accused(effects)[0] ?? {})).toEqual(expect.arrayContaining([first, second]));
  });

  test("are detected in the elected proposer's proposals", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(3, proposal(table, 3, A, { round: 0 }));
    expect(accused(seat.hear(3, proposal(table, 3, B, { round: 0 })))).toMatchObject([{ first: { seat: 3 } }]);
  });

  test("are detected if the first proposal was refused, and the valid second proposal is still attested", () => {
    const seat = createTestSeat({ seat: 1 });
    const another = block(table, 2, { round: 0 });
    seat.hear(3, proposal(table, 3, another, { round: 0 })); // Signed by the drawn seat, it shows another's block.
    expect(accused(seat.hear(3, proposal(table, 3, A, { round: 0 })))).toMatchObject([{ first: { seat: 3 } }]);
    expect(votesAsked(seat.check(A))).toEqual(["attest"]);
  });

  test("are detected inside certificates too", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.hear(0, attestation(LIAR, B.blockId, { round: 0 }));
    expect(accused(seat.hear(3, attested(A.blockId, QUORUM, { round: 0 })))).toMatchObject([{ first: { seat: LIAR } }]);
  });

  test("are both counted, so that equivocation cannot block either quorum", () => {
    const seat = createTestSeat({ seat: 1 });
    for (const vote of [nullifyVote(LIAR, { round: 0 }), finalityVote(LIAR, A.blockId, { round: 0 })])
      seat.hear(0, vote);
    const { nullifications, finalities } = seat.state.current.rounds.get(0) ?? {};
    expect([nullifications?.[LIAR]?.type, finalities?.[LIAR]?.type]).toEqual(["nullify", "finality"]);
  });
});

describe("P18: an honest validator", () => {
  test("is not accused for repeating a vote, even with a different signature or nullify reason", () => {
    const seat = createTestSeat({ seat: 1 });
    const effects = [
      attestation(LIAR, A.blockId, { round: 0 }),
      { ...attestation(LIAR, A.blockId, { round: 0 }), signature: new Uint8Array(64) },
      nullifyVote(LIAR, { round: 0 }, 1),
      nullifyVote(LIAR, { round: 0 }, 5),
      attestation(LIAR, B.blockId, { round: 1 }),
      finalityVote(LIAR, B.blockId, { round: 1 }),
    ].flatMap((vote) => seat.hear(LIAR, vote));
    expect(accused(effects)).toEqual([]);
  });

  test("stops signing on evidence against itself, because a second signer has its key", () => {
    const seat = createTestSeat({ seat: 1 });
    seat.fire("deadline");
    seat.store();
    const effects = seat.hearMessage(
      2,
      evidenceMessage(nullifyVote(1, { round: 0 }), finalityVote(1, A.blockId, { round: 0 })),
    );
    expect(accused(effects)).toEqual([]);
    expect(effects).toContainEqual({ type: "standDown", reason: "another-signer" });
  });
});

describe("P24: two conflicting finality certificates", () => {
  const [forA, forB] = [finalized(A.blockId, QUORUM, { round: 0 }), finalized(B.blockId, [1, 2, 3], { round: 1 })];
  const halts = (effects: readonly Effect[]) => effects.filter(({ type }) => type === "halt");
  /** A watcher: a seat would rather notice its own vote in the second one. */
  const watcher = (): TestSeat => createTestSeat({ seat: null });
  const decided = (): TestSeat => {
    const seat = watcher();
    seat.hear(3, proposal(table, 3, A, { round: 0 }));
    seat.check(A);
    seat.hear(2, forA);
    seat.dispatch({ type: "decided", tip: tipAfter(A), certificate: forA });
    return seat;
  };

  test.each<readonly [string, () => readonly Effect[], readonly FinalityCertificate[]]>([
    ["arrives after the first block is stored", () => decided().hear(2, forB), [forA, forB]],
    [
      "arrives while the first block is being stored",
      () => {
        const seat = watcher();
        seat.hear(2, forA);
        return seat.hear(2, forB);
      },
      [forA, forB],
    ],
    [
      "arrives in the Status message of a peer on the other fork",
      () => decided().hear(2, status({ height: 2, tipId: B.blockId, tipCertificate: forB })),
      [forA, forB],
    ],
    [
      "arrives in a Status message while the first block is being stored",
      () => {
        const seat = watcher();
        seat.hear(2, forA);
        return seat.hear(2, status({ height: 2, tipId: B.blockId, tipCertificate: forB }));
      },
      [forA, forB],
    ],
    [
      "is built locally from votes",
      () => {
        const seat = watcher();
        seat.hear(2, forA);
        return [1, 2, 3].flatMap((voter) => seat.hear(voter, finalityVote(voter, B.blockId, { round: 1 })));
      },
      [forA, forB],
    ],
  ])("halt the validator, and are reported, if the second certificate %s", (_, happen, certificates) => {
    const effects = halts(happen());
    expect(effects).toHaveLength(1);
    expect(effects[0]).toMatchObject({ certificates });
  });

  test("halt the validator once if the conflict is found in the store", () => {
    const seat = createTestSeat({ seat: 1 });
    expect(halts(seat.dispatch({ type: "forked", certificates: [forA, forB] }))).toHaveLength(1);
    expect(halts(seat.dispatch({ type: "forked", certificates: [forA, forB] }))).toEqual([]);
  });

  test("make the halted validator ignore further inputs", () => {
    const seat = decided();
    seat.hear(2, forB);
    for (const effects of [
      seat.fire("deadline"),
      seat.hear(2, nullified(QUORUM, { round: 0, height: 2 })),
      seat.dispatch({ type: "pool", waiting: 3 }),
    ])
      expect(effects).toEqual([]);
  });

  test("must differ in the block: different rounds or signers alone are not a fork", () => {
    const again = finalized(A.blockId, [0, 1, 2], { round: 7 });
    expect(halts(decided().hear(2, again))).toEqual([]);
    const seat = watcher();
    seat.hear(2, forA);
    expect(halts(seat.hear(2, again))).toEqual([]);
    expect(halts(seat.hear(2, status({ height: 2, tipId: A.blockId, tipCertificate: again })))).toEqual([]);
  });

  test("must have the same height: different heights are not a fork", () => {
    const next = finalized(hashOf<BlockId>("block 2"), QUORUM, { height: 2, round: 0 });
    expect(halts(decided().hear(2, next))).toEqual([]);
  });
});

test("P20: an invalid proposal gets no vote, and is reported with its error code", () => {
  const seat = createTestSeat({ seat: 1 });
  seat.hear(3, proposal(table, 3, A, { round: 0 }));
  const effects = seat.check(A, reject("duplicate-transaction", "got it again"));
  expect(effects).toContainEqual({
    type: "note",
    note: {
      type: "refused",
      height: 1,
      round: 0,
      blockId: A.blockId,
      code: "duplicate-transaction",
      detail: "got it again",
    },
  });
  expect(votesAsked(effects)).toEqual([]);
});
