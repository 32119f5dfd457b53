import { describe, expect, test } from "vitest";
import { type ChaosRecord, createRecord, HALT_MS, type SeenVote } from "./record";

const vote = (kind: SeenVote["kind"], value = "a", about: Partial<SeenVote> = {}): SeenVote => ({
  height: 5,
  round: 1,
  seat: 2,
  kind,
  value,
  ...about,
});

const seen = (...votes: readonly SeenVote[]): ChaosRecord => {
  const record = createRecord();
  for (const each of votes) record.see({ votes: [each], blocks: [], scandals: [] });
  return record;
};

describe("the monitor of a chaos run", () => {
  // P16.
  test.each<readonly [string, readonly SeenVote[], readonly string[]]>([
    ["no double vote if the same vote is seen twice", [vote("attest"), vote("attest")], []],
    [
      "no double vote for a proposal, an attestation and a finality vote in one round",
      [vote("propose"), vote("attest"), vote("finality")],
      [],
    ],
    [
      "no double vote for an attestation followed by a vote to give up the round",
      [vote("attest"), vote("nullify", "")],
      [],
    ],
    [
      "no double vote for attestations of different validators, rounds or heights",
      [
        vote("attest"),
        vote("attest", "b", { seat: 3 }),
        vote("attest", "b", { round: 2 }),
        vote("attest", "b", { height: 6 }),
      ],
      [],
    ],
    [
      "a double vote if a validator attests two blocks in one round",
      [vote("attest"), vote("attest", "b")],
      ["seat 2 at 5/1, attest: attest a, attest b"],
    ],
    [
      "a double vote if a validator proposes two blocks in one round",
      [vote("propose"), vote("propose", "b")],
      ["seat 2 at 5/1, propose: propose a, propose b"],
    ],
    [
      "a double vote if a validator votes both to finalize and to give up a round",
      [vote("finality"), vote("nullify", "")],
      ["seat 2 at 5/1, resolve: finality a, nullify "],
    ],
  ])("reports %s", (_story, votes, doubleVotes) => {
    expect(seen(...votes).verdict().doubleVotes).toEqual(doubleVotes);
  });

  test("reports a fork if it sees two different final blocks at one height", () => {
    const record = createRecord();
    for (const [height, id] of [
      [1, "a"],
      [2, "b"],
      [1, "a"],
      [2, "c"],
    ] as const)
      record.see({ votes: [], blocks: [{ height, id }], scandals: [] });
    expect(record.verdict().forks).toEqual([2]);
    expect(record.height).toBe(2);
  });

  test("counts a chain halt once, and ignores time without a quorum or without pending transactions", () => {
    const record = createRecord();
    const blockAt = (height: number): void => record.see({ votes: [], blocks: [{ height, id: "x" }], scandals: [] });
    blockAt(1);
    record.look(true, 0);
    record.look(true, HALT_MS);
    expect(record.verdict()).toMatchObject({ halts: 0, worstGapMs: HALT_MS });
    record.look(true, HALT_MS + 1);
    record.look(true, HALT_MS + 1_000);
    expect(record.verdict().halts).toBe(1);
    blockAt(2);
    record.look(true, HALT_MS + 2_000);
    // Time without a quorum, or without pending transactions, does not count as a halt.
    record.look(false, 2 * HALT_MS);
    record.look(false, 4 * HALT_MS);
    record.look(true, 4 * HALT_MS + 1_000);
    record.look(true, 5 * HALT_MS);
    expect(record.verdict()).toMatchObject({ halts: 1, worstGapMs: HALT_MS + 2_000 });
  });
});
