import { describe, expect, test } from "vitest";
import { hexId, NAMES } from "@/lib/protocol/chain/testing/samples";
import { block, proposed, txId } from "@/lib/trace/testing/samples";
import type { TraceEvent, TraceFact } from "@/lib/trace/trace";
import { txStages } from "./txStages";

const ID = txId(7);
const BLOCK = block(3, { id: hexId(0x9f) as never, txIds: [ID] });
const ITS = { id: BLOCK.id, height: 3, round: 0, proposer: 2 };
const VALIDATORS = NAMES.map((name) => ({ name }));

/** A second apart from the first on. */
const eventsOf = (...facts: readonly TraceFact[]): TraceEvent[] =>
  facts.map((fact, i) => ({ ...fact, seq: i + 1, at: (i + 1) * 1_000, causeSeq: null }) as TraceEvent);
const certificate = { type: "attest", height: 3, round: 0, blockId: BLOCK.id, signers: [], signatures: [] } as const;
const final = (synced: boolean): TraceFact => ({ type: "final", block: BLOCK, synced });
const whole = eventsOf(
  { type: "pooled", count: 1, ids: [ID], own: false, sizes: [0] },
  proposed(2),
  { type: "certified", certificate },
  final(false),
);

describe("the stages of a transaction", () => {
  test("have the times at which this tab saw them", () => {
    const stages = txStages(whole, ID, ITS, null, VALIDATORS);
    expect(stages.map(({ words, atMs, sinceMs }) => [words, atMs, sinceMs])).toEqual([
      ["Reached this tab", 1_000, 0],
      [`Proposed by ${NAMES[2]}, round 0`, 2_000, 1_000],
      ["Attested by a quorum", 3_000, 2_000],
      ["Final in #3", 4_000, 3_000],
    ]);
  });

  test("have no times in a tab that got the block by sync", () => {
    const stages = txStages(eventsOf(final(true)), ID, ITS, null, VALIDATORS);
    expect(stages.map(({ atMs }) => atMs)).toEqual([null, null, null, null]);
  });

  test("start with the submission in the submitting tab, and have no time until they are reached", () => {
    const own = { submittedAt: 900, doneAt: { proposed: 1_900 } };
    const stages = txStages([], ID, null, own, VALIDATORS);
    expect(stages.map(({ words, sinceMs }) => [words, sinceMs])).toEqual([
      ["Submitted here", 0],
      ["Proposed", 1_000],
      ["Attested by a quorum", null],
      ["Final", null],
    ]);
  });
});
