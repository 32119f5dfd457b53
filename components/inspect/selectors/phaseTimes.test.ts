import { describe, expect, test } from "vitest";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { block, drawn, entered, proposed } from "@/lib/trace/testing/samples";
import type { TraceEvent, TraceFact } from "@/lib/trace/trace";
import { phaseTimes } from "./phaseTimes";

const at = (timed: readonly (readonly [number, TraceFact])[]): TraceEvent[] =>
  timed.map(([ms, fact], i) => ({ ...fact, seq: i + 1, at: ms, causeSeq: null }) as TraceEvent);
const attested: TraceFact = {
  type: "certified",
  certificate: { type: "attest", height: 1, round: 0, blockId: hexId(1) as never, signers: [], signatures: [] },
};
/** A whole round of height 1. */
const round = (fromMs: number, [draw, propose, attest, final]: readonly [number, number, number, number]) =>
  [
    [fromMs, entered()],
    [fromMs + draw, drawn(1)],
    [fromMs + propose, proposed(1)],
    [fromMs + attest, attested],
    [fromMs + final, { type: "final", block: block(1), synced: false }],
  ] as const;

describe("the median time of each phase", () => {
  test("is computed over the finalized rounds", () => {
    const events = at([
      ...round(0, [10, 30, 60, 100]),
      ...round(1_000, [20, 120, 130, 140]),
      ...round(2_000, [30, 60, 70, 80]),
    ]);
    expect(phaseTimes(events, 99)).toEqual({
      rounds: 3,
      medianMs: { commit: 20, propose: 30, attest: 10, finalize: 10 },
    });
    expect(phaseTimes(events, 5)).toEqual({
      rounds: 1,
      medianMs: { commit: 10, propose: 20, attest: 30, finalize: 40 },
    });
  });

  test("ignores rounds whose start was not seen, and counts a phase whose message came early as 0 ms", () => {
    const final = (ms: number) => [ms, { type: "final", block: block(1), synced: true }] as const;
    expect(phaseTimes(at([final(5)]), 99)).toEqual({
      rounds: 0,
      medianMs: { commit: null, propose: null, attest: null, finalize: null },
    });
    const overtaken = at([[0, proposed(1)], [5, entered()], [9, drawn(1)], [20, attested], final(30)]);
    expect(phaseTimes(overtaken, 99).medianMs).toEqual({ commit: 4, propose: 0, attest: 11, finalize: 10 });
  });
});
