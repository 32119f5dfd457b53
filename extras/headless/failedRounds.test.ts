import { expect, test } from "vitest";
import { drawn, entered, tableOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { failedRound, learn, nothingKnown } from "./failedRounds";

const slot = { height: 1, round: 1 };

function failedAfter(facts: readonly TraceFact[]) {
  const known = { ...nothingKnown(), validators: tableOf(4).validators };
  for (const [seq, fact] of facts.entries()) learn(known, { ...fact, seq, at: 0, causeSeq: null });
  return failedRound({ type: "nullify", ...slot, signers: [0, 1, 2], signatures: [], reasons: [2, 2, 2] }, known);
}

test.each([0, 2])(
  "P44: the failure of round 1 is attributed to that round's proposer, even if the node learned the proposer of round %i later",
  (other) => {
    const facts = [drawn(3, 1), drawn(0, other), entered(1, "nullified")];
    expect(failedAfter(facts)).toMatchObject({ skipped: false, waitedFor: { seat: 3 } });
    const skip = { type: "skipped", ...slot, seat: 3 } as const;
    expect(failedAfter([...facts, skip])).toMatchObject({ skipped: true, waitedFor: { seat: 3 } });
  },
);
