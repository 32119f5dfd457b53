import { describe, expect, test } from "vitest";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { counted, drawn, EXITED_IDLE, entered, IDLE, proposed } from "@/lib/trace/testing/samples";
import { numbered, TEST_TABLE } from "@/lib/trace/testing/testFacts";
import type { TraceEvent, TraceFact } from "@/lib/trace/trace";
import { whyFailed } from "./whyFailed";

const events = (...facts: TraceFact[]): TraceEvent[] =>
  facts.map((fact, i) => ({ ...fact, seq: i + 1, at: i, causeSeq: null }));
const givenUp = (reason: 1 | 2 | 3 | 4 | 5 | 6): TraceFact[] => [
  ...[0, 2, 3].map((seat) => counted("nullify", seat, { reason })),
  entered(1, "nullified"),
];
const refused: TraceFact = {
  type: "refused",
  height: 1,
  round: 0,
  blockId: hexId(0x9f) as BlockId,
  code: "bad-parent",
  detail: "got 3, want 2",
};
const why = (...facts: TraceFact[]) => whyFailed(events(...facts), 1, 0, TEST_TABLE);

describe("why a round failed", () => {
  const attested = (...seats: number[]) => seats.map((seat) => counted("attest", seat));
  const begun = [entered(0), drawn(2), proposed(2)];
  test.each([
    ["no commitment from Ada", 0, [entered(0), ...givenUp(1)], /commitment did not arrive/],
    ["no proposal from Cai", 2, [entered(0), drawn(2), ...givenUp(2)], /no block arrived/],
    ["no proposal from Cai", 2, [IDLE, drawn(2), EXITED_IDLE, ...givenUp(2)], /no block arrived/],
    ["an invalid proposal from Cai", 2, [...begun, refused, ...givenUp(3)], /refused: got 3, want 2\./],
    ["the block's transactions were missing", 2, [...begun, ...givenUp(4)], /transactions did not arrive/],
    ["only 2 of 3 signatures", null, [...begun, ...attested(2, 3), ...givenUp(5)], /None arrived from Ada and Ben/],
    ["the signatures came too late", null, [...begun, ...givenUp(5), ...attested(1, 2, 3)], /came too late/],
    ["the others had given it up", null, [entered(0), ...givenUp(6)], /only seen that the other validators/],
  ] as const)("is explained as “%s”", (words, seat, facts, cause) => {
    const found = why(...facts);
    expect(found).toMatchObject({ words, seat });
    expect(found?.steps.slice(-2).map(({ text }) => text)).toEqual([
      expect.stringMatching(cause),
      "Ada, Cai and Dee voted to give up the round, so the next seat has its turn.",
    ]);
  });

  test("is taken from the one vote to give up the round that states a cause, not from the votes that merely follow it", () => {
    const followers = [0, 3].map((seat) => counted("nullify", seat, { reason: 6 }));
    const found = why(
      entered(0),
      drawn(1),
      counted("nullify", 2, { reason: 2 }),
      ...followers,
      entered(1, "nullified"),
    );
    expect(found).toMatchObject({ reason: 2, seat: 1 });
  });

  test("P4: names the committer even if the events lack the start of the round", () => {
    expect(why(...givenUp(1))).toMatchObject({ words: "no commitment from Ada", seat: 0 });
    const jumped = [1, 2, 3].map((seat) => counted("nullify", seat, { round: 1, reason: 1 }));
    const seen = numbered([entered(0), ...jumped, entered(2, "nullified")]);
    expect(whyFailed(seen, 1, 1, TEST_TABLE)).toMatchObject({ words: "no commitment from Ben", seat: 1 });
  });

  test("mentions the silent validator's lost link and injected faults", () => {
    const down: TraceFact = { type: "peerDown", peer: "p", seat: 0, code: "silent", detail: "" };
    const error: TraceFact = { type: "fault", id: 1, seat: 0, fault: { type: "pause" }, sinceMs: 0, untilMs: 9 };
    const found = why(down, error, entered(0), ...givenUp(1));
    expect(found?.steps).toContainEqual({ text: "The link to Ada was down.", seq: 1 });
    expect(found?.steps).toContainEqual({ text: "Ada had injected faults: paused.", seq: 2 });
  });

  test("mentions only active faults, and does not report a replaced link as down", () => {
    const fault = (id: number, type: "pause" | "lie"): TraceFact => ({
      type: "fault",
      id,
      seat: 0,
      fault: type === "pause" ? { type } : { type, how: "forged VRF" },
      sinceMs: 0,
      untilMs: 9,
    });
    const healed: TraceFact = { type: "healed", id: 3, seat: 0, why: "done" };
    const up = (peer: string): TraceFact => ({ type: "peerUp", peer, seat: 0, session: peer });
    const replaced: TraceFact = { type: "peerDown", peer: "old", seat: 0, code: "replaced", detail: "" };
    const links = [up("old"), up("new"), replaced];
    const errors = [fault(1, "pause"), fault(2, "lie"), fault(3, "pause"), healed];
    const said = why(...links, ...errors, entered(0), ...givenUp(1))?.steps.map(({ text }) => text) ?? [];
    expect(said).toContain("Ada had injected faults: paused and forges its draw.");
    expect(said).not.toContain("The link to Ada was down.");
    expect(why(...links, entered(0), ...givenUp(1))?.steps).toHaveLength(3);
  });

  test("P11: a round whose block was attested and not final in time says whose votes were missing", () => {
    const graced = { ...entered(1), cause: "grace" } as TraceFact;
    const found = why(...begun, ...attested(0, 1, 2), counted("finality", 1), graced);
    expect(found).toMatchObject({ words: "only 1 of 3 finality votes", seat: null });
    expect(found?.steps.slice(2)).toEqual([
      { text: expect.stringMatching(/only 1 of the 3 signatures for finality .+ from Ada, Cai and Dee\.$/), seq: 7 },
      { text: "A quorum had attested the block, so the next proposer must propose it again.", seq: 6 },
    ]);
  });

  test("gives no explanation for a round that was not given up", () => {
    expect(why(entered(0), drawn(1), counted("attest", 1))).toBeNull();
    expect(why(entered(0), counted("nullify", 1))).toBeNull();
    expect(whyFailed(events(entered(0), ...givenUp(1)), 7, 0, TEST_TABLE)).toBeNull();
  });
});
